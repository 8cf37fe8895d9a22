import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { Machine } from '../state/machine.ts';
import { findOwner } from '../state/owner.ts';

/** kubeadm's own limit for a component to come up (constants.ControlPlaneComponentHealthCheckTimeout). */
export const defaultWaitSeconds = 240;

/**
 * Returns the longest of kubeadm's timeouts that the manifest sets for a Machine, or undefined if none exceeds kubeadm's default. Those of
 * the control plane count for workers too, so that one setting suits a cluster of slow machines.
 */
export function longestWaitSeconds(desired: DesiredCluster, machine: Pick<Machine, 'role' | 'owner'>): number | undefined {
  const commands = [desired.controlPlane.init, desired.controlPlane.join, findOwner(desired, machine)?.join];
  const longest = Math.max(...commands.flatMap((command) => Object.values(command?.timeouts ?? {})));
  return longest > defaultWaitSeconds ? longest : undefined;
}

/**
 * Returns the limits of a script that runs kubeadm. It goes on while it prints, and may be silent for longer than kubeadm waits, so that
 * kubeadm reports its own error first. The timeout only ends a command of the manifest that prints for ever.
 */
export function kubeadmLimits(waitSeconds = defaultWaitSeconds) {
  return { silenceSeconds: 2 * waitSeconds, timeoutSeconds: 20 * waitSeconds };
}
