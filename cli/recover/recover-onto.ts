import { defined } from '../../api/defined.ts';
import { currentActor, currentCaller } from '../../client/actor.ts';
import { ConflictError, UsageError } from '../../client/errors.ts';
import { runWorkflow, type InputOf } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { isBackupId } from '../../domain/backup/backup-id.ts';
import type { EndpointChoice } from '../../domain/recovery/decide-endpoint.ts';
import { decideRecoverOnto } from '../../domain/recovery/decide-recover-onto.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { workflowTypes } from '../../workflows/contracts/contracts.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { sealKey } from '../backup/key-file.ts';
import { confirmOrRefuse } from '../confirm.ts';
import { writeStory } from '../terminal.ts';
import { CHECK_TIMEOUT_MS, followRecovery, momentOf, tellOfBackup, type RecoverFlags, type Wanted } from './recover-cluster.ts';

export type RecoverOntoFlags = RecoverFlags & { readonly from: string; readonly allowClone?: true; readonly endpoint?: EndpointChoice };
type Source = Pick<InputOf<'checkSource'>, 'from' | 'id'>;

const unchanged = 'nothing was created, and no cluster was touched';

/** Creates a new cluster from another cluster's backup. Checks the backup, asks for confirmation, and shows the recovery's progress. */
export async function recoverOnto(name: string, flags: RecoverOntoFlags): Promise<void> {
  const source = sourceOf(flags);
  if (source.from === name) {
    throw new UsageError({
      what: `--from must name another cluster than ${name}`,
      unchanged,
      next: [`slipway recover cluster/${name}   (restores it in place)`],
    });
  }
  await followRecovery(name, flags, async (session, wanted) =>
    wanted.state === undefined ? begin(session, { ...wanted, source }, flags) : underWay(wanted.state, source),
  );
}

/**
 * Reads --from and --backup. Returns the name of the backed-up cluster, the ID of a backup, or both. No ID means the newest backup.
 * @throws UsageError
 */
export function sourceOf({ from, backup }: Pick<RecoverOntoFlags, 'from' | 'backup'>): Source {
  const named = backup === undefined || backup === 'newest' ? undefined : backup;
  if (!isBackupId(from)) return { from, ...defined({ id: named }) };
  if (named === undefined || named === from) return { id: from };
  throw new UsageError({ what: `--from ${from} and --backup ${named} name different backups`, unchanged });
}

/**
 * Returns the ID of a running recovery with the same source, so that repeating `slipway recover` reattaches to it.
 * @throws ConflictError if another cluster has this name
 */
function underWay({ identity, recovery, operations }: ClusterState, { from, id }: Source): string {
  const { name, uid } = identity;
  const isMeant =
    recovery?.from !== undefined &&
    (from === undefined || from === recovery.from.cluster.name) &&
    (id === undefined || id === recovery.backup.id);
  const operationId = operations.at(-1)?.id;
  if (!isMeant || operationId === undefined) {
    throw new ConflictError({
      what: `cluster ${name} already exists (UID ${uid})`,
      where: `cluster ${name}`,
      unchanged,
      next: ['choose another name for the new cluster', `slipway describe cluster ${name}`],
    });
  }
  writeStory(`cluster ${name} is already being created from backup ${recovery?.backup.id}: operation ${operationId}`);
  return operationId;
}

/**
 * Starts the recovery of a backup into a new cluster.
 * @returns the ID of its operation; undefined if the user declined
 */
async function begin(
  session: TemporalSession,
  { name, key, source }: Wanted & { readonly source: Source },
  flags: RecoverOntoFlags,
): Promise<string | undefined> {
  const actor = currentActor();
  const common = { timeoutMs: CHECK_TIMEOUT_MS, where: `cluster ${name}` };
  const { endpoint } = flags;
  const input = {
    name,
    ...source,
    ...defined({ loadBalancerHosts: endpoint?.loadBalancerHosts, at: source.id === undefined ? momentOf(flags) : undefined }),
    ...(key === undefined ? {} : { key: await sealKey(session, key), actor }),
  };
  const { checked, answers } = await runWorkflow(session, {
    type: 'checkSource',
    input,
    ...common,
    idPrefix: `${clusterWorkflowId(name)}/check-source`,
    unchanged,
  });
  const allowClone = flags.allowClone === true;
  const decision = decideRecoverOnto({ name, checked, answers, allowClone, ...defined({ endpoint }) });
  const changes = decision.reasons;
  if (decision.action === 'refuse') {
    const facts = { what: changes.join('\n'), where: `cluster ${name}`, unchanged };
    throw decision.refusal === 'Invalid' ? new UsageError(facts) : new ConflictError(facts);
  }
  const { backup } = checked;
  tellOfBackup(backup, changes, flags);
  const agreed = await confirmOrRefuse({
    yes: flags.yes,
    question: `Create cluster ${name} from backup ${backup.id} of cluster ${backup.cluster.name}?`,
    what: `cluster ${name} would be created from a backup`,
  });
  if (!agreed) return undefined;
  const { operationId } = await runWorkflow(session, {
    type: workflowTypes.recoverOnto,
    input: { name, checked, allowClone, changes, ...defined({ endpoint }), ...currentCaller() },
    ...common,
    idPrefix: `${clusterWorkflowId(name)}/recover-onto`,
    unchanged: 'no machine was created',
    next: ['run the same command again'],
  });
  writeStory(`cluster ${name}: operation ${operationId} started`);
  return operationId;
}
