/** The simulator's process does not answer. The simulated clusters are unchanged. */
export class SimulatorUnreachableError extends Error {
  override readonly name = 'SimulatorUnreachableError';
}

/**
 * The simulator refused a request. The error takes the name that a real component's error would have, so that Slipway retries and reports
 * it in the same way.
 */
export class SimulatedRefusalError extends Error {
  override readonly name: string;
  readonly isFinal: boolean;

  constructor(refused: { readonly name: string; readonly message: string }) {
    super(refused.message);
    this.name = refused.name;
    this.isFinal = ['OwnedByAnotherError', 'FencedAttemptError', 'ClusterDeletedError', 'HostOutOfReachError'].includes(refused.name);
  }
}

/** Simulated Machines have no shell, no journal and no files. */
export class NotSimulatedError extends Error {
  override readonly name = 'NotSimulatedError';

  constructor(machine: string, what: string) {
    super(`Machine ${machine} is simulated: ${what}. Nothing was changed.`);
  }
}

/** Returns true if a call to the simulator succeeds, and false if it fails with the error named `refusal`. Rethrows other errors. */
export async function succeeds(call: Promise<unknown>, refusal: string): Promise<boolean> {
  try {
    await call;
    return true;
  } catch (error) {
    if (error instanceof SimulatedRefusalError && error.name === refusal) return false;
    throw error;
  }
}
