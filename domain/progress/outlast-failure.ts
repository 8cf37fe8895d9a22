/** State of a Machine's infrastructure according to its provider. Undefined: it could not be read. */
export type MachineFound = 'running' | 'stopped' | 'absent' | undefined;

/** Class names of SSH errors. The Machine may be booting, or its infrastructure may be gone. */
export const sshErrors: readonly string[] = ['SshUnreachableError', 'SshTimeoutError', 'SshConnectionLostError', 'SshSessionRefusedError'];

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
  'StoreUnavailableError',
  'BackupDestinationUnreachableError',
  'ObjectsNotAcceptedError',
];

/**
 * Whether a phase of a step waits for a lost connection to return.
 * `full`: it waits.
 * `whileItRuns`: it waits unless the Machine is stopped or gone, in which case the step creates the Machine again.
 * `none`: it does not wait, because the step has an alternative.
 */
export type Patience = 'full' | 'whileItRuns' | 'none';

/**
 * How long a phase waits for a connection to return. A restart of an API server, a boot or the replacement of a network
 * switch takes less.
 */
export const patienceMs = 10 * 60_000;

/** Error name in the evidence of a step whose Machine is stopped or gone. */
export const machineDownError = 'MachineDownError';

const longestPauseMs = 5_000;

export type AfterFailure =
  | { readonly action: 'retry'; readonly afterMs: number; readonly reasons: readonly string[] }
  | {
      readonly action: 'stop';
      /** State of the Machine, if it caused the failure. */ readonly machine?: 'stopped' | 'absent';
      /** How long the phase has waited in vain, in milliseconds. */ readonly waitedMs?: number;
      readonly reasons: readonly string[];
    };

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
  if (!passingErrors.includes(error)) return { action: 'stop', reasons: [`${error} is not a temporary error`] };
  if (patience === 'none') return { action: 'stop', reasons: ['the step has a fallback'] };
  if (machine === 'absent') return { action: 'stop', machine, reasons: ["the Machine's container or host no longer exists"] };
  if (machine === 'stopped' && patience === 'whileItRuns') return { action: 'stop', machine, reasons: ['the Machine is switched off'] };
  if (failingForMs >= patienceMs) {
    return { action: 'stop', waitedMs: failingForMs, reasons: [`it has failed for ${Math.round(failingForMs / 60_000)} minutes`] };
  }
  const afterMs = Math.min(longestPauseMs, 1000 * 2 ** (times - 1));
  return { action: 'retry', afterMs, reasons: [`${error} is usually temporary`] };
}
