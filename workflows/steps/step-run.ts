import { ApplicationFailure, CancellationScope, getExternalWorkflowHandle, log, setCurrentDetails, setHandler } from '@temporalio/workflow';
import { defined } from '../../api/defined.ts';
import type { StepReport, StepKind } from '../../domain/state/step.ts';
import type { StepContext } from '../../domain/steps/step-input.ts';
import { renderStepDetails } from '../details/step-details.ts';
import { clusterWorkflowId, followSignal, retriedSignal, skipSignal, stepQuery, stepReportSignal } from '../contracts/messages.ts';
import { performStep, StepProgress, type StepBody } from './perform-step.ts';
import { SkippedPhases } from './skipped-phases.ts';

/**
 * Runs a step as a child workflow and returns its report. On request it also sends the report by signal, because a cluster workflow no
 * longer receives its children's results after a continue-as-new.
 * @throws ApplicationFailure with the report if the step is blocked, so that Temporal lists it as failed
 */
export async function runStep<Kind extends StepKind>(
  input: StepContext & { readonly kind: Kind },
  body: NoInfer<StepBody<Kind>>,
): Promise<StepReport> {
  const progress = new StepProgress();
  let isFollowed = false;
  setHandler(stepQuery, () => ({ stepId: input.stepId, ...progress.view() }));
  setHandler(retriedSignal, ({ attempt }) => progress.tried(attempt));
  setHandler(followSignal, () => {
    isFollowed = true;
  });
  const skips = new SkippedPhases(input.skipped);
  setHandler(skipSignal, ({ phase }) => skips.add(phase));

  const report = await performStep<Kind>(input, body, {
    progress,
    skips,
    show: (end) => setCurrentDetails(renderStepDetails({ phases: progress.phases, ...defined({ outcome: end }) })),
    tell: (joined) => signalReport(input, joined),
  });
  // After a continue-as-new, the cluster workflow asks for the result by signal. If its request comes too late, it reads this workflow's
  // return value instead.
  if (isFollowed) await signalReport(input, report);
  const { outcome } = report;
  if (outcome.kind === 'blocked') throw ApplicationFailure.nonRetryable(outcome.evidence.message, outcome.evidence.error, report);
  return report;
}

function signalReport({ identity, stepId }: StepContext, report: StepReport): Promise<void> {
  return CancellationScope.nonCancellable(async () => {
    try {
      await getExternalWorkflowHandle(clusterWorkflowId(identity.name)).signal(stepReportSignal, report);
    } catch (error) {
      // A failed signal is only logged. The cluster workflow may have been lost with Temporal's database, and finds the results of its
      // steps when the cluster is adopted again.
      log.warn("the cluster's workflow did not accept the step's report", { stepId, error: String(error) });
    }
  });
}
