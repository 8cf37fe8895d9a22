import { parseVersion } from '../../api/validation/versions.ts';
import type { SimulatedCluster, SimulatedMachine } from './state.ts';

/** Returns the minor number of a Kubernetes version, or 0 if the text is not a version, as with the name of a customImage. */
function minorOf(kubernetes: string): number {
  return parseVersion(kubernetes)?.minor ?? 0;
}

/**
 * Returns kubeadm's error if the cluster's configuration is more than one minor version older than kubeadm, else undefined
 * (docs/reference/upgrade-facts.md).
 */
export function refusedConfiguration(kubeadm: string, configuration: string): string | undefined {
  const oldest = minorOf(kubeadm) - 1;
  if (minorOf(configuration) >= oldest) return undefined;
  return `this version of kubeadm only supports deploying clusters with the control plane version >= 1.${oldest}.0. Current version: ${configuration}`;
}

/**
 * Returns kubeadm's error if the Machine cannot join because of its version or the cluster's configuration, else
 * undefined.
 */
export function configurationProblem(
  { uploadedVersion, workloads }: SimulatedCluster,
  { role, version }: SimulatedMachine,
): string | undefined {
  if (workloads.kubeadmConfig === false) {
    return 'unable to fetch the kubeadm-config ConfigMap: failed to get config map: configmaps "kubeadm-config" not found';
  }
  if (uploadedVersion === undefined) return undefined;
  const refused = refusedConfiguration(version, uploadedVersion);
  if (refused !== undefined) return `unable to fetch the kubeadm-config ConfigMap: ${refused}`;
  // A joining control plane needs the images of the version in the cluster's kubeadm configuration. The simulated pull fails unless that is
  // the Machine's own version, because the simulator has no registry.
  if (role === 'worker' || version === uploadedVersion) return undefined;
  return `[ERROR ImagePull]: failed to pull image registry.k8s.io/kube-apiserver:${uploadedVersion}`;
}

/**
 * Returns control planes whose API server has a mirror Pod of another version. kubeadm does not upgrade the add-ons while there are any.
 */
export function notUpgraded(cluster: SimulatedCluster, version: string): readonly string[] {
  const others = cluster.nodes.filter((node) => 'node-role.kubernetes.io/control-plane' in node.labels && node.version !== version);
  return others.filter(({ apiServerPodDeleted }) => apiServerPodDeleted !== true).map(({ name }) => name);
}
