import type { Client } from '@temporalio/client';

export type PendingActivity = { readonly type: string; readonly attempt: number; readonly started: boolean };

/** Value of STARTED in Temporal's enum temporal.api.enums.v1.PendingActivityState. */
const STARTED = 2;

/** Returns the pending activities of an open workflow, as Temporal's server reports them. */
export async function pendingActivities(client: Client, workflowId: string): Promise<readonly PendingActivity[]> {
  const { raw } = await client.workflow.getHandle(workflowId).describe();
  return (raw.pendingActivities ?? []).map(({ activityType, attempt, state }) => ({
    type: activityType?.name ?? '',
    attempt: attempt ?? 1,
    started: Number(state) === STARTED,
  }));
}
