import { ActivityFailure, ApplicationFailure, isCancellation, sleep } from '@temporalio/workflow';
import {
  decideAfterFailure,
  machineDownError,
  patienceMs,
  sshErrors,
  type MachineFound,
  type Patience,
} from '../../domain/progress/outlast-failure.ts';
import type { onHost } from '../contracts/host-activities.ts';
import { machineTask, type OnMachine } from './step-context.ts';

type Surroundings = {
  readonly patience: Patience;
  /** Name of the step's Machine. Undefined: the step has none. */
  readonly machine: string | undefined;
  readonly lookAtMachine: (name: string) => Promise<MachineFound>;
  /** Called with the first line and the class name of the error before each pause between retries. */
  readonly onPause: (failure: string, type: string) => Promise<void>;
};

/** Retries a phase of a step as long as it fails with errors that are usually transient. */
export async function retryTransientFailures<T>(work: (retries: number) => Promise<T>, surroundings: Surroundings): Promise<T> {
  const { patience, machine, lookAtMachine, onPause } = surroundings;
  let failingSince: number | undefined;
  for (let times = 1; ; times += 1) {
    const startedAt = Date.now();
    try {
      return await work(times - 1);
    } catch (error) {
      const cause = error instanceof ActivityFailure ? error.cause : undefined;
      if (isCancellation(error) || !(cause instanceof ApplicationFailure)) throw error;
      const now = Date.now();
      // If the failed attempt ran for longer than `patienceMs`, the connection worked meanwhile, so the time limit for retries starts
      // again.
      if (failingSince === undefined || now - startedAt > patienceMs) failingSince = now;
      const type = cause.type ?? 'Error';
      const isLookedAt = machine !== undefined && patience !== 'none' && sshErrors.includes(type);
      const found = isLookedAt ? await lookAtMachine(machine) : undefined;
      const next = decideAfterFailure({ error: type, patience, times, failingForMs: now - failingSince, machine: found });
      if (next.action === 'stop') {
        if (next.machine !== undefined) throw downError(machine ?? '', next.machine);
        throw next.waitedMs === undefined ? error : inVain(cause, next.waitedMs);
      }
      await onPause(cause.message.split('\n', 1)[0] ?? type, type);
      await sleep(next.afterMs);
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
