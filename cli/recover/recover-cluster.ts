import { once } from 'node:events';
import { defined } from '../../api/defined.ts';
import { currentActor, currentCaller } from '../../client/actor.ts';
import { beginRecovery } from '../../client/backup/begin-recovery.ts';
import { ConflictError, DeletedClusterError, TimeoutError } from '../../client/errors.ts';
import { findCluster } from '../../client/temporal/clusters.ts';
import { runWorkflow, type InputOf } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { recover, attachToRecovery, type RecoverRequest } from '../../domain/commands/recover.ts';
import { lossesOfLost } from '../../domain/recovery/accept-recovery.ts';
import { type CheckedBackup, toRestorable } from '../../domain/recovery/checked-backup.ts';
import type { RecoverySurvey } from '../../domain/recovery/decide-recovery.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { unreadVolumes } from '../../domain/state/machine-data.ts';
import { joinedControlPlanes, controlPlanesOf } from '../../domain/state/machine.ts';
import type { RecoverManagedInput, RecoveryBegun } from '../../workflows/contracts/backup-contracts.ts';
import { workflowTypes } from '../../workflows/contracts/contracts.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { readKeyFile, sealKey } from '../backup/key-file.ts';
import { settleAfterwards } from '../change/settle-installation.ts';
import { confirmOrRefuse } from '../confirm.ts';
import type { DataLossFlags, FollowFlags } from '../flags.ts';
import { runFollowed } from '../follow/run-followed.ts';
import type { PlanOutputFlags } from '../output.ts';
import { formatAge, formatDuration } from '../render/age.ts';
import { renderPlanNotes, warning } from '../render/plan.ts';
import { untilDetached } from '../signals.ts';
import { colorsFor, writeStory, writeWarning } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { adviseAdoption } from './advise-adoption.ts';
import { backUpSurvivor, showWayBack, warnOfGaps } from './present-backup.ts';
import type { EndpointChoice } from '../../domain/recovery/decide-endpoint.ts';
import type { Caller } from '../../domain/commands/command.ts';
import { findBackupRefusal } from '../../domain/backup/admit-backup.ts';
import { askInventory } from '../../client/hosts/ask-inventory.ts';
import { hasMoved } from '../../domain/recovery/moved-hosts.ts';
import { describeDateTime } from '../../api/validation/dates.ts';
import { describeReached } from '../../domain/backup/look.ts';
import { apiAnswers } from '../../domain/recovery/safety-backup.ts';

export type RecoverFlags = FollowFlags &
  DataLossFlags &
  PlanOutputFlags & {
    readonly backup?: string;
    /** The moment to go back to, in epoch milliseconds. */
    readonly at?: number;
    readonly key?: string;
    readonly yes?: true;
    readonly skipBackup?: true;
    readonly reason?: string;
    readonly endpoint?: EndpointChoice;
  };

/** Milliseconds for checking a backup. It is long, because a large snapshot must be read completely. */
export const CHECK_TIMEOUT_MS = 3_600_000;
const unchanged = 'the cluster was not touched';

/**
 * Checks a backup, shows what will be lost, asks for confirmation, and recovers the cluster. Uses the cluster's workflow if one is running,
 * and otherwise starts a new workflow.
 */
export async function recoverCluster(name: string, flags: RecoverFlags): Promise<void> {
  await followRecovery(name, flags, async (session, wanted) => {
    const attach = (state: ClusterState | undefined): string | undefined => {
      const attached = state && attachToRecovery(state, { backupId: backupIdOf(flags), hasKey: wanted.key !== undefined });
      if (attached !== undefined) writeStory(attached.message);
      return attached?.operationId;
    };
    try {
      const { state } = wanted;
      if (state === undefined) return await beginLost(session, wanted, flags);
      return attach(state) ?? (await beginManaged(session, { ...wanted, state }, flags));
    } catch (error) {
      // The request of an interrupted command goes on, and may have begun the same recovery meanwhile.
      const begun = error instanceof ConflictError ? attach(await findCluster(session, name)) : undefined;
      if (begun === undefined) throw error;
      return begun;
    }
  });
}

/** Returns the ID that --backup names; undefined for the newest backup. */
function backupIdOf({ backup }: RecoverFlags): string | undefined {
  return backup === 'newest' ? undefined : backup;
}

/** Returns the moment that is wanted; undefined for a snapshot alone. */
export function momentOf({ backup, at }: Pick<RecoverFlags, 'backup' | 'at'>): number | 'latest' | undefined {
  return at ?? (backup === undefined ? 'latest' : undefined);
}

/** The cluster to recover, its state if it is managed, and the content of the file that --key names. */
export type Wanted = { readonly name: string; readonly state: ClusterState | undefined; readonly key: string | undefined };

