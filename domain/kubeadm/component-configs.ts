import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { providerOf } from '../../api/provider-name.ts';

/**
 * Settings for a kubelet that runs in a container. It gets no negative OOM score. Disk thresholds are off, because the container shares its
 * disk with the Docker host, so disk usage says nothing about this Node. SSH hosts get Kubernetes' defaults instead.
 */
const kubeletInContainer = {
  oomScoreAdj: 0,
  imageGCHighThresholdPercent: 100,
  evictionHard: { 'nodefs.available': '0%', 'nodefs.inodesFree': '0%', 'imagefs.available': '0%', 'imagefs.inodesFree': '0%' },
};

const isOnHosts = ({ controlPlane }: DesiredCluster): boolean => providerOf(controlPlane.infrastructure) === 'ssh';

/** Returns the cluster's KubeletConfiguration. It omits the cgroup driver, which each Machine sets by a flag to suit its cgroup version. */
export function kubeletConfiguration(desired: DesiredCluster) {
  return {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    clusterDomain: desired.network.serviceDomain,
    failSwapOn: false,
    // From v1.35 on, a kubelet on cgroup v1 starts only with this setting.
    failCgroupV1: false,
    ...(isOnHosts(desired) ? {} : kubeletInContainer),
    rotateCertificates: true,
  };
}

export function kubeProxyConfiguration(desired: DesiredCluster) {
  return {
    apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
    kind: 'KubeProxyConfiguration',
    mode: desired.network.kubeProxyMode ?? 'iptables',
    clusterCIDR: desired.network.podCIDR,
    ...(isOnHosts(desired) ? {} : { oomScoreAdj: 0 }),
    // Keeps kube-proxy from setting conntrack sysctls, which is not allowed in a container. Even a host can be a container.
    // Other hosts size the table themselves: `sizeConntrack`.
    conntrack: { maxPerCore: 0, min: null },
  };
}
