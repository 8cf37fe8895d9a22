import { ApplicationFailure } from '@temporalio/common';
import type { Evidence } from '../../domain/state/evidence.ts';
import type { StepReport } from '../../domain/state/step.ts';

/** Returns the failure with which a blocked step's workflow ends. */
export function failureOf(report: StepReport, { error, message }: Evidence): ApplicationFailure {
  return ApplicationFailure.nonRetryable(message, error, report);
}

/** Returns the report in the error of a step's workflow. Undefined: it has ended without one, for example because it was terminated. */
export function reportIn(error: unknown): StepReport | undefined {
  const [report] = (error instanceof Error && error.cause instanceof ApplicationFailure && error.cause.details) || [];
  return isReport(report) ? report : undefined;
}

const isReport = (value: unknown): value is StepReport => typeof value === 'object' && value !== null && 'stepId' in value;
