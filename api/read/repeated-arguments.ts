/** Takes the arguments that repeat what kubeadm or Slipway sets out of a manifest, so that they change nothing, not even a hash. */
import { isHostNameVariable } from '../cloud-init.ts';
import { CLOUD_PROVIDER } from '../cloud-controller.ts';
import { DEFAULT_NETWORK } from '../defaults.ts';
import { CRI_SOCKETS } from '../schema/node-registration.ts';
import type { Component } from '../validation/arguments.ts';
import { dnsAddressOf } from '../validation/networks.ts';
import { notUsed } from '../validation/warning.ts';
import { argumentsAt, numberAt, problemAt, textAt, type ManifestDocument } from './manifest-document.ts';
import { listArgumentFields, parseBoolean } from './program-arguments.ts';
import { deriveDocument, trace } from './traced.ts';
import type { ReadDocuments } from './yaml-documents.ts';

type Values = Readonly<Record<string, string | undefined | ((value: string) => boolean)>>;

const PKI = '/etc/kubernetes/pki';

/** True for the ways to ask for the machine's own IPv4 address. */
const isOwnAddress = (value: string): boolean => /^(0\.0\.0\.0|\{\{\s*ds\.meta_data\.local_ipv4\s*\}\})$/.test(value);

/** Returns the values of the arguments that kubeadm or Slipway sets, if they are the same for all Machines of a Cluster. */
const valuesFor = (cluster: ManifestDocument | undefined): Readonly<Record<Component, Values>> => {
  const network = ['spec', 'clusterNetwork'];
  const services = textAt(cluster, [...network, 'services', 'cidrBlocks', 0]) ?? DEFAULT_NETWORK.serviceCIDR;
  return {
    kubelet: {
      'hostname-override': isHostNameVariable,
      'node-ip': isOwnAddress,
      kubeconfig: '/etc/kubernetes/kubelet.conf',
      'bootstrap-kubeconfig': '/etc/kubernetes/bootstrap-kubelet.conf',
      config: '/var/lib/kubelet/config.yaml',
      'container-runtime-endpoint': (value) => CRI_SOCKETS.includes(value),
      'register-with-taints': '',
      'cluster-dns': dnsAddressOf(services),
      'cluster-domain': textAt(cluster, [...network, 'serviceDomain']) || DEFAULT_NETWORK.serviceDomain,
      'client-ca-file': `${PKI}/ca.crt`,
    },
    'kube-apiserver': {
      'advertise-address': isOwnAddress,
      'secure-port': String(numberAt(cluster, [...network, 'apiServerPort']) ?? DEFAULT_NETWORK.apiServerPort),
      'service-cluster-ip-range': services,
      'etcd-servers': 'https://127.0.0.1:2379',
      'etcd-cafile': `${PKI}/etcd/ca.crt`,
      'etcd-certfile': `${PKI}/apiserver-etcd-client.crt`,
      'etcd-keyfile': `${PKI}/apiserver-etcd-client.key`,
      'client-ca-file': `${PKI}/ca.crt`,
      'tls-cert-file': `${PKI}/apiserver.crt`,
      'tls-private-key-file': `${PKI}/apiserver.key`,
      'service-account-key-file': `${PKI}/sa.pub`,
      'service-account-signing-key-file': `${PKI}/sa.key`,
    },
    'kube-controller-manager': {
      'cluster-cidr': textAt(cluster, [...network, 'pods', 'cidrBlocks', 0]) ?? DEFAULT_NETWORK.podCIDR,
      'service-cluster-ip-range': services,
      'cluster-name': textAt(cluster, ['metadata', 'name']),
      'allocate-node-cidrs': (value) => parseBoolean(value) === true,
      'cluster-signing-cert-file': `${PKI}/ca.crt`,
      'cluster-signing-key-file': `${PKI}/ca.key`,
      'root-ca-file': `${PKI}/ca.crt`,
      'service-account-private-key-file': `${PKI}/sa.key`,
      kubeconfig: '/etc/kubernetes/controller-manager.conf',
    },
    'kube-scheduler': { kubeconfig: '/etc/kubernetes/scheduler.conf' },
    etcd: {
      name: isHostNameVariable,
      'data-dir': '/var/lib/etcd',
      'cert-file': `${PKI}/etcd/server.crt`,
      'key-file': `${PKI}/etcd/server.key`,
      'trusted-ca-file': `${PKI}/etcd/ca.crt`,
      'client-cert-auth': (value) => parseBoolean(value) === true,
      'peer-cert-file': `${PKI}/etcd/peer.crt`,
      'peer-key-file': `${PKI}/etcd/peer.key`,
      'peer-trusted-ca-file': `${PKI}/etcd/ca.crt`,
      'peer-client-cert-auth': (value) => parseBoolean(value) === true,
    },
  };
};

const NO_CLOUD_FLAG = notUsed('kube-apiserver no longer has this flag, and needs none for an external cloud provider');

/** Also takes out the API server's `cloud-provider: external`, with a warning. Most templates from before Kubernetes v1.33 have it. */
export const withoutRepeatedArguments = ({ documents, problems, warnings }: ReadDocuments): ReadDocuments => {
  const values = valuesFor(documents.find(({ value }) => value['kind'] === 'Cluster'));
  const read = documents.map((document) => {
    const all = listArgumentFields(textAt(document, ['kind']) ?? '').flatMap(({ program, path }) =>
      argumentsAt(document, path).map((argument) => ({ program, ...argument })),
    );
    const repeated = all.filter(({ program, name, value }) => {
      // Beside another DNS server, CoreDNS's address is a further entry of the list.
      if (name === 'cluster-dns' && all.some((other) => other.name === name && other.value !== value)) return false;
      const right = Object.hasOwn(values[program], name) ? values[program][name] : undefined;
      return typeof right === 'function' ? right(value) : right === value;
    });
    const outdated = all.filter(
      ({ program, name, value }) => program === 'kube-apiserver' && name === CLOUD_PROVIDER && value === 'external',
    );
    const paths = [...repeated, ...outdated].map(({ path }) => path);
    return {
      document: paths.length === 0 ? document : deriveDocument(trace(document).without(paths)),
      warnings: outdated.map(({ path }) => problemAt(document, path, NO_CLOUD_FLAG)),
    };
  });
  return { documents: read.map(({ document }) => document), problems, warnings: [...warnings, ...read.flatMap((each) => each.warnings)] };
};
