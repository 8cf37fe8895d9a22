import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { LIMITS } from '../../api/limits.ts';
import { FAILS_WITH_MACHINE, isReachedAtMachine, ADD_ENDPOINT } from '../../api/own-endpoint.ts';
import { readNodeMask } from '../../api/validation/arguments.ts';
import { checkPodNetworkSize, parseNetwork } from '../../api/validation/networks.ts';
import { countMachineAddresses } from '../network/allocation.ts';
import { resolveAmounts } from '../state/resolve-amount.ts';
import type { ClusterState } from '../state/cluster-state.ts';

/**
 * Checks the limits on the number of Machines for replicas that no manifest has validated, as with `slipway scale`.
 * @returns a message about the violated limit; undefined if the cluster stays within its limits or does not grow
 */
export function checkGrowth({ desired: before, allocation }: ClusterState, after: DesiredCluster): string | undefined {
  const { replicas } = after.controlPlane;
  if (replicas > 1 && isReachedAtMachine(after)) {
    return `with ${replicas} control planes ${FAILS_WITH_MACHINE}. ${ADD_ENDPOINT}`;
  }
  const machines = countMachines(after);
  const grows = machines > countMachines(before);
  if (grows && machines > LIMITS.machines) return `the cluster would have ${machines} Machines; at most ${LIMITS.machines} are allowed`;
  const crowded = allocation?.subnet === undefined ? undefined : checkAddresses(allocation.subnet, before, after);
  if (crowded !== undefined || !grows) return crowded;
  const network = parseNetwork(after.network.podCIDR);
  const wrong = network === undefined ? undefined : checkPodNetworkSize(network, nodeMaskOf(after), machines);
  return wrong === undefined
    ? undefined
    : `the Pod network is too small: ${wrong.message}. It cannot be changed: create a new cluster with a larger spec.clusterNetwork.pods`;
}

/**
 * Checks that the cluster's network has enough addresses. The network cannot be changed later, and clusters of older
 * releases have addresses for only 245 Machines.
 */
function checkAddresses(subnet: string, before: DesiredCluster, after: DesiredCluster): string | undefined {
  const [room, most] = [countMachineAddresses(subnet), mostMachines(after)];
  if (most <= room || most <= mostMachines(before)) return undefined;
  return (
    `the cluster would have up to ${most} Machines at a time, including those that maxSurge adds during a rollout; ` +
    `its machine network ${subnet} has addresses for ${room}. The network cannot be changed: use fewer replicas or a lower maxSurge, or create a new cluster, which gets a larger network`
  );
}

/**
 * Returns the peak number of Machines during a rollout: all replicas, one extra control plane, and each MachineDeployment's maxSurge
 * (capped at its replicas).
 */
function mostMachines({ controlPlane, machineDeployments }: DesiredCluster): number {
  return machineDeployments.reduce(
    (sum, { replicas, rollout = {} }) => sum + replicas + Math.min(replicas, resolveAmounts(replicas, rollout).maxSurge),
    controlPlane.replicas + 1,
  );
}

function countMachines({ controlPlane, machineDeployments }: DesiredCluster): number {
  return machineDeployments.reduce((sum, { replicas }) => sum + replicas, controlPlane.replicas);
}

/** Returns the prefix length of each Node's Pod network from the controller manager's flags. The last value of a repeated flag counts. */
function nodeMaskOf({ controlPlane }: DesiredCluster): number {
  const { extraArgs } = controlPlane.clusterConfiguration.controllerManager;
  return readNodeMask(
    Object.fromEntries(Object.entries(extraArgs).map(([name, value]) => [name, typeof value === 'string' ? value : (value.at(-1) ?? '')])),
  );
}
