import { ActivityFailure, ApplicationFailure, TimeoutFailure } from '@temporalio/workflow';
import type { Evidence } from '../../domain/state/evidence.ts';
import { interruptions, workerLostError } from '../../domain/state/own-failures.ts';

/** Details that the worker's failure interceptor adds to errors of activities. */
export type FailureDetails = {
  readonly attempt: number;
  /** Milliseconds for which a worker has watched the activity's attempts. Heartbeats carry this field too. */
  readonly watchedMs: number;
};

/** Returns how many of the `elapsedMs` until an activity's failure a worker has watched. Only these count towards a timeout. */
export function watchedPart(error: unknown, elapsedMs: number): number {
  const cause = error instanceof ActivityFailure ? error.cause : error;
  const details: unknown =
    cause instanceof TimeoutFailure ? cause.lastHeartbeatDetails : cause instanceof ApplicationFailure ? cause.details?.[0] : undefined;
  const watchedMs = typeof details === 'object' && details !== null && 'watchedMs' in details ? details.watchedMs : undefined;
  if (typeof watchedMs === 'number') return Math.min(watchedMs, elapsedMs);
  return interruptions.includes(describeFailure(error).error) ? 0 : elapsedMs;
}

/**
 * Converts an error to the failure description that users see, using the innermost cause that has a message. Secrets were already removed
 * from that message where the error was thrown.
 */
export function toEvidence(error: unknown, where: string | { readonly step: string; readonly phase?: string }): Evidence {
  const place =
    typeof where === 'string' ? { at: where } : { at: [where.step, where.phase].filter((part) => part !== undefined).join(': '), ...where };
  return { ...place, ...describeFailure(error) };
}

function describeFailure(error: unknown): Pick<Evidence, 'error' | 'message' | 'attempts'> {
  const cause = error instanceof ActivityFailure ? error.cause : error;
  if (cause instanceof ApplicationFailure) {
    return { error: cause.type ?? 'Error', message: cause.message, attempts: attemptOf(cause.details?.[0]) };
  }
  if (cause instanceof TimeoutFailure && cause.timeoutType === 'HEARTBEAT') {
    return { error: workerLostError, message: "Slipway's worker was stopped, asleep or cut off from Temporal", attempts: 1 };
  }
  if (cause instanceof TimeoutFailure) {
    const waitingFor = waitingForOf(cause.lastHeartbeatDetails);
    const what = waitingFor === undefined ? cause.message : `still waiting for: ${waitingFor}`;
    return { error: 'TimeoutFailure', message: `timed out (${cause.timeoutType}): ${what}`, attempts: 1 };
  }
  return { error: error instanceof Error ? error.name : 'Error', message: String(error), attempts: 1 };
}

function attemptOf(details: unknown): number {
  const known = typeof details === 'object' && details !== null && 'attempt' in details;
  return known && typeof details.attempt === 'number' ? details.attempt : 1;
}

/** Returns what an activity was waiting for, read from the details of its last heartbeat. */
function waitingForOf(details: unknown): string | undefined {
  if (typeof details !== 'object' || details === null) return undefined;
  const { phase, waitingFor = phase, detail, lastLine }: Partial<Record<'phase' | 'waitingFor' | 'detail' | 'lastLine', unknown>> = details;
  if (typeof waitingFor !== 'string') return undefined;
  if (typeof lastLine === 'string') return `${waitingFor} (last output: ${lastLine})`;
  return typeof detail === 'string' ? `${waitingFor} (${detail})` : waitingFor;
}
