import { workflowInfo, getExternalWorkflowHandle, isCancellation, log } from '@temporalio/workflow';
import { isOneActivity } from '../../domain/plan/one-activity.ts';
import { recordStarted } from '../../domain/progress/record-started.ts';
import { type PlannedStep, runningSteps } from '../../domain/state/plan-parts.ts';
import { reportIn, type Step } from '../../domain/state/step.ts';
import { stepInput } from '../../domain/steps/step-input.ts';
import { plannedId } from '../../domain/steps/step-kinds.ts';
import type { ClusterInbox } from './cluster-inbox.ts';
import { stepMetadata } from '../details/static-details.ts';
import { reportBlocked } from './interrupted-steps.ts';
import type { ShortSteps } from './short-steps.ts';
import { startWhenFree, type StepHandle } from './start-when-free.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { skipSignal } from '../contracts/messages.ts';

/** Starts steps in parallel. Waits until Temporal has created each child workflow, so that none is lost in a continue-as-new. */
export async function startSteps(inbox: ClusterInbox, steps: readonly PlannedStep[], shortSteps: ShortSteps): Promise<void> {
  const stopped = inbox
    .current()
    .steps.filter(({ state }) => state === 'Blocked' || state === 'Cancelled')
    .map(({ id }) => id);
  const planned = steps.map((step) => (isOneActivity(inbox.current(), step) ? { ...step, runsIn: 'cluster' as const } : step));
  for (const step of planned) inbox.update((state) => recordStarted(state, step, Date.now()));
  await Promise.all(planned.map((step) => startStep(inbox, step, { shortSteps, stopped })));
}

type Beside = { readonly shortSteps: ShortSteps; /** IDs of blocked or cancelled steps. */ readonly stopped: readonly string[] };

async function startStep(inbox: ClusterInbox, planned: PlannedStep, { shortSteps, stopped }: Beside): Promise<void> {
  const state = inbox.current();
  const id = plannedId(state.identity.name, planned);
  const step = state.steps.find((candidate) => candidate.id === id);
  if (step === undefined) return;
  const input = stepInput(state, planned, { ...step, again: stopped.includes(id) });
  if (input === undefined) {
    reportBlocked(inbox, step, 'MalformedStep', "the cluster's state lacks what this step should work on, so it was not started.");
    return;
  }
  if (planned.runsIn === 'cluster' && shortSteps.start(input)) return;
  const { namespace } = workflowInfo();
  const metadata = stepMetadata({
    cluster: state.identity.name,
    planned,
    operation: state.operations.find(({ id: of }) => of === step.operation),
    namespace,
  });
  const child = await startWhenFree(planned.kind, { input, metadata });
  if (child === undefined) {
    const what = 'an earlier run of this step is still under way and was asked to stop; this one was not started.';
    reportBlocked(inbox, step, 'StepUnderWayError', what);
    return;
  }
  void watchForItsEnd(inbox, step, child);
}

/**
 * Waits for a step's result. A terminated step has none and is reported as blocked, because the cluster workflow would
 * otherwise wait for ever.
 */
async function watchForItsEnd(inbox: ClusterInbox, step: Step, child: StepHandle): Promise<void> {
  try {
    inbox.signals.report(await child.result());
  } catch (error) {
    const report = reportIn(error);
    if (report !== undefined) return inbox.signals.report(report);
    const what = "the step's workflow was terminated without a report, so its work may be half done.";
    reportBlocked(inbox, step, 'StepTerminatedError', what);
  }
}

/** Signals to running steps which of their phases a user wants to skip. A repeated signal does no harm. */
export class SkipSignaller {
  readonly #told = new Set<string>();

  async deliver(state: ClusterState): Promise<void> {
    // Steps inside the cluster workflow get no signal: they learn the skipped phases when they start, and cannot be interrupted.
    const generations = new Map(
      runningSteps(state)
        .filter(({ runsIn }) => runsIn === undefined)
        .map(({ id, generation }) => [id, generation]),
    );
    for (const { step, phase } of state.skipped ?? []) {
      const key = `${step} ${generations.get(step)} ${phase}`;
      if (!generations.has(step) || this.#told.has(key)) continue;
      this.#told.add(key);
      try {
        await getExternalWorkflowHandle(step).signal(skipSignal, { phase });
      } catch (error) {
        if (isCancellation(error)) throw error;
        log.info('the step ended before the signal reached it', { step, phase });
      }
    }
  }
}
