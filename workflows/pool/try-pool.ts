import { CancellationScope, proxyActivities, uuid4 } from '@temporalio/workflow';
import type { createTrialActivities, TrialStep } from '../../activities/entry/trial-activities.ts';
import { provisioning } from '../contracts/activity-options.ts';

type Activities = ReturnType<typeof createTrialActivities>;

// A second attempt would meet the first one's machine without its keys.
const { makeTrialMachine } = proxyActivities<Activities>({ ...provisioning, retry: { maximumAttempts: 1 } });
const { removeTrialMachine } = proxyActivities<Activities>(provisioning);

/** Makes one machine in a pool and removes it, also after a failure or a cancel. */
export async function tryPool(asked: { readonly pool: string; readonly hasEndpoint: boolean }): Promise<readonly TrialStep[]> {
  const trial = { ...asked, uid: uuid4() };
  const remove = (shared: Record<string, unknown>) => CancellationScope.nonCancellable(() => removeTrialMachine({ ...trial, shared }));
  const { steps, shared } = await makeTrialMachine(trial).catch(async (error: unknown) => {
    await remove({});
    throw error;
  });
  return [...steps, ...(await remove(shared))];
}
