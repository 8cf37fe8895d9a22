import { CancellationScope, proxyActivities, uuid4 } from '@temporalio/workflow';
import { defined } from '../../api/defined.ts';
import type { createRecoverOntoActivities } from '../../activities/entry/recover-onto-activities.ts';
import type { DesiredEndpoint } from '../../api/desired-cluster.ts';
import type { CheckedSource } from '../../domain/recovery/checked-backup.ts';
import { currentOperation, type ClusterState } from '../../domain/state/cluster-state.ts';
import { decideRecoverOnto, keysFor } from '../../domain/recovery/decide-recover-onto.ts';
import { recoveredCluster } from '../../domain/recovery/recovered-cluster.ts';
import { persistent, transfer } from '../contracts/activity-options.ts';
import type { RecoverOntoInput, RecoveryBegun } from '../contracts/backup-contracts.ts';
import { onHost } from '../contracts/host-activities.ts';
import { refusal } from '../contracts/refusal.ts';
import { startCluster } from './start-cluster.ts';

type Activities = ReturnType<typeof createRecoverOntoActivities>;
const { seedNewCluster } = proxyActivities<Activities>(transfer);
const { concludeSeed } = proxyActivities<Activities>(persistent);

/**
 * Creates a new cluster from another cluster's backup. Writes the new cluster's records to the store and then starts its workflow, which
 * restores the first control plane instead of initializing it. If the workflow cannot be started, the records are removed again.
 */
export async function recoverOntoNew(input: RecoverOntoInput): Promise<RecoveryBegun> {
  const { name, checked } = input;
  // Checks again whether the backed-up cluster still answers, because time has passed since the user confirmed the recovery.
  const answers = await onHost(checked.host, { summary: 'check whether the backed-up cluster still answers' }).quick.isSourceServing(
    checked,
  );
  const decision = decideRecoverOnto({ ...input, answers });
  if (decision.action === 'refuse') throw refusal(decision.refusal, decision.reasons);
  const { endpoint } = decision;
  if (answers && endpoint !== undefined) await refuseAlias(checked, endpoint);
  const uid = uuid4();
  const state = await unlessGivenUp({ name, uid }, async () => {
    const seeded = await seedState(input, uid, endpoint);
    // Starting the cluster workflow cannot be cancelled, because the clean-up after a cancel must know whether that workflow exists.
    await CancellationScope.nonCancellable(() =>
      startCluster({ state: seeded, how: 'recovered from a backup', from: `backup ${checked.backup.id}`, actor: input.actor }),
    );
    return seeded;
  });
  await CancellationScope.nonCancellable(() => concludeSeed({ name, uid, used: true }));
  return { operationId: currentOperation(state)?.id ?? '' };
}

/** Refuses a new endpoint that is only another name or port of the backed-up cluster. */
async function refuseAlias(checked: CheckedSource, { host, port }: DesiredEndpoint): Promise<void> {
  const source = { ...checked.source, endpoint: `https://${host}:${port}`, hostAddress: `${host}:${port}` };
  const { quick } = onHost(checked.host, { summary: 'check whether the new endpoint leads to the backed-up cluster' });
  if (!(await quick.isSourceServing({ ...checked, source }))) return;
  throw refusal('Conflict', [
    `cluster ${checked.backup.cluster.name} answers at ${source.endpoint}: give a --control-plane-endpoint that leads only to the new control planes`,
  ]);
}

async function seedState(
  { name, checked, allowClone, changes, actor, reason }: RecoverOntoInput,
  uid: string,
  endpoint: DesiredEndpoint | undefined,
): Promise<ClusterState> {
  const { backup, source } = checked;
  const { etcdRevision: _revision, bytes: _bytes, cluster, ...restorable } = backup;
  const keys = keysFor({ allowClone });
  const { desired, newestKeys, placement, backupSchedule, patchSchedule } = await seedNewCluster({
    name,
    uid,
    of: cluster,
    id: backup.id,
    keys,
    ...defined({ endpoint }),
  });
  return recoveredCluster({
    placement: { ...placement, host: checked.host },
    restorable: { ...restorable, desired, keys: newestKeys },
    ...defined({ backupSchedule, patchSchedule }),
    from: { cluster, endpoint: source.endpoint, keys },
    changeRequest: { actor, changes, now: Date.now(), ...defined({ reason }) },
  });
}

async function unlessGivenUp<T>(seed: { readonly name: string; readonly uid: string }, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    await CancellationScope.nonCancellable(() => concludeSeed({ ...seed, used: false }));
    throw error;
  }
}
