import { interruptions } from '../state/own-failures.ts';

/** State of a Machine's infrastructure according to its provider. Undefined: it could not be read. */
export type MachineFound = 'running' | 'stopped' | 'absent' | undefined;

/** Class names of the errors of a jump host, on the way to an API server or to a Machine. */
export const jumpHostErrors: readonly string[] = ['JumpHostError', 'SshJumpHostError'];

/** Class names of SSH errors. The Machine may be booting, or its infrastructure may be gone. */
export const sshErrors: readonly string[] = [
  'SshUnreachableError',
  'SshTimeoutError',
  'SshConnectionLostError',
  'SshSessionRefusedError',
  ...jumpHostErrors,
];

/** Class names of errors that usually pass without a person, such as a server that restarts. */
export const passingErrors: readonly string[] = [
  ...sshErrors,
  'ApiUnreachableError',
  'ApiBusyError',
  'TimeoutError',
  'NoServingMachineError',
  'LoadBalancerError',
  'DockerUnreachableError',
  'SimulatorUnreachableError',
  ...interruptions,
  'BackupDestinationUnreachableError',
  'ObjectsNotAcceptedError',
];

/**
 * Whether a step's phase waits for a lost connection to return.
 *   full         it waits
 *   whileItRuns  it fails if the Machine is stopped, because the step can recreate the Machine
 *   none         it fails at once, because the step has a fallback
 */
export type Patience = 'full' | 'whileItRuns' | 'none';

/**
 * How long a phase waits for a connection to return. A restart of an API server, a boot or the replacement of a network
 * switch takes less.
 */
export const outlastMs = 10 * 60_000;

/** Error name in the evidence of a step whose Machine is stopped or gone. */
export const machineDownError = 'MachineDownError';

const longestPauseMs = 5_000;

export type AfterFailure =
  | { readonly action: 'retry'; readonly afterMs: number }
  /** `machine`: set if the Machine is stopped or gone. `waitedMs`: how long the step has waited for a lost connection. */
  | { readonly action: 'stop'; readonly machine?: 'stopped' | 'absent'; readonly waitedMs?: number };

/** Decides whether a failed phase is retried or stops its step. A stopped step waits for a person. */
export function decideAfterFailure(failure: {
  /** Class name of the error that the phase failed with. */
  readonly error: string;
  readonly patience: Patience;
  /** Number of failures of the phase so far. */
  readonly times: number;
  /** Milliseconds since the phase first failed. */
  readonly failingForMs: number;
  readonly machine?: MachineFound;
}): AfterFailure {
  const { error, patience, times, failingForMs, machine } = failure;
  if (!passingErrors.includes(error) || patience === 'none') return { action: 'stop' };
  if (machine === 'absent' || (machine === 'stopped' && patience === 'whileItRuns')) return { action: 'stop', machine };
  if (failingForMs >= outlastMs) return { action: 'stop', waitedMs: failingForMs };
  return { action: 'retry', afterMs: Math.min(longestPauseMs, 1000 * 2 ** (times - 1)) };
}

/**
 * Returns the pause before a phase starts again after an interruption. The pause grows to five minutes, so that a disk that stays full
 * for days does not fill the step's history. `pausedMs` is the sum of the phase's earlier pauses of this kind.
 */
export function pauseAfterInterruption(pausedMs: number): number {
  return Math.min(5 * 60_000, Math.max(1000, Math.round(pausedMs / 5)));
}
