import type { HostFacts, TakenPort } from './host-facts.ts';
import { fail, type HostFinding } from './host-finding.ts';

/** Processes that run on a Machine or on a host of a load balancer. The kernel stores only 15 characters of a name. */
const clusterProcesses = ['kubelet', 'kube-apiserver', 'kube-controller', 'kube-scheduler', 'etcd', 'haproxy'];

type Use = { readonly isClaimed: boolean };

/** Reports traces of another Kubernetes cluster, because a Machine created over them would belong to both clusters. */
export function judgeCluster(
  { cluster: { files, networks, server } }: HostFacts,
  { isClaimed, name }: Use & { readonly name: string },
): readonly HostFinding[] {
  if (isClaimed) return [];
  if (files.length === 0) return judgeNetworks(name, networks);
  const whose = server === undefined ? 'it has files of a Kubernetes cluster' : `it belongs to another cluster, ${server}`;
  const some = `${files.slice(0, 3).join(', ')}${files.length > 3 ? ` and ${files.length - 3} more` : ''}`;
  const next = 'Remove its Node from that cluster if it still has one, then on the host: sudo kubeadm reset';
  return [
    fail(
      'cluster',
      `${whose} (${some})`,
      server === undefined ? next : `To take that cluster over, as it is: slipway adopt kubeadm. Else: ${next}`,
    ),
  ];
}

/** Reports Pod networks that `kubeadm reset` has left. */
function judgeNetworks(name: string, networks: readonly string[]): readonly HostFinding[] {
  if (networks.length === 0) return [];
  return [
    fail(
      'cluster',
      `another cluster has left its Pod network configuration there (${networks.join(', ')})`,
      `Remove it with the cluster's other remains: slipway host check ${name} --clean`,
    ),
  ];
}

export function judgePorts({ ports, cluster }: HostFacts, { isClaimed }: Use): readonly HostFinding[] {
  // Ports used by Kubernetes' own processes are not reported if the host is in use, or if judgeCluster has reported that cluster.
  const isKnown = isClaimed || cluster.files.length > 0;
  const taken = ports.filter(({ process }) => !isKnown || (process !== undefined && !clusterProcesses.includes(process)));
  if (taken.length === 0) return [];
  const names = taken.map(describePort).join(', ');
  return [
    fail(
      'ports',
      taken.length === 1 ? `port ${names} is taken, and Kubernetes needs it` : `ports ${names} are taken, and Kubernetes needs them`,
      'Stop the program that listens there, or move it to other ports. To find it on the host: sudo ss -ltnp',
    ),
  ];
}

/** Describes a port in use, for example "6443 (nginx)". */
function describePort({ port, process }: TakenPort): string {
  return process === undefined ? String(port) : `${port} (${process})`;
}
