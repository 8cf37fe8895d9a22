import { proxyActivities } from '@temporalio/workflow';
import type { createRecordActivities } from '../../activities/entry/record-activities.ts';
import type { Step, StepOutcome } from '../../domain/state/step.ts';
import { chore } from '../contracts/activity-options.ts';
import type { ClusterInbox } from './cluster-inbox.ts';
import type { ShortSteps } from './short-steps.ts';
import { askToStop, askToTell } from './start-when-free.ts';

const { lookUpSteps } = proxyActivities<ReturnType<typeof createRecordActivities>>({
  ...chore,
  summary: 'look up steps that may have ended',
});

/** Cancels running steps. Each step reports to the cluster workflow once it has stopped. */
export async function cancelSteps(inbox: ClusterInbox, running: readonly Step[], shortSteps: ShortSteps): Promise<void> {
  for (const { id } of running) shortSteps.cancel(id);
  const children = running.filter(({ runsIn }) => runsIn === undefined);
  const stopping = await Promise.all(children.map((step) => askToStop(step.id)));
  // A step's workflow that could not be cancelled has already ended. Looks up its result, because a terminated step never reports.
  if (stopping.includes(false)) await reconcileSteps(inbox, children);
}

/**
 * Reconnects to steps that an earlier run of the cluster workflow started: asks running ones to report their end by signal, and reads the
 * results of ended ones.
 */
export async function reconcileSteps(inbox: ClusterInbox, running: readonly Step[]): Promise<void> {
  if (running.length === 0) return;
  // Signals the steps first and looks up results second, so that no result is lost: a step that misses the signal has already ended.
  await Promise.all(running.map((step) => askToTell(step.id)));
  const found = await lookUpSteps(running.map((step) => ({ stepId: step.id, generation: step.generation })));
  for (const report of found) inbox.signals.report(report);
}

/** Marks a step as blocked if its workflow did not start or was terminated, and so cannot report by itself. */
export function reportBlocked(inbox: ClusterInbox, { id: at, generation, phases }: Step, error: string, what: string): void {
  const message = `${at}: ${what} Everything else is unchanged. Apply the same manifest again to continue, or delete the cluster.`;
  const outcome: StepOutcome = { kind: 'blocked', evidence: { at, error, message, attempts: 1 } };
  inbox.signals.report({ stepId: at, generation, outcome, phases });
}
