import { DEFAULT_NETWORK } from '../../../api/defaults.ts';
import { KUBELET_FLAGS } from '../../../api/kubelet-settings.ts';
import { isMap, valueIn } from '../../../api/read/manifest-document.ts';
import { dnsAddressOf } from '../../../api/validation/networks.ts';
import type { Flags, KubeadmCluster } from './facts.ts';

/** Kubelet settings that kubeadm or Slipway always writes, and that therefore do not count as user customizations. */
const usual = [
  'apiVersion',
  'kind',
  'authentication',
  'authorization',
  'cgroupDriver',
  'clusterDNS',
  'clusterDomain',
  'containerRuntimeEndpoint',
  'crashLoopBackOff',
  'healthzBindAddress',
  'healthzPort',
  'logging',
  'memorySwap',
  'resolvConf',
  'rotateCertificates',
  'staticPodPath',
  'failSwapOn',
  'failCgroupV1',
  'oomScoreAdj',
];

export type KubeletSettings = {
  readonly flags: Flags;
  /** Kubelet settings that a manifest cannot express as flags, for example "featureGates: {…}". */
  readonly others: readonly string[];
};

/** Returns the settings that the user has chosen for all kubelets of the cluster. */
export function ownKubeletSettings(kubelet: Readonly<Record<string, unknown>>): KubeletSettings {
  const chosen = Object.entries(kubelet).filter(([name, value]) => !usual.includes(name) && !saysNothing(value));
  const flags = chosen.flatMap(([name, value]) =>
    KUBELET_FLAGS[name] === undefined ? [] : [[KUBELET_FLAGS[name], toFlag(name, value)] as const],
  );
  const others = chosen.filter(([name]) => KUBELET_FLAGS[name] === undefined).map(([name, value]) => `${name}: ${JSON.stringify(value)}`);
  return { flags: Object.fromEntries(flags), others };
}

/** Returns the flag cluster-dns if Pods use another DNS server than kubeadm's, such as NodeLocal DNS. */
export function ownDnsFlag({ kubelet, configuration }: Pick<KubeadmCluster, 'kubelet' | 'configuration'>): Flags {
  const services = valueIn(configuration, ['networking', 'serviceSubnet']);
  const servers = Array.isArray(kubelet['clusterDNS']) ? kubelet['clusterDNS'].join(',') : '';
  const ofKubeadm = dnsAddressOf(typeof services === 'string' ? services : DEFAULT_NETWORK.serviceCIDR);
  return servers === '' || servers === ofKubeadm ? {} : { 'cluster-dns': servers };
}

/** Formats a setting as the value of a flag. Eviction thresholds are written with "<", amounts with "=". */
function toFlag(name: string, value: unknown): string {
  const sign = name === 'evictionHard' || name === 'evictionSoft' ? '<' : '=';
  return isMap(value)
    ? Object.entries(value)
        .map(([key, amount]) => `${key}${sign}${String(amount)}`)
        .join(',')
    : String(value);
}

const unset: readonly unknown[] = [undefined, null, '', 0, '0', '0s'];

/** True for the empty values that Go writes into a KubeletConfiguration for unset fields. */
function saysNothing(value: unknown): boolean {
  if (isMap(value)) return Object.values(value).every(saysNothing);
  return Array.isArray(value) ? value.length === 0 : unset.includes(value);
}
