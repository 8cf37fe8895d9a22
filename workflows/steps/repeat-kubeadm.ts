import { ActivityFailure, ApplicationFailure } from '@temporalio/workflow';
import type { AttemptSuffix } from '../../domain/state/phase.ts';
import type { StepContext } from '../../domain/steps/step-input.ts';
import { isMachineDown } from './retry-transient-failures.ts';
import type { StepRun } from './perform-step.ts';

/** Maximum number of kubeadm runs. kubeadm is not atomic, so a failed run starts again from the beginning. */
const attempts = 3;

/** One attempt to run kubeadm. `suffix` is appended to the phase names of retries, to tell them apart in timings. */
export type Attempt = { readonly attempt: number; readonly generation: number; readonly suffix: AttemptSuffix };

/** A failed run of kubeadm. `down` is the error if the Machine is stopped or gone, and undefined if kubeadm itself has failed. */
export type FailedAttempt = Omit<Attempt, 'suffix'> & { readonly down?: unknown };

/**
 * Repeats a kubeadm command up to three times and calls `cleanUp` after each failure. After a lost connection it
 * attaches to the running command. Without `cleanUp`, a Machine that is stopped or gone ends the step.
 */
export async function repeatKubeadm(
  input: StepContext,
  run: Pick<StepRun, 'tried'>,
  body: (attempt: Attempt) => Promise<void>,
  cleanUp?: (failed: FailedAttempt) => Promise<void>,
): Promise<void> {
  let first: unknown;
  for (let attempt = 1; ; attempt += 1) {
    const generation = input.generation * 10 + attempt;
    run.tried(attempt);
    try {
      return await body({ attempt, generation, suffix: attempt === 1 ? '' : ` (attempt ${attempt} of ${attempts})` });
    } catch (error) {
      const isDown = cleanUp !== undefined && isMachineDown(error);
      if (!isDown && !isFailure(error, 'KubeadmFailedError')) throw error;
      if (attempt === attempts) throw withFirst(error, first);
      first ??= error;
      await cleanUp?.({ attempt, generation, ...(isDown ? { down: error } : {}) });
    }
  }
}

/**
 * Adds the first kubeadm attempt's error to the last one's if they differ, because later attempts may have failed only on what the first
 * left behind.
 */
function withFirst(last: unknown, first: unknown): unknown {
  const [now, before] = [last, first].map((error) =>
    error instanceof ActivityFailure && error.cause instanceof ApplicationFailure ? error.cause : undefined,
  );
  if (now === undefined || before === undefined || withoutNumbers(now.message) === withoutNumbers(before.message)) return last;
  const message = `${now.message}\nThe first attempt failed with another error:\n${before.message}`;
  return ApplicationFailure.create({ type: now.type ?? 'Error', message, nonRetryable: true, details: now.details ?? [] });
}

/** Removes numbers from kubeadm's errors before they are compared, because times, process IDs and ports differ in each run. */
function withoutNumbers(text: string): string {
  return text.replaceAll(/\d+/g, '');
}

export function isFailure(error: unknown, type: string): boolean {
  return error instanceof ActivityFailure && error.cause instanceof ApplicationFailure && error.cause.type === type;
}
