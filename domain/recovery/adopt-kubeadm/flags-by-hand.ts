import { isMap } from '../../../api/read/manifest-document.ts';
import { storageArguments } from '../../kubeadm/storage-arguments.ts';
import { partOf } from './endpoint.ts';
import { examined, type Flags, type KubeadmCluster, type KubeadmHost } from './facts.ts';

/** Flags that kubeadm itself sets for each component, in all versions that can be adopted. */
const ofKubeadm: Readonly<Record<string, string>> = {
  'kube-apiserver': `advertise-address allow-privileged authorization-mode client-ca-file enable-admission-plugins enable-bootstrap-token-auth
    etcd-cafile etcd-certfile etcd-keyfile etcd-servers kubelet-client-certificate kubelet-client-key kubelet-preferred-address-types
    proxy-client-cert-file proxy-client-key-file requestheader-allowed-names requestheader-client-ca-file requestheader-extra-headers-prefix
    requestheader-group-headers requestheader-username-headers secure-port service-account-issuer service-account-key-file
    service-account-signing-key-file service-cluster-ip-range tls-cert-file tls-private-key-file`,
  'kube-controller-manager': `allocate-node-cidrs authentication-kubeconfig authorization-kubeconfig bind-address client-ca-file cluster-cidr cluster-name
    cluster-signing-cert-file cluster-signing-key-file controllers kubeconfig leader-elect requestheader-client-ca-file root-ca-file
    service-account-private-key-file service-cluster-ip-range use-service-account-credentials`,
  'kube-scheduler': 'authentication-kubeconfig authorization-kubeconfig bind-address kubeconfig leader-elect',
  etcd: `advertise-client-urls cert-file client-cert-auth data-dir experimental-initial-corrupt-check experimental-watch-progress-notify-interval
    feature-gates initial-advertise-peer-urls initial-cluster initial-cluster-state key-file listen-client-urls listen-metrics-urls listen-peer-urls
    name peer-cert-file peer-client-cert-auth peer-key-file peer-trusted-ca-file snapshot-count trusted-ca-file watch-progress-notify-interval`,
};

/** Returns the section of a ClusterConfiguration that has a component's arguments. */
const places: Readonly<Record<string, (configuration: KubeadmCluster['configuration']) => Readonly<Record<string, unknown>>>> = {
  'kube-apiserver': (configuration) => partOf(configuration, 'apiServer'),
  'kube-controller-manager': (configuration) => partOf(configuration, 'controllerManager'),
  'kube-scheduler': (configuration) => partOf(configuration, 'scheduler'),
  etcd: (configuration) => partOf(partOf(configuration, 'etcd'), 'local'),
};

/**
 * Returns flags that were written into static Pods by hand and that kubeadm does not know, for example "kube-apiserver
 * --oidc-issuer-url on rack-1".
 */
export function flagsByHand({ configuration }: Pick<KubeadmCluster, 'configuration'>, hosts: readonly KubeadmHost[]): readonly string[] {
  const found = examined(hosts).flatMap(({ name, controlPlane }) =>
    Object.entries(controlPlane?.flags ?? {}).flatMap(([component, own]) =>
      strangers(own, component, configuration).map((flag) => ({ flag: `${component} --${flag}`, name })),
    ),
  );
  return [...Map.groupBy(found, ({ flag }) => flag)].map(([flag, own]) => `${flag} on ${own.map(({ name }) => name).join(', ')}`);
}

function strangers(flags: Flags, component: string, configuration: KubeadmCluster['configuration']): readonly string[] {
  const own = readArguments(places[component]?.(configuration)['extraArgs']).map(([name]) => name);
  const known = [...(ofKubeadm[component] ?? '').split(/\s+/), ...own];
  return Object.keys(flags).filter((flag) => !known.includes(flag));
}

/**
 * Returns the API servers' flags for etcd and encryption that kubeadm's configuration lacks or has with another value. A new control plane
 * could not read what is stored.
 */
export function storageFlagsByHand({ configuration }: Pick<KubeadmCluster, 'configuration'>, hosts: readonly KubeadmHost[]) {
  const known = readArguments(partOf(configuration, 'apiServer')['extraArgs']);
  return examined(hosts).flatMap(({ name: host, controlPlane }) =>
    storageArguments.flatMap((flag) => {
      const value = controlPlane?.flags['kube-apiserver']?.[flag];
      return value === undefined || known.some(([name, own]) => name === flag && own === value)
        ? []
        : [{ host, flag: `--${flag}=${value}` }];
    }),
  );
}

/** Returns the names and values in kubeadm's `extraArgs`, which is a map up to v1beta3 and a list in later versions. */
export function readArguments(args: unknown): readonly (readonly [name: unknown, value: unknown])[] {
  if (Array.isArray(args)) return args.filter(isMap).map(({ name, value }) => [name, value]);
  return isMap(args) ? Object.entries(args) : [];
}
