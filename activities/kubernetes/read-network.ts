import { isIP } from 'node:net';
import type { V1Node, V1Pod } from '@kubernetes/client-node';
import ipaddr from 'ipaddr.js';
import { UnknownKindError } from './object-api.ts';
import { list, type Reading } from './read-data.ts';

/** Annotations in which network add-ons name the addresses from which a Node talks, some with the length of their prefix. */
const ofNode = /^(flannel\.alpha\.coreos\.com\/public-ip(v6)?(-overwrite)?|projectcalico\.org\/IPv[46]Address)$/;
const ofTunnel = /^projectcalico\.org\/IPv[46]\w+(Tunnel|Interface)Addr$/;

/** Addresses end up in scripts, and a kubelet may write any text into its Node. */
const onlyAddresses = (texts: readonly (string | undefined)[]): readonly string[] =>
  texts.flatMap((text = '') => text.split('/', 1)).filter((text) => isIP(text) !== 0 && !text.includes('%'));

/** Lists all Nodes, also those that are no Machines, with each address that the API knows of them. */
export async function readNodeAddresses(reading: Reading) {
  const members = { apiVersion: 'v1', kind: 'Pod', namespace: 'kube-system', selector: { matchLabels: { component: 'etcd' } } };
  const peers = await list(reading, members, ({ spec }: V1Pod) => {
    const urls = spec?.containers[0]?.command?.find((word) => word.startsWith('--initial-advertise-peer-urls=')) ?? '';
    const hosts = [...urls.matchAll(/\/\/\[?([^\],]+)\]?:\d+/g)].map(([, host]) => host);
    return spec?.hostNetwork === true ? [{ node: spec.nodeName, addresses: onlyAddresses(hosts) }] : [];
  });
  return list(reading, { apiVersion: 'v1', kind: 'Node' }, ({ metadata, spec, status }: V1Node) => {
    const { name = '', annotations = {}, labels = {} } = metadata ?? {};
    const annotated = (key: RegExp) => onlyAddresses(Object.entries(annotations).map(([each, value]) => (key.test(each) ? value : '')));
    const reported = (status?.addresses ?? []).toSorted((a, b) => Number(b.type === 'InternalIP') - Number(a.type === 'InternalIP'));
    const etcd = peers.flatMap(({ node, addresses }) => (node === name ? addresses : []));
    const hasFlannel = 'flannel.alpha.coreos.com/backend-type' in annotations;
    return [
      {
        name,
        isControlPlane: 'node-role.kubernetes.io/control-plane' in labels,
        isReady: status?.conditions?.some((each) => each.type === 'Ready' && each.status === 'True') === true,
        addresses: [...onlyAddresses(reported.map(({ address }) => address)), ...annotated(ofNode), ...etcd],
        etcd,
        podNetworks: spec?.podCIDRs ?? [],
        // flannel gives its interface the first address of the Node's network.
        tunnels: [...annotated(ofTunnel), ...(hasFlannel ? onlyAddresses([spec?.podCIDR]) : [])],
      },
    ];
  });
}

export type NodeAddresses = Awaited<ReturnType<typeof readNodeAddresses>>[number];

const podNetworkKinds = [
  { apiVersion: 'crd.projectcalico.org/v1', kind: 'IPPool' },
  { apiVersion: 'cilium.io/v2', kind: 'CiliumNode' },
];
type PodNetworkObject = { readonly spec?: { readonly cidr?: string; readonly ipam?: { readonly podCIDRs?: readonly string[] } } };

/**
 * Returns the networks from which the add-on really gives Pods their addresses; none contains another. Leaves out a network that contains
 * a Node, such as a pool that only keeps Calico from masquerading, because it would admit the Node's neighbours.
 */
export async function readPodNetworks(reading: Reading, nodes: readonly NodeAddresses[]): Promise<readonly string[]> {
  const ofAddons = await Promise.all(
    podNetworkKinds.map((query) =>
      list(reading, query, ({ spec }: PodNetworkObject) => spec?.ipam?.podCIDRs ?? [spec?.cidr ?? '']).catch((error: unknown) => {
        if (error instanceof UnknownKindError) return [];
        throw error;
      }),
    ),
  );
  const texts = new Set([...ofAddons.flat(), ...nodes.flatMap(({ podNetworks }) => podNetworks)]);
  const own = nodes.flatMap(({ addresses }) => addresses.map((address) => ipaddr.parse(address)));
  const networks = [...texts]
    .filter((text) => onlyAddresses([text]).length > 0 && ipaddr.isValidCIDR(text))
    .map((text) => ipaddr.parseCIDR(text))
    .filter((network) => !own.some((address) => contains(network, address)))
    .toSorted(([, a], [, b]) => a - b);
  return networks
    .filter(([first], index) => !networks.slice(0, index).some((wider) => contains(wider, first)))
    .map((each) => each.join('/'));
}

type Address = ipaddr.IPv4 | ipaddr.IPv6;
const contains = ([first, bits]: readonly [Address, number], address: Address): boolean =>
  first.kind() === address.kind() && address.match(first, bits);

/** Returns the addresses of running Pods outside the host's network, by Node. */
export async function readPodAddresses(reading: Reading): Promise<ReadonlyMap<string | undefined, readonly string[]>> {
  const pods = await list(reading, { apiVersion: 'v1', kind: 'Pod' }, ({ metadata, spec, status }: V1Pod) =>
    spec?.hostNetwork === true || status?.phase !== 'Running' || metadata?.deletionTimestamp !== undefined
      ? []
      : [{ node: spec?.nodeName, address: status.podIP }],
  );
  return new Map([...Map.groupBy(pods, ({ node }) => node)].map(([node, own]) => [node, onlyAddresses(own.map(({ address }) => address))]));
}
