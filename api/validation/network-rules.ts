import { DEFAULT_NETWORK } from '../defaults.ts';
import { LIMITS } from '../limits.ts';
import { argumentsAt, numberAt, problemsAt, textAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { findResource, ofKind, type Resource } from '../read/read-resources.ts';
import { readNodeMask } from './arguments.ts';
import { countMachines } from './machine-rules.ts';
import { checkPodNetworkSize, checkServiceNetworkSize, formatNetwork, overlaps, parseNetwork, type Network } from './networks.ts';
import { listManagedAddresses } from './openstack-rules.ts';
import type { Wrong } from './wrong.ts';
import { CLUSTER_CONFIGURATION } from '../read/secret-sources.ts';

const PODS: Path = ['spec', 'clusterNetwork', 'pods', 'cidrBlocks', 0];
const SERVICES: Path = ['spec', 'clusterNetwork', 'services', 'cidrBlocks', 0];
const PORT: Path = ['spec', 'clusterNetwork', 'apiServerPort'];
const MANAGER_ARGUMENTS: Path = [...CLUSTER_CONFIGURATION, 'controllerManager', 'extraArgs'];

/** Ports that other processes on a control-plane machine use. */
const TAKEN_PORTS = new Map([
  [22, 'sshd'],
  [2379, 'etcd'],
  [2380, 'etcd'],
  [2381, 'etcd'],
  [10_248, 'the kubelet'],
  [10_249, 'kube-proxy'],
  [10_250, 'the kubelet'],
  [10_256, 'kube-proxy'],
  [10_257, 'kube-controller-manager'],
  [10_259, 'kube-scheduler'],
]);

/** Checks that the networks of a cluster have a suitable size and do not overlap each other or the machines. */
export const checkNetworkRules = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  ofKind(resources, 'Cluster').flatMap(({ document }) => {
    const at = (path: Path, wrong: Wrong | undefined) => problemsAt(document, path, wrong);
    const podText = textAt(document, PODS) ?? DEFAULT_NETWORK.podCIDR;
    const [pods, services] = [parseNetwork(podText), parseNetwork(textAt(document, SERVICES) ?? DEFAULT_NETWORK.serviceCIDR)];
    const managerArguments = argumentsAt(findResource(resources, 'KubeadmControlPlane')?.document, MANAGER_ARGUMENTS);
    // If the controller manager's node CIDR mask flag is given several times, the last value applies.
    const nodeMask = readNodeMask(Object.fromEntries(managerArguments.map(({ name, value }) => [name, value])));
    const counted = countMachines(resources);
    // If the cluster has too many Machines, another check reports that, so the Pod network is not also reported as too small.
    const machines = counted <= LIMITS.machines ? counted : 1;
    return [
      ...at(PODS, pods && checkPodNetworkSize(pods, nodeMask, machines)),
      ...at(SERVICES, services && checkServiceNetworkSize(services)),
      ...at(SERVICES, pods && services && overlaps(pods, services) ? describeOverlap(podText) : undefined),
      ...at(PODS, pods && findMachineIn(resources, { network: pods, whose: 'Pods', other: services })),
      ...at(SERVICES, services && findMachineIn(resources, { network: services, whose: 'Services', other: pods })),
      ...at(PORT, describePort(numberAt(document, PORT))),
    ];
  });

const describeOverlap = (pods: string): Wrong => ({
  message: `overlaps the pod network ${pods}: Services would not be reachable, and kubeadm does not check it`,
  expected: 'use networks that have no address in common',
});

/** Networks that an error offers in place of one that contains a machine. */
const SPARE_NETWORKS = {
  Pods: ['10.244.0.0/16', '172.28.0.0/16', '100.64.0.0/16'],
  Services: ['10.96.0.0/12', '172.29.0.0/16', '100.65.0.0/16'],
};

/**
 * Returns a problem if a host's address is inside the network of Pods or Services. That happens easily, because home
 * and office networks often use the ranges that templates use for Pods.
 */
const findMachineIn = (
  resources: readonly Resource[],
  { network, whose, other }: { readonly network: Network; readonly whose: 'Pods' | 'Services'; readonly other: Network | undefined },
): Wrong | undefined => {
  const endpoints = ofKind(resources, 'SSHCluster').flatMap(({ document }) =>
    [document, findResource(resources, 'Cluster')?.document].map((one) => textAt(one, ['spec', 'controlPlaneEndpoint', 'host']) ?? ''),
  );
  const hosts = ofKind(resources, 'SSHHostPool').flatMap(({ manifest }) => manifest?.spec.hosts?.map(({ address }) => address) ?? []);
  // Only an SSHCluster takes hosts from the file's pools.
  const machines = [...endpoints, ...(endpoints.length > 0 ? hosts : []), ...listManagedAddresses(resources)].map(
    (address) => `${address}/32`,
  );
  const inside = machines.find((machine) => overlapsText(machine, network));
  if (inside === undefined) return undefined;
  const taken = [...machines.map(parseNetwork), other].filter((one) => one !== undefined);
  const spare = SPARE_NETWORKS[whose].find((text) => !taken.some((one) => overlapsText(text, one)));
  return {
    message: `${inside.replace('/32', '')}, which machines use, is inside the network of ${whose} ${formatNetwork(network)}, so the machines would be unreachable`,
    expected: `use a network that no machine is in${spare === undefined ? '' : `, such as "${spare}"`}`,
  };
};

const overlapsText = (text: string, network: Network): boolean => {
  const parsed = parseNetwork(text);
  return parsed !== undefined && overlaps(parsed, network);
};

const describePort = (port: number | undefined): Wrong | undefined => {
  const owner = port === undefined ? undefined : TAKEN_PORTS.get(port);
  return owner === undefined
    ? undefined
    : { message: `${owner} listens on this port of each machine`, expected: 'use another port, such as 6443' };
};
