import { CancellationScope, ParentClosePolicy, proxyActivities, startChild } from '@temporalio/workflow';
import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import type { createInventoryActivities } from '../../activities/entry/inventory-activities.ts';
import { quick, transfer } from '../contracts/activity-options.ts';
import { toEvidence } from '../details/evidence.ts';

type Activities = ReturnType<typeof createInventoryActivities>;

const { runReinstall, admitReinstalled } = proxyActivities<Activities>(transfer);
const { giveUpReinstall } = proxyActivities<Activities>(quick);

/** Installs a quarantined host's system anew, and frees the host. After a failure or a cancel, the host stays in quarantine. */
export async function reinstallHost(host: { readonly name: string }): Promise<void> {
  try {
    await runReinstall(host);
    await admitReinstalled(host);
  } catch (error) {
    const { message: reason } = toEvidence(error, `host/${host.name}`);
    await CancellationScope.nonCancellable(() => giveUpReinstall({ ...host, reason }));
    throw error;
  }
}

/** Starts a reinstall that outlives its caller, so that a Machine's replacement on another host does not wait for it. */
export async function startReinstall(name: string): Promise<void> {
  const options = { workflowId: `host/${name}/reinstall`, parentClosePolicy: ParentClosePolicy.ABANDON };
  try {
    await startChild(reinstallHost, { ...options, args: [{ name }], cancellationType: 'ABANDON' });
  } catch (error) {
    if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
  }
}
