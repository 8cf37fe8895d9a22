import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { compareDnsTags, defaultCoreDns } from '../../api/validation/coredns.ts';

const field = 'spec.kubeadmConfigSpec.clusterConfiguration.dns.imageTag';

/**
 * Returns why CoreDNS cannot change to the wanted version, or undefined if it can. kubeadm converts CoreDNS's
 * configuration only for newer versions.
 */
export function checkCoreDns(current: DesiredCluster, wanted: DesiredCluster): string | undefined {
  const [from, to] = [current, wanted].map(
    ({ controlPlane }) => controlPlane.clusterConfiguration.dns?.imageTag ?? defaultCoreDns(controlPlane.version),
  );
  const isAsked = wanted.controlPlane.clusterConfiguration.dns?.imageTag !== current.controlPlane.clusterConfiguration.dns?.imageTag;
  if (!isAsked || from === undefined || to === undefined || (compareDnsTags(to, from) ?? 0) >= 0) return undefined;
  return `KubeadmControlPlane/${wanted.controlPlane.name}.${field}: kubeadm cannot downgrade CoreDNS from ${from} to ${to}; use ${from} or newer`;
}
