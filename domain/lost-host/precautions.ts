import { defined } from '../../api/defined.ts';
import type { DesiredCluster, DesiredControlPlane, ExtraArgs } from '../../api/desired-cluster.ts';
import { providerOf } from '../../api/provider-name.ts';
import { hasControlPlaneTaint } from '../rollout/template-parts.ts';
import { joinedControlPlanes, type Machine } from '../state/machine.ts';
import { isOlder, oldestVersion } from '../version/oldest-version.ts';

/** What lets a cluster serve again soon after it loses a host, with no help from Slipway. */
export type Precautions = {
  /** Seconds that a Deployment's Pod stays on an unreachable Node. Undefined: the manifest sets the API server's own default. */
  readonly tolerationSeconds?: number;
  /** True if all API servers know MutatingAdmissionPolicies. */
  readonly hasPolicies: boolean;
  /** True if the cluster's version and size allow a Pod of CoreDNS on each Node. */
  readonly dnsOnEachNode: boolean;
};

const tolerationFlag = 'default-unreachable-toleration-seconds';
const firstWithPolicies = 'v1.36.0';
const firstWithSameNode = 'v1.34.0';

/** Largest cluster with a Pod of CoreDNS on each Node. Each Pod watches all Services and EndpointSlices, so the cost grows quadratically. */
const mostMachinesWithOwnDns = 16;

/** Returns undefined for a cluster in Docker or in the simulator, whose Machines all lose their power together. */
export function choosePrecautions(cluster: {
  readonly desired: DesiredCluster;
  readonly machines: readonly Machine[];
}): Precautions | undefined {
  const { controlPlane, machineDeployments } = cluster.desired;
  if (providerOf(controlPlane.infrastructure) !== 'ssh') return undefined;
  const version = oldestVersion(joinedControlPlanes(cluster.machines)) ?? controlPlane.version;
  const size = machineDeployments.reduce((sum, { replicas }) => sum + replicas, controlPlane.replicas);
  return {
    ...defined({ tolerationSeconds: chooseToleration(controlPlane) }),
    hasPolicies: !isOlder(version, firstWithPolicies),
    dnsOnEachNode: !isOlder(version, firstWithSameNode) && size > 1 && size <= mostMachinesWithOwnDns,
  };
}

/**
 * Returns the longest toleration that lets a Pod serve again within 90 s. Kubernetes taints a silent Node after 50 to 55 s. If control
 * planes run Pods, the lost host may also have led the controller managers, and their new leader begins to count up to 20 s later.
 * The 50 s stay, because a kubelet needs 45 s to notice that its connection leads to a dead API server.
 */
function chooseToleration(controlPlane: DesiredControlPlane): number | undefined {
  if (tolerationFlag in controlPlane.clusterConfiguration.apiServer.extraArgs) return undefined;
  return hasControlPlaneTaint(controlPlane) ? 25 : 10;
}

/** Returns the API server's argument that stands in for the admission policy in older versions. It applies to Pods of every kind. */
export function tolerationArgs({ desired, version }: { readonly desired: DesiredCluster; readonly version: string }): ExtraArgs {
  const seconds = chooseToleration(desired.controlPlane);
  const isNeeded = providerOf(desired.controlPlane.infrastructure) === 'ssh' && isOlder(version, firstWithPolicies);
  return isNeeded && seconds !== undefined ? { [tolerationFlag]: String(seconds) } : {};
}
