import { FinalError } from '../runtime/final-error.ts';

/** A provisioner could not be run, failed, or gave no valid answer. The message contains no secrets. */
export class ProvisionerError extends Error {
  override readonly name = 'ProvisionerError';
}

/** A provisioner lists none of the machines that it has made. */
export class BlindPoolError extends ProvisionerError {}

/** A change of a pool would make Slipway lose track of machines. */
export class PoolRefusedError extends FinalError {
  override readonly name = 'PoolRefusedError';
}

/** A provisioner is still creating hosts for the Machines. The cluster workflow waits and tries again. */
export class HostsOrderedError extends FinalError {
  override readonly name = 'HostsOrderedError';
}

/** The provisioner refuses or keeps failing. Slipway retries by itself, also while the operation is Blocked. */
export class NotProvisionedError extends FinalError {
  override readonly name = 'NotProvisionedError';
}

export class PoolInUseError extends FinalError {
  override readonly name = 'PoolInUseError';

  constructor(pool: string, clusters: readonly string[]) {
    super(`pool ${pool} still has machines or networks of ${clusters.join(', ')}. Nothing was changed. Delete these clusters first.`);
  }
}
