import type { DesiredCluster } from '../../api/desired-cluster.ts';

/** Returns the files and folders that the safeguard privateFiles makes readable only by root; undefined if the safeguard is off. */
export function privatePaths({ controlPlane: { safeguards, clusterConfiguration } }: DesiredCluster): readonly string[] | undefined {
  if (safeguards?.privateFiles !== true) return undefined;
  // The components of a rootless control plane run as other users, and must read the certificates.
  const certificates = clusterConfiguration.featureGates['RootlessControlPlane'] === true ? [] : ['/etc/kubernetes/pki'];
  return ['/etc/systemd/system/kubelet.service', '/etc/systemd/system/kubelet.service.d', '/var/lib/kubelet/config.yaml', ...certificates];
}

/** Returns commands that set the files at and below these paths to mode 0600. */
export function makePrivate(paths: readonly string[] = []): readonly string[] {
  return paths.map((path) => `[ ! -e ${path} ] || find ${path} -type f -exec chmod 0600 {} +`);
}
