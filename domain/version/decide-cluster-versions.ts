import type { DesiredCluster, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import { checkSkew } from '../../api/validation/versions.ts';
import { controlPlanesOf, workersOf, type Machine } from '../state/machine.ts';
import { decideVersionChange, type VersionChange } from './decide-version-change.ts';
import { knownFor, unknownReason, type KnownVersions } from './known-versions.ts';
import { isOlder, newestVersion, oldestVersion } from './oldest-version.ts';

type ClusterVersions = {
  readonly desired: DesiredCluster;
  /** Existing Machines. Empty for a new cluster. */
  readonly machines: readonly Pick<Machine, 'role' | 'owner' | 'version'>[];
  readonly known: KnownVersions;
};

/**
 * Decides whether a cluster may have the desired versions, before anything changes. Workers must not be newer than the
 * control plane, and at most three minor versions older. Returns all reasons against it at once.
 */
export function decideClusterVersions(request: ClusterVersions): VersionChange {
  const { desired } = request;
  const change = decideControlPlane(request);
  const against = [
    ...(change.action === 'refuse'
      ? change.reasons.map((reason) => `KubeadmControlPlane/${desired.controlPlane.name} spec.version: ${reason}`)
      : []),
    ...desired.machineDeployments.flatMap((deployment) =>
      workersReasons(request, deployment).map((reason) => `MachineDeployment/${deployment.name} spec.template.spec.version: ${reason}`),
    ),
  ];
  return against.length === 0 ? change : { action: 'refuse', hops: [], reasons: against };
}

/**
 * Decides the change of the control plane's version. An upgrade starts from the oldest Machine, a downgrade from the
 * newest.
 */
function decideControlPlane({ desired, machines, ...request }: ClusterVersions): VersionChange {
  const { version: wanted, infrastructure } = desired.controlPlane;
  const known = knownFor(infrastructure, request.known);
  const versions = controlPlanesOf(machines);
  const [oldest, newest] = [oldestVersion(versions) ?? wanted, newestVersion(versions) ?? wanted];
  const unknown = unknownReason(wanted, known);
  // Refuses an unknown Kubernetes version only if a Machine would have to get it. A cluster may keep a version that can no longer be built.
  if (unknown !== undefined && (versions.length === 0 || oldest !== wanted || newest !== wanted)) {
    return { action: 'refuse', hops: [], reasons: [unknown] };
  }
  const change = decideVersionChange({ current: isOlder(wanted, newest) ? newest : oldest, wanted, known });
  if (change.action !== 'chain' || infrastructure.customImage === undefined) return change;
  const reason = `${oldest} → ${wanted} is more than one minor version, but customImage ${infrastructure.customImage} has only one version: apply each minor version with its own image`;
  return { action: 'refuse', hops: [], reasons: [reason] };
}

function workersReasons({ desired, machines, known }: ClusterVersions, deployment: DesiredMachineDeployment): readonly string[] {
  const { name, version: wanted, infrastructure } = deployment;
  const skew = checkSkew({ controlPlane: desired.controlPlane.version, workers: wanted });
  const own = workersOf(machines, name);
  const newest = newestVersion(own);
  const isKept = own.length > 0 && own.every(({ version }) => version === wanted);
  const unknown = isKept ? undefined : unknownReason(wanted, knownFor(infrastructure, known));
  const isBack = newest !== undefined && isOlder(wanted, newest);
  return [
    ...(skew === undefined ? [] : [`${wanted} ${skew.message}; ${skew.expected}`]),
    ...(unknown === undefined ? [] : [unknown]),
    ...(isBack ? [`${wanted} is older than ${newest}: to downgrade workers, use slipway rollout undo machinedeployment/${name}`] : []),
  ];
}
