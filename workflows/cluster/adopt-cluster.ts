import { proxyActivities } from '@temporalio/workflow';
import type { createAdoptActivities } from '../../activities/adopt/adopt-activities.ts';
import { adoptedState } from '../../domain/recovery/adopt.ts';
import { quick } from '../contracts/activity-options.ts';
import type { AdoptInput, AdoptResult } from '../contracts/request-contracts.ts';
import { startCluster } from './start-cluster.ts';

const { findAdoptableCluster } = proxyActivities<ReturnType<typeof createAdoptActivities>>(quick);

/**
 * Brings a cluster back under management after the loss of Temporal's database. It uses the store's record, the labels
 * of the Machines and the list of Nodes. No Machine is changed.
 */
export async function adoptCluster({ name, ...caller }: AdoptInput): Promise<AdoptResult> {
  const found = await findAdoptableCluster({ name });
  const state = adoptedState({ ...found, ...caller, now: Date.now() });
  await startCluster({ state, how: 'adopted', from: 'the store', actor: caller.actor });
  return { identity: state.identity, machines: state.machines.length };
}
