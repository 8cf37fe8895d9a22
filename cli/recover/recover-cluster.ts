import { currentOperation, type ClusterState } from '../../domain/state/cluster-state.ts';
import { isOpen } from '../../domain/state/operation.ts';
import type { CheckedBackup } from '../../domain/recovery/checked-backup.ts';
import { lossesOfLost } from '../../domain/recovery/accept-recovery.ts';
import { recover } from '../../domain/commands/recover.ts';
import { workflowTypes } from '../../workflows/contracts/contracts.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { currentActor } from '../actor.ts';
import { readKeyFile, sealKey } from '../backup/key-file.ts';
import { confirmOrRefuse } from '../confirm.ts';
import { ConflictError, DeletedClusterError, NotFoundError } from '../errors.ts';
import type { FollowFlags } from '../flags.ts';
import { runFollowed } from '../follow/run-followed.ts';
import { formatAge } from '../render/age.ts';
import { sendCommand } from '../change/send-command.ts';
import { fetchCluster } from '../temporal/clusters.ts';
import { runWorkflow } from '../temporal/run-workflow.ts';
import { withTemporal, type TemporalSession } from '../temporal/session.ts';
import { colorsFor, writeStory } from '../terminal.ts';

export type RecoverFlags = FollowFlags & { readonly backup?: string; readonly key?: string; readonly yes?: true; readonly reason?: string };

/** Milliseconds for checking a backup. It is long, because a large snapshot must be read completely. */
export const CHECK_TIMEOUT_MS = 3_600_000;
const unchanged = 'the cluster was not touched';

/**
 * Checks a backup, shows what will be lost, asks for confirmation, and follows the recovery. For a managed cluster, the
 * request goes to its workflow. For a cluster unknown to Temporal, the recovery starts a new workflow.
 */
export async function recoverCluster(name: string, flags: RecoverFlags): Promise<void> {
  const key = flags.key === undefined ? undefined : await readKeyFile(flags.key);
  await withTemporal(async (session) => {
    const state = await findCluster(session, name);
    const operationId =
      (state === undefined ? undefined : findUnderWay(state, flags)) ?? (await begin(session, { name, state, key, flags }));
    if (operationId === undefined) return writeStory('nothing was changed');
    const timeout = flags.timeout === undefined ? {} : { timeoutMs: flags.timeout };
    if (flags.detach !== true) await runFollowed(session, { cluster: name, operationId, ...timeout });
  });
}

/**
 * Returns the operation of a running recovery from the same backup, so that a repeated `slipway recover` follows it instead of starting
 * another.
 */
function findUnderWay(state: ClusterState, { key, backup }: RecoverFlags): string | undefined {
  const { recovery } = state;
  const operation = currentOperation(state);
  if (operation === undefined || !isOpen(operation)) return undefined;
  if (key === undefined || recovery === undefined || (backup !== undefined && backup !== 'newest' && backup !== recovery.backup.id)) {
    return undefined;
  }
  writeStory(`a recovery from backup ${recovery.backup.id} is already running: operation ${operation.id}`);
  return operation.id;
}

type Wanted = {
  readonly name: string;
  readonly state: ClusterState | undefined;
  readonly key: string | undefined;
  readonly flags: RecoverFlags;
};

/**
 * Starts the recovery.
 * @returns the ID of its operation; undefined if the user declined
 */
async function begin(session: TemporalSession, { name, state, key, flags }: Wanted): Promise<string | undefined> {
  const where = `cluster ${name}`;
  const actor = currentActor();
  const input = {
    cluster: name,
    ...(state === undefined ? {} : { uid: state.identity.uid }),
    ...(flags.backup === undefined || flags.backup === 'newest' ? {} : { id: flags.backup }),
    ...(key === undefined ? {} : { key: await sealKey(session, key), actor }),
  };
  const question = { idPrefix: `${clusterWorkflowId(name)}/check-backup`, timeoutMs: CHECK_TIMEOUT_MS, where, unchanged };
  const backup = await runWorkflow(session, { type: 'checkBackup', input, ...question });
  const changes = state === undefined ? lossesOfLost(backup) : decide(state, backup);
  tellOfBackup(backup, changes);
  if (
    !(await confirmOrRefuse({
      yes: flags.yes,
      question: `Recover cluster ${name} from backup ${backup.id}?`,
      what: `recovering cluster ${name} loses data`,
    }))
  ) {
    return undefined;
  }
  const { etcdRevision: _revision, bytes: _bytes, passedOver: _passedOver, ...restorable } = backup;
  const why = flags.reason === undefined ? {} : { reason: flags.reason };
  const { operationId } = await (state === undefined
    ? runWorkflow(session, {
        type: workflowTypes.recoverLost,
        input: { name, uid: backup.cluster.uid, backup: restorable, changes, actor, ...why },
        ...question,
        idPrefix: `${clusterWorkflowId(name)}/recover`,
        unchanged: 'no machine was touched',
        next: ['run the same command again: it continues where it was interrupted'],
      }).catch((error: unknown) => {
        throw otherwise(name, error);
      })
    : sendCommand(session, {
        cluster: name,
        command: 'recover',
        request: { actor, backup: restorable, seenRevision: state.revision, ...why },
      }));
  writeStory(`cluster ${name}: operation ${operationId} started`);
  return operationId;
}

/** Adds advice if the cluster was deleted: its data can only be recovered into a new cluster. */
export function otherwise(name: string, error: unknown): unknown {
  if (!(error instanceof DeletedClusterError)) return error;
  return new DeletedClusterError({
    ...error.facts,
    next: [`slipway recover cluster/NEW --from cluster/${name}   (the same data in a new cluster)`],
  });
}

function decide(state: ClusterState, backup: CheckedBackup): readonly string[] {
  const decision = recover(state, { backup, actor: currentActor() }, Date.now());
  if (decision.action === 'accept') return decision.reasons;
  const { name } = state.identity;
  throw new ConflictError({
    what: decision.reasons.join('\n'),
    where: `cluster ${name}`,
    unchanged,
    next: [`slipway describe cluster ${name}`],
  });
}

export function tellOfBackup(backup: CheckedBackup, losses: readonly string[]): void {
  const colors = colorsFor(process.stderr);
  writeStory(
    `${colors.green('✓')} backup ${backup.id} is intact: ${backup.kubernetesVersion}, ${formatAge(Date.now() - backup.createdAt)} old, ${backup.bytes} bytes of etcd at revision ${backup.etcdRevision}`,
  );
  for (const id of backup.passedOver ?? []) {
    writeStory(
      `  ${colors.yellow('!')} backup ${id} is newer, and is damaged or cannot be read: slipway backup list cluster/${backup.cluster.name}`,
    );
  }
  writeStory(losses.map((line) => `  ${colors.yellow('!')} ${line}`).join('\n'));
}

export async function findCluster(session: TemporalSession, name: string): Promise<ClusterState | undefined> {
  try {
    return await fetchCluster(session, name);
  } catch (error) {
    if (error instanceof NotFoundError) return undefined;
    throw error;
  }
}
