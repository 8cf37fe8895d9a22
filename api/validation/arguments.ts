import { KUBELET_DROP_IN } from '../kubelet-settings.ts';
import { parseDuration } from './durations.ts';
import { checkNodeLabels } from './labels.ts';
import { parseNetwork } from './networks.ts';
import type { Check, Wrong } from './wrong.ts';
import { CONTROL } from './paths.ts';

/** Checks the name of an extra argument, which is a flag without its dashes. */
export const checkArgumentName: Check<string> = (name) => {
  if (/^[a-z][a-z0-9-]{0,99}$/.test(name)) return undefined;
  const bare = name.replace(/^-+/, '');
  return {
    message: "the argument's name is not valid",
    expected:
      bare !== name && /^[a-z][a-z0-9-]*$/.test(bare) ? `write "${bare}", without dashes before it` : 'write a flag\'s name such as "v"',
  };
};

const NETWORK = 'set spec.clusterNetwork of the Cluster';
const LEAVE_OUT = 'leave it out';

/** Flags that kubeadm or Slipway sets, by component, and what to do instead of setting them. */
const OWNED: Readonly<Record<Component, Readonly<Record<string, string>>>> = {
  kubelet: {
    'hostname-override': LEAVE_OUT,
    'node-ip': LEAVE_OUT,
    kubeconfig: LEAVE_OUT,
    'bootstrap-kubeconfig': LEAVE_OUT,
    config: KUBELET_DROP_IN,
    'container-runtime-endpoint': LEAVE_OUT,
    'register-with-taints': 'use nodeRegistration.taints',
    'cluster-domain': NETWORK,
    'client-ca-file': LEAVE_OUT,
  },
  'kube-apiserver': {
    'advertise-address': LEAVE_OUT,
    'secure-port': NETWORK,
    'service-cluster-ip-range': NETWORK,
    'etcd-servers': LEAVE_OUT,
    'etcd-cafile': LEAVE_OUT,
    'etcd-certfile': LEAVE_OUT,
    'etcd-keyfile': LEAVE_OUT,
    'client-ca-file': LEAVE_OUT,
    'tls-cert-file': LEAVE_OUT,
    'tls-private-key-file': LEAVE_OUT,
    'service-account-key-file': LEAVE_OUT,
    'service-account-signing-key-file': LEAVE_OUT,
  },
  'kube-controller-manager': {
    'cluster-cidr': NETWORK,
    'service-cluster-ip-range': NETWORK,
    'cluster-name': LEAVE_OUT,
    'allocate-node-cidrs': LEAVE_OUT,
    'cluster-signing-cert-file': LEAVE_OUT,
    'cluster-signing-key-file': LEAVE_OUT,
    'root-ca-file': LEAVE_OUT,
    'service-account-private-key-file': LEAVE_OUT,
    kubeconfig: LEAVE_OUT,
  },
  'kube-scheduler': { kubeconfig: LEAVE_OUT },
  etcd: Object.fromEntries(
    [
      'name',
      'data-dir',
      'initial-cluster',
      'initial-cluster-state',
      'initial-advertise-peer-urls',
      'advertise-client-urls',
      'listen-client-urls',
      'listen-peer-urls',
      'cert-file',
      'key-file',
      'trusted-ca-file',
      'client-cert-auth',
      'peer-cert-file',
      'peer-key-file',
      'peer-trusted-ca-file',
      'peer-client-cert-auth',
    ].map((name) => [name, LEAVE_OUT]),
  ),
};

/** Flags that nobody else sets but that cannot work, by component, with the reason. */
const UNUSABLE: Readonly<Partial<Record<Component, Readonly<Record<string, string>>>>> = {
  kubelet: {
    'pod-infra-container-image': "containerd's configuration names the image for the sandboxes of Pods",
  },
  'kube-apiserver': { 'anonymous-auth': "the load balancer and kubeadm's probes ask /readyz without credentials" },
  'kube-controller-manager': { 'node-cidr-mask-size-ipv6': 'the controller manager refuses it in a cluster without IPv6' },
  etcd: { 'force-new-cluster': 'each member would start a cluster of its own whenever it starts' },
};

export type Component = 'kubelet' | 'kube-apiserver' | 'kube-controller-manager' | 'kube-scheduler' | 'etcd';

