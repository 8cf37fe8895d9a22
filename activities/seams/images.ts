import type { MachineInfrastructure } from '../../api/desired-cluster.ts';
import type { ClusterScope } from './cluster-scope.ts';
import type { MachineReference } from './machines.ts';

/** Machine images, and container images inside Machines. Every call is idempotent. */
export interface Images {
  /** @throws VersionNotAvailableError if no Machine of this version can be created; its message says how to change that */
  check(request: {
    readonly version: string;
    readonly infrastructure: MachineInfrastructure;
    readonly needsDetector?: boolean;
    /** True if kube-proxy runs in nftables mode. */
    readonly needsNft?: boolean;
  }): Promise<void>;
  /**
   * Loads container images from the provider's host into the Machine's container runtime, which must be running.
   * @throws VersionNotAvailableError before it loads any image, if one is missing
   */
  load(request: ClusterScope & MachineReference & { readonly images: readonly string[] }, signal: AbortSignal): Promise<void>;
  /** Returns the full names of the images in the Machine's container runtime, which must be running. */
  list(request: ClusterScope & MachineReference, signal: AbortSignal): Promise<readonly string[]>;
  /**
   * Copies the images of `repositories` from one Machine's container runtime to another Machine that lacks them. Repositories match by
   * their last part, such as "kube-proxy"; a full name with a tag matches only that image. Returns the copied images' names; none if the
   * target is not running.
   */
  carry(
    request: ClusterScope & {
      readonly from: MachineReference;
      readonly to: MachineReference;
      readonly repositories: readonly string[];
      /** Kubernetes version of `from`. */
      readonly version: string;
    },
    signal: AbortSignal,
  ): Promise<readonly string[]>;
}
