import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { ADD_ENDPOINT, isReachedAtMachine } from '../../../api/own-endpoint.ts';
import { valueIn } from '../../../api/read/manifest-document.ts';
import type { ManifestProblem } from '../../../api/read/manifest-problem.ts';
import { findEncryptionFile, storageArguments } from '../../kubeadm/storage-arguments.ts';
import { canonicalHash } from '../../rollout/canonical-hash.ts';
import { examined, type KubeadmCluster, type KubeadmHost } from './facts.ts';
import type { Obstacle } from './obstacles.ts';
import { containerOf, flagsOf, listAt } from './pod-fields.ts';
import type { Loss } from './settings.ts';
import type { NodeGroup } from './worker-groups.ts';

/** A feature of a cluster to adopt that Machines created by Slipway would lack, with advice for the user. */
export type Difference = Loss & {
  /** Set if the difference stops the adoption until the user accepts it by this ID. It changes with the message. */
  readonly id?: string;
};

type Described = {
  readonly owners: ReadonlyMap<string, NodeGroup>;
  readonly unsaid: readonly ManifestProblem[];
  /** Undefined: no manifest can describe the cluster. */
  readonly desired?: DesiredCluster;
};

export function findDifferences(cluster: KubeadmCluster, hosts: readonly KubeadmHost[], described: Described): readonly Difference[] {
  const losses = [...findLosses(cluster, hosts, described)].map((loss) => ({ id: canonicalHash(loss.message).slice(0, 6), ...loss }));
  return [...findNotes(cluster, described), ...losses];
}

function* findNotes({ nodes }: KubeadmCluster, { desired }: Described): Iterable<Difference> {
  if (desired !== undefined && isReachedAtMachine(desired)) {
    yield {
      message:
        "the cluster's endpoint is the address of its only control plane, which therefore cannot be replaced, upgraded or joined by others yet",
      next: `${ADD_ENDPOINT}.`,
    };
  }
  const runtimes = nodes.filter(({ runtime }) => !runtime.startsWith('containerd://'));
  if (runtimes.length > 0) {
    yield {
      message: `${runtimes.map(({ name, runtime }) => `${name} runs ${runtime}`).join(', ')}: new Machines have containerd`,
      next: 'No action is needed, unless Pods depend on the other container runtime.',
    };
  }
}

function* findLosses(cluster: KubeadmCluster, hosts: readonly KubeadmHost[], { owners, unsaid, desired }: Described): Iterable<Loss> {
  for (const { path, value, message, expected } of unsaid) {
    yield {
      message: `${path.replace(/^.*?kubeadmConfigSpec\./, '')}${value === undefined ? '' : ` (${value})`} cannot be expressed in a manifest: ${message}`,
      next: `The setting stays until its Machine is replaced. Instead: ${expected}`,
    };
  }
  for (const { losses } of owners.values()) yield* losses;
  yield* findProxyLosses(cluster);
  const isHeld = examined(hosts).some(({ controlPlane }) => controlPlane?.holdsEndpoint);
  if (isHeld && desired?.endpoint !== undefined && desired.endpoint.onControlPlanes === undefined && !servesEndpoint(cluster, desired)) {
    yield {
      message:
        "a control plane holds the endpoint's address, and nothing in the manifest would: the endpoint would end with these Machines",
      next: 'Run kube-vip as the same static Pod on each control plane, or move the endpoint (docs/endpoint.md) before you replace one.',
    };
  }
}

const namesIn = (root: unknown, ...path: string[]): string[] => listAt(root, ...path).map(({ name }) => String(name));
const keysIn = (root: unknown, ...path: string[]): string[] => Object.keys(valueIn(root, path) ?? {});
const beyond = (kind: string, found: Iterable<string>, ...usual: string[]) =>
  [...found].flatMap((name) => (usual.includes(name) ? [] : kind + name));

/** An upgrade keeps kube-proxy's ConfigMap, but kubeadm writes its DaemonSet anew. */
function* findProxyLosses({ proxy }: KubeadmCluster): Iterable<Loss> {
  if (proxy?.mode === 'ipvs') {
    yield {
      message: 'kube-proxy runs in mode ipvs, whose kernel modules Slipway neither checks nor loads on new Machines',
      next: 'Change the mode to nftables or iptables, or later load the modules with preKubeadmCommands. Upgrades keep ConfigMap kube-system/kube-proxy, with strictARP.',
    };
  }
  const pod = proxy?.pod;
  const own = [
    ...beyond('--', flagsOf(pod).keys(), 'config', 'hostname-override'),
    ...beyond('variable ', namesIn(containerOf(pod), 'env'), 'NODE_NAME'),
    ...beyond('resource ', keysIn(containerOf(pod), 'resources')),
    ...beyond('container ', [...namesIn(pod, 'spec', 'initContainers'), ...namesIn(pod, 'spec', 'containers')], 'kube-proxy'),
    ...beyond('volume ', namesIn(pod, 'spec', 'volumes'), 'kube-proxy', 'xtables-lock', 'lib-modules'),
    ...beyond('nodeSelector ', keysIn(pod, 'spec', 'nodeSelector'), 'kubernetes.io/os'),
    ...keysIn(pod, 'spec', 'affinity'),
  ];
  if (own.length > 0) {
    yield {
      message: `DaemonSet kube-proxy has ${own.join(', ')}, which an upgrade would remove`,
      next: 'Move settings into ConfigMap kube-system/kube-proxy. If the cluster is to run without kube-proxy, delete the DaemonSet.',
    };
  }
}

function servesEndpoint({ workloads }: KubeadmCluster, { controlPlane }: DesiredCluster): boolean {
  const pods = controlPlane.bootstrap.files.flatMap(({ content }) => ('plain' in content ? [content.plain] : []));
  return [...pods, ...workloads.flatMap(({ images }) => images)].some((text) => text.includes('kube-vip'));
}

/** Returns the API servers' flags for etcd and encryption that the manifest lacks. The user cannot accept these, because data would be lost. */
export function findStorageObstacles(hosts: readonly KubeadmHost[], { controlPlane }: DesiredCluster): readonly Obstacle[] {
  const { extraArgs } = controlPlane.clusterConfiguration.apiServer;
  const hasOwnKey = controlPlane.safeguards?.secretsEncryption === true;
  return examined(hosts).flatMap(({ name, controlPlane: seen }) =>
    storageArguments.flatMap((flag) => {
      const value = seen?.flags['kube-apiserver']?.[flag];
      const isKept = [extraArgs[flag]].flat().at(-1) === value;
      const hasKeys = hasOwnKey || (isKept && findEncryptionFile(controlPlane)?.parts.length !== 0);
      if (value === undefined || (flag === 'encryption-provider-config' ? hasKeys : isKept)) return [];
      return {
        message: `the API server on host ${name} runs with --${flag}=${value}, which the manifest cannot take over: a new control plane could not read what is stored`,
        next: 'Give all API servers the same value, and the same file if it names one.',
      };
    }),
  );
}