/** Calls `start` to begin a recovery, and shows its progress. `start` returns the operation's ID, or undefined if the user declined. */
export async function followRecovery(
  name: string,
  flags: RecoverFlags,
  start: (session: TemporalSession, wanted: Wanted) => Promise<string | undefined>,
): Promise<void> {
  const key = flags.key === undefined ? undefined : await readKeyFile(flags.key);
  await withTemporal(async (session) => {
    const state = await findCluster(session, name);
    const operationId = await start(session, { name, state, key });
    if (operationId === undefined) return writeStory('nothing was changed');
    if (state === undefined) await settleAfterwards(session);
    if (flags.detach !== true) await runFollowed(session, { cluster: name, operationId, timeoutMs: flags.timeout });
  });
}

/** Starts the recovery of a cluster whose workflow runs. Returns the ID of its operation; undefined if the user declined. */
async function beginManaged(
  session: TemporalSession,
  wanted: Wanted & { readonly state: ClusterState },
  flags: RecoverFlags,
): Promise<string | undefined> {
  const { name, state } = wanted;
  const wantsNewest = backupIdOf(flags) === undefined && flags.at === undefined;
  if (wantsNewest && (await isMoving(session, state, flags))) return beginMove(session, state, flags);
  const survivor = wantsNewest ? await backUpSurvivor(session, state, flags.timeout) : {};
  const backup = await checkBackup(session, wanted, flags);
  const found = await survey(session, state, backup, flags);
  tellOfBackup(backup, decide(state, { backup, survey: found }, flags), flags);
  if (backup.reached !== undefined && backup.unusedChanges === undefined && flags.at === undefined && apiAnswers(found)) {
    writeWarning(`this is the latest moment, so it undoes no mistake. For that, find one for --at: slipway backup changes ${name}`);
  }
  if (!(await confirm(name, backup, flags))) return undefined;
  if (survivor.backup === undefined && flags.skipBackup !== true) writeStory('backing up the present state');
  const { operationId, present } = await handOver(session, state, { backup: toRestorable(backup), survey: found, survivor }, flags);
  warnOfGaps(present ?? {});
  showWayBack(present?.backup === undefined ? survivor : present, backup.id);
  return started(name, operationId);
}

/** Has the worker do everything that follows the confirmation, so that Ctrl-C and --timeout only end the waiting. */
function handOver(
  session: TemporalSession,
  { identity: cluster, revision }: ClusterState,
  { survey: found, ...what }: Pick<RecoverManagedInput, 'backup' | 'survivor'> & Pick<RecoverRequest, 'survey'>,
  flags: RecoverFlags,
): Promise<RecoveryBegun> {
  const { skipBackup, timeout } = flags;
  const request = { survey: found, seenRevision: revision, ...agreement(found, flags), ...currentCaller() };
  const goesOn = {
    unchanged: 'the worker goes on, and recovers the cluster once its backup is complete',
    next: [`slipway describe cluster ${cluster.name}`],
  };
  const timeOut = async (ms: number): Promise<never> => {
    await once(AbortSignal.timeout(ms), 'abort');
    throw new TimeoutError({ what: `the recovery did not begin within ${formatDuration(ms)}`, ...goesOn });
  };
  return untilDetached({ what: `detached from the recovery of cluster ${cluster.name}`, ...goesOn }, (signal) =>
    Promise.race([
      beginRecovery(session, { cluster, request, ...what, ...defined({ skipBackup }) }),
      once(signal, 'abort').then(() => Promise.reject(signal.reason)),
      ...(timeout === undefined ? [] : [timeOut(timeout)]),
    ]),
  );
}

function started(name: string, operationId: string): string {
  writeStory(`cluster ${name}: operation ${operationId} started`);
  return operationId;
}

/** Returns true if the endpoint or a control plane gets another address, and the cluster's present data can be backed up. */
async function isMoving(session: TemporalSession, state: ClusterState, { endpoint }: RecoverFlags): Promise<boolean> {
  if (state.allocation?.apiServerHost === undefined || findBackupRefusal(state) !== undefined) return false;
  const own = (await askInventory(session, 'listHosts', {})).filter(({ claim }) => claim?.cluster.uid === state.identity.uid);
  const addresses = Object.fromEntries(own.flatMap(({ host, claim }) => (host.facts ? [[claim?.machine, host.facts.nodeAddress]] : [])));
  return endpoint !== undefined || controlPlanesOf(state.machines).some((machine) => hasMoved({ addresses }, machine));
}

/** Like `beginManaged`, but from a backup that is taken once the user has agreed and no API server takes writes. */
async function beginMove(session: TemporalSession, state: ClusterState, flags: RecoverFlags): Promise<string | undefined> {
  const { identity: cluster, desired, machines } = state;
  const { name } = cluster;
  const [kubernetesVersion = desired.controlPlane.version] = joinedControlPlanes(machines).map(({ version }) => version);
  const present = { id: 'ID', cluster, createdAt: Date.now(), desired, kubernetesVersion };
  const found = { survey: await survey(session, state, present, flags), isComplete: true } as const;
  writeStory(renderPlanNotes(decide(state, { backup: present, ...found }, flags).map(warning), colorsFor(process.stderr), flags));
  const question = { yes: flags.yes, question: `Move cluster ${name}?`, what: `moving cluster ${name} stops its API` };
  if (!(await confirmOrRefuse(question))) return undefined;
  writeStory('stopping the control planes for a backup');
  return started(name, (await handOver(session, state, { survey: found.survey }, flags)).operationId);
}

