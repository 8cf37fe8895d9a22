import { CancellationScope, isCancellation, proxyActivities, setHandler, sleep, workflowInfo } from '@temporalio/workflow';
import type { createLookActivities } from '../../activities/entry/look-activities.ts';
import type { BackupLookRequest, LookReport } from '../../domain/backup/look.ts';
import { closeSignal, pageQuery, pageSignal } from '../contracts/messages.ts';
import { defined } from '../../api/defined.ts';
import { transferOnce } from '../contracts/activity-options.ts';

const activities = proxyActivities<ReturnType<typeof createLookActivities>>(transferOnce);

/** Serves a backup for a person, and holds the answer's pages for the CLI, which may be unable to reach the worker (ADR 50). */
export async function lookIntoBackup(request: BackupLookRequest): Promise<void> {
  const [scope, pages] = [new CancellationScope(), new Map<number, string>()];
  let report: LookReport | undefined;
  setHandler(pageSignal, (index, page) => void pages.set(index, page));
  setHandler(pageQuery, (index) => defined({ page: pages.get(index), report }));
  setHandler(closeSignal, () => scope.cancel());
  try {
    await scope.run(async () => {
      report = await activities.lookIntoBackup({ ...request, workflowId: workflowInfo().workflowId });
      // The worker would replay an ended workflow for each page that the CLI still fetches.
      if (request.look.verb !== 'open') await sleep('5 minutes');
    });
  } catch (error) {
    if (!isCancellation(error)) throw error;
  }
}