const CERTIFICATES = [
  '/etc/kubernetes/pki',
  '/etc/ssl/certs',
  '/etc/pki/ca-trust',
  '/etc/pki/tls/certs',
  '/etc/ca-certificates',
  '/usr/share/ca-certificates',
  '/usr/local/share/ca-certificates',
];

/** Folders and files that kubeadm mounts into each static Pod, under the same path. */
export const KUBEADM_MOUNTS = {
  'kube-apiserver': CERTIFICATES,
  'kube-controller-manager': [...CERTIFICATES, '/etc/kubernetes/controller-manager.conf'],
  'kube-scheduler': ['/etc/kubernetes/scheduler.conf'],
  etcd: ['/etc/kubernetes/pki/etcd', '/var/lib/etcd'],
};

/** Checks the value of a component's argument. Refuses arguments that kubeadm or Slipway sets, or that cannot work. */
export const checkArgument =
  (component: Component) =>
  (name: string): Check<string> =>
  (value): Wrong | undefined => {
    const instead = Object.hasOwn(OWNED[component], name) ? OWNED[component][name] : undefined;
    if (instead !== undefined) {
      return {
        reason: 'Forbidden',
        message: `kubeadm and Slipway set this argument of ${component}, and not always to this value`,
        expected: instead,
      };
    }
    const unusable = UNUSABLE[component] ?? {};
    const why = Object.hasOwn(unusable, name) ? unusable[name] : undefined;
    const isDefault = name === 'anonymous-auth' && value === 'true';
    if (why !== undefined && !isDefault) return { reason: 'Forbidden', message: why, expected: LEAVE_OUT };
    if (CONTROL.test(value) || value.length > 4096) {
      return { message: 'must be one line of at most 4096 characters', expected: 'write the value on one line' };
    }
    return undefined;
  };

/** Refuses a space outside of single quotes. kubeadm writes the kubelet's arguments into one variable, which systemd splits. */
const checkOneWord: Check<string> = (value) =>
  value.replaceAll(/'[^']*'/g, '').includes(' ')
    ? { message: 'the kubelet would not start, because systemd splits its arguments at spaces', expected: 'write the value without spaces' }
    : undefined;

/** The kubelet skips an entry that is no IP address, and Pods would then not find Services. */
const checkDnsServers: Check<string> = (value) =>
  value.split(',').every((address) => parseNetwork(`${address}/32`) !== undefined)
    ? undefined
    : {
        message: 'is not a list of IPv4 addresses',
        expected: 'write one such as "169.254.20.10", or several with only commas between them',
      };

export const checkKubeletArgument =
  (name: string): Check<string> =>
  (value) => {
    // The manifest's provider-id is not used, and usually a template of cloud-init with spaces.
    if (name === 'provider-id') return undefined;
    if (name === 'cluster-dns') return checkDnsServers(value);
    return checkArgument('kubelet')(name)(value) ?? (name === 'node-labels' ? checkNodeLabels(value) : checkOneWord(value));
  };

const NODE_MASK = /^(1[6-9]|2\d|30)$/;

/** Returns the prefix length of the Pod network that each Node gets. Default of kube-controller-manager for IPv4: 24. */
export const readNodeMask = (extraArgs: Readonly<Record<string, string>>): number => {
  const text = extraArgs['node-cidr-mask-size-ipv4'] ?? extraArgs['node-cidr-mask-size'] ?? '24';
  return NODE_MASK.test(text) ? Number(text) : 24;
};

export const checkControllerManagerArgument =
  (name: string): Check<string> =>
  (value) => {
    const wrong = checkArgument('kube-controller-manager')(name)(value);
    if (wrong !== undefined) return wrong;
    if (name.startsWith('node-cidr-mask-size') && !NODE_MASK.test(value)) {
      return {
        message: 'is not a prefix length for the pods of one Node',
        expected: 'use a number from "16" to "30", such as "24"',
      };
    }
    const isTime = name.endsWith('-period') || name.endsWith('-timeout');
    return isTime && /^[\d.]/.test(value) && parseDuration(value) === undefined
      ? { message: 'is not a duration', expected: 'write a duration such as "40s"' }
      : undefined;
  };
