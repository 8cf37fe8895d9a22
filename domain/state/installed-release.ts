import type { HelmRelease } from '../../api/helm-release.ts';
import type { WorkloadReference } from '../addons/workloads.ts';

/** A Helm release that Slipway has installed or begun to install. It has all that an uninstall needs after it has left the manifest. */
export type InstalledRelease = Pick<HelmRelease, 'releaseName' | 'namespace' | 'options' | 'reconcileStrategy'> & {
  /** The `releaseHash` that the cluster has. Undefined while an install is unfinished, and after a recovery. */
  readonly hash?: string;
  /** The release's workloads at its last complete install. Undefined: no install has been completed. */
  readonly workloads?: readonly WorkloadReference[];
};
