import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { findOwner } from '../state/owner.ts';
import type { Machine } from '../state/machine.ts';
import { privatePaths } from './private-files.ts';
import { longestWaitSeconds } from './time-limits.ts';

/** Options for running kubeadm on a Machine that are not in its configuration file. */
export type KubeadmOptions = {
  readonly apiServerPort: number;
  /**
   * Phases that the manifest skips. They must be repeated in --skip-phases, because the flag replaces the list in the
   * configuration file.
   */
  readonly skipPhases: readonly string[];
  /** Folder of the kubelet's certificates, if the manifest sets one. */
  readonly kubeletCertificates?: string;
  /** Log level of kubeadm, its flag -v. */
  readonly verbosity?: number;
  /** Files and folders that only root may read once kubeadm has written them. */
  readonly privatePaths?: readonly string[];
  /** Seconds to wait for a component, if the manifest allows more than kubeadm's default. */
  readonly waitSeconds?: number;
};

export function kubeadmOptions(
  desired: DesiredCluster,
  machine: Pick<Machine, 'role' | 'owner'>,
  command: 'init' | 'join',
): KubeadmOptions {
  const owner = findOwner(desired, machine);
  const settings = command === 'init' ? desired.controlPlane.init : owner?.join;
  const verbosity = owner?.bootstrap.verbosity;
  const kubeletCertificates =
    command === 'init' ? [desired.controlPlane.initNodeRegistration.kubeletExtraArgs['cert-dir'] ?? []].flat().at(-1) : undefined;
  return {
    apiServerPort: desired.network.apiServerPort,
    skipPhases: settings?.skipPhases ?? [],
    ...defined({ verbosity, kubeletCertificates, privatePaths: privatePaths(desired), waitSeconds: longestWaitSeconds(desired, machine) }),
  };
}
