import { proxyActivities } from '@temporalio/workflow';
import type { createRecoveryRequestActivities } from '../../activities/entry/recovery-request-activities.ts';
import type { createSeedActivities } from '../../activities/entry/seed-activities.ts';
import { stateOfRunningCluster } from '../../domain/adopt/adopt-running.ts';
import type { createCommandActivities } from '../../activities/entry/command-activities.ts';
import { quick, transfer } from '../contracts/activity-options.ts';
import type { AdoptInput } from '../contracts/request-contracts.ts';
import { startCluster } from './start-cluster.ts';

type Activities = ReturnType<typeof createRecoveryRequestActivities> & ReturnType<typeof createSeedActivities>;

const { checkBackup, seedRunningCluster } = proxyActivities<Activities>(transfer);
const { sendCommand } = proxyActivities<ReturnType<typeof createCommandActivities>>(quick);

/** `key` is the exported backup key, which the CLI has encrypted for the worker. */
type Input = AdoptInput & { readonly key: string; readonly leavesUnknown: boolean };

/** Takes a running cluster of a lost installation back with the keys and hosts of the newest backup that `key` opens. etcd is not restored. */
export async function adoptFromBackup({ name, key, leavesUnknown, ...caller }: Input) {
  const { id, createdAt, cluster, passedOver = [] } = await checkBackup({ cluster: name, key, actor: caller.actor, mayBeOlder: true });
  const running = await seedRunningCluster({ name, uid: cluster.uid, id, leavesUnknown });
  const state = stateOfRunningCluster(running, { ...caller, now: Date.now() });
  if (running.hasMovedOn === true) await sendCommand({ cluster: name, command: 'adopt', request: { running, ...caller } });
  else await startCluster({ state, how: 'adopted', from: `backup ${id}`, actor: caller.actor });
  return { backup: { id, createdAt }, passedOver, machines: state.machines.length, changes: running.changes };
}
