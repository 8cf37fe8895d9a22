import { ActivityFailure, ApplicationFailure, isCancellation } from '@temporalio/workflow';
import {
  decideAfterFailure,
  machineDownError,
  pauseAfterInterruption,
  sshErrors,
  type MachineFound,
  type Patience,
} from '../../domain/progress/outlast-failure.ts';
import { patienceMs } from '../../domain/holds/explained-wait.ts';
import { interruptions } from '../../domain/state/own-failures.ts';
import { toEvidence, watchedPart } from '../details/evidence.ts';
import type { onHost } from '../contracts/host-activities.ts';
import { machineTask, type OnMachine } from './step-context.ts';
import { firstLine } from '../../domain/printable.ts';

type Surroundings = {
  readonly patience: Patience;
  /** Name of the step's Machine. Undefined: the step has none. */
  readonly machine: string | undefined;
  readonly lookAtMachine: (name: string) => Promise<MachineFound>;
  /** Waits before a retry. Gets the first line and the class name of the error. */
  readonly pause: (ms: number, failure: string, type: string) => Promise<void>;
};

/**
 * Retries a phase of a step as long as it fails with errors that are usually transient. After an interruption by Slipway's own failure,
 * it retries without limit and whatever the patience. `work` gets the number of all earlier runs, and of those that count as failures.
 */
export async function retryTransientFailures<T>(
  work: (retries: number, failures: number) => Promise<T>,
  surroundings: Surroundings,
): Promise<T> {
  const { patience, machine, lookAtMachine, pause } = surroundings;
  // The time is added up from attempts and pauses, because the clock also runs while Slipway stands still.
  let [failures, failingForMs, interruptedMs] = [0, 0, 0];
  for (let retries = 0; ; retries += 1) {
    const startedAt = Date.now();
    try {
      return await work(retries, failures);
    } catch (error) {
      if (isCancellation(error) || !(error instanceof ActivityFailure)) throw error;
      const { error: type, message } = toEvidence(error, '');
      const trouble = firstLine(message);
      if (interruptions.includes(type)) {
        const pauseMs = pauseAfterInterruption(interruptedMs);
        interruptedMs += pauseMs;
        await pause(pauseMs, trouble, type);
        continue;
      }
      const { cause } = error;
      if (!(cause instanceof ApplicationFailure)) throw error;
      const tookMs = watchedPart(error, Date.now() - startedAt);
      // If the failed attempt ran for longer than `patienceMs`, the connection worked meanwhile, so the time limit for retries starts
      // again.
      failingForMs = failures === 0 || tookMs > patienceMs ? 0 : failingForMs + tookMs;
      failures += 1;
      const isLookedAt = machine !== undefined && patience !== 'none' && sshErrors.includes(type);
      const found = isLookedAt ? await lookAtMachine(machine) : undefined;
      const next = decideAfterFailure({ error: type, patience, times: failures, failingForMs, machine: found });
      if (next.action === 'stop') {
        if (next.machine !== undefined) throw downError(machine ?? '', next.machine);
        throw next.waitedMs === undefined ? error : inVain(cause, next.waitedMs);
      }
      await pause(next.afterMs, trouble, type);
      failingForMs += next.afterMs;
    }
  }
}

/** Returns the state of the Machine's infrastructure. Undefined: the provider did not answer. */
export async function findMachine(input: OnMachine, { brief }: ReturnType<typeof onHost>): Promise<MachineFound> {
  try {
    return (await brief.lookAtMachine(machineTask(input))).state;
  } catch (error) {
    if (isCancellation(error)) throw error;
    return undefined;
  }
}

/** Returns the last error as non-retryable, with the time for which Slipway has retried. */
function inVain({ type, message, details }: ApplicationFailure, waitedMs: number): ApplicationFailure {
  const text = `${message}\nSlipway stopped waiting: it has failed for ${Math.round(waitedMs / 60_000)} minutes.`;
  return ApplicationFailure.create({ type: type ?? 'Error', message: text, details: details ?? [], nonRetryable: true });
}

export function isMachineDown(error: unknown): boolean {
  return error instanceof ApplicationFailure && error.type === machineDownError;
}

function downError(machine: string, found: 'stopped' | 'absent'): ApplicationFailure {
  const what = found === 'absent' ? 'no longer exists' : 'is switched off';
  const message = `Machine ${machine}: its container or host ${what}, so no more commands were tried there.`;
  return ApplicationFailure.create({ type: machineDownError, message, nonRetryable: true });
}