/** Like `beginManaged`, for a cluster that has no workflow in this installation. */
async function beginLost(session: TemporalSession, wanted: Wanted, flags: RecoverFlags): Promise<string | undefined> {
  const { name } = wanted;
  const backup = await checkBackup(session, wanted, flags);
  const changes = lossesOfLost(backup);
  tellOfBackup(backup, changes, flags);
  await adviseAdoption(session, backup);
  if (!(await confirm(name, backup, flags))) return undefined;
  const { operationId, present = {} } = await runWorkflow(session, {
    type: workflowTypes.recoverLost,
    input: {
      name,
      uid: backup.cluster.uid,
      backup: toRestorable(backup),
      changes,
      ...defined({ endpoint: flags.endpoint, skipBackup: flags.skipBackup, allowDataLoss: flags.allowDataLoss }),
      ...currentCaller(),
    },
    ...requestOptions(name, 'recover'),
    unchanged: backup.pools === undefined ? 'no machine was touched' : 'no machine was made',
    next: ['run the same command again: it continues where it was interrupted'],
  }).catch((error: unknown) => {
    throw adviseNewCluster(backup.id, error);
  });
  warnOfGaps(present);
  showWayBack(present, backup.id);
  return started(name, operationId);
}

async function checkBackup(session: TemporalSession, { name, state, key }: Wanted, flags: RecoverFlags): Promise<CheckedBackup> {
  const input = {
    cluster: name,
    ...defined({ uid: state?.identity.uid, id: backupIdOf(flags), at: momentOf(flags) }),
    ...(key === undefined ? {} : { key: await sealKey(session, key), actor: currentActor() }),
  };
  return runWorkflow(session, { type: 'checkBackup', input, ...requestOptions(name, 'check-backup') });
}

function requestOptions(name: string, task: string) {
  return { idPrefix: `${clusterWorkflowId(name)}/${task}`, timeoutMs: CHECK_TIMEOUT_MS, where: `cluster ${name}`, unchanged };
}

function confirm(name: string, { id, reached }: CheckedBackup, { yes }: RecoverFlags): Promise<boolean> {
  const source = reached === undefined ? `from backup ${id}` : `to ${describeDateTime(reached.at)}`;
  return confirmOrRefuse({ yes, question: `Recover cluster ${name} ${source}?`, what: `recovering cluster ${name} loses data` });
}

/** Adds to a DeletedClusterError the advice to recover the backup into a new cluster. Returns other errors unchanged. */
export function adviseNewCluster(backupId: string, error: unknown): unknown {
  if (!(error instanceof DeletedClusterError)) return error;
  return new DeletedClusterError({
    ...error.facts,
    next: [`slipway recover cluster/NEW --from ${backupId}   (the same data in a new cluster)`],
  });
}

function survey(
  session: TemporalSession,
  { identity, allocation, machines }: ClusterState,
  backup: InputOf<'surveyRecovery'>['backup'],
  { endpoint }: RecoverFlags,
): Promise<RecoverySurvey> {
  return runWorkflow(session, {
    type: 'surveyRecovery',
    input: { identity, ...defined({ allocation, endpoint }), backup, members: joinedControlPlanes(machines).length },
    ...requestOptions(identity.name, 'survey'),
  });
}

function agreement({ data }: RecoverySurvey, { allowDataLoss }: DataLossFlags): Pick<Caller, 'mayLose'> {
  return allowDataLoss === true && data === undefined ? { mayLose: [unreadVolumes] } : {};
}

function decide(state: ClusterState, request: Omit<RecoverRequest, keyof Caller>, flags: DataLossFlags): readonly string[] {
  const decision = recover(state, { ...request, ...agreement(request.survey, flags), actor: currentActor() }, Date.now());
  if (decision.action === 'accept') return decision.reasons;
  const { name } = state.identity;
  throw new ConflictError({
    what: decision.reasons.join('\n'),
    where: `cluster ${name}`,
    unchanged,
    next: [`slipway describe cluster ${name}`],
  });
}

export function tellOfBackup(backup: CheckedBackup, losses: readonly string[], flags: PlanOutputFlags): void {
  const intact = `backup ${backup.id} is intact: ${backup.kubernetesVersion}, ${formatAge(Date.now() - backup.createdAt)} old, etcd snapshot of ${backup.bytes} bytes at revision ${backup.etcdRevision}`;
  const skipped = (backup.passedOver ?? []).map(
    (id) =>
      `backup ${id} is newer, but was skipped because it is damaged or cannot be read: slipway backup list cluster/${backup.cluster.name}`,
  );
  writeStory(
    renderPlanNotes(
      [
        ...[...(backup.reached ? [describeReached(backup.reached)] : []), intact].map((text) => ({ lead: '✓ ', text })),
        ...[...skipped, ...(backup.unusedChanges ?? []), ...(backup.endedAccess ?? []), ...losses].map(warning),
      ],
      colorsFor(process.stderr),
      flags,
    ),
  );
}
