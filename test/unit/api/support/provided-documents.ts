import { stringify } from 'yaml';
import { makeManifest, set, writeDocuments, type Fields, type Setting } from './small-manifest.ts';

export const SET_TYPE = 'addons.cluster.x-k8s.io/resource-set';

export const configMap = (name: string, data: Readonly<Record<string, string>>, rest: Fields = {}): Fields => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name },
  data,
  ...rest,
});

export const secret = (name: string, rest: Fields): Fields => ({ apiVersion: 'v1', kind: 'Secret', metadata: { name }, ...rest });

/** Returns a ClusterResourceSet that by default selects Clusters with the label `addons: all`. */
export const resourceSet = (name: string, resources: readonly Fields[], rest: Fields = {}): Fields => ({
  apiVersion: 'addons.cluster.x-k8s.io/v1beta1',
  kind: 'ClusterResourceSet',
  metadata: { name },
  spec: { clusterSelector: { matchLabels: { addons: 'all' } }, resources, ...rest },
});

const LABELLED = set('Cluster', 'metadata.labels', { addons: 'all' });

/** The small manifest with its Cluster labelled `addons: all`, followed by the given documents. */
export const writeWith = (documents: readonly Fields[], ...settings: readonly Setting[]): string =>
  writeDocuments([...makeManifest(LABELLED, ...settings), ...documents]);

export const NAMESPACE = 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: extra\n';

/** A DaemonSet that mounts the CNI configuration, as every network add-on does. */
export const NETWORK = stringify({
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'net', namespace: 'kube-system' },
  spec: {
    template: {
      spec: {
        volumes: [
          { name: 'run', hostPath: { path: '/run' } },
          { name: 'cni', hostPath: { path: '/etc/cni/net.d' } },
        ],
      },
    },
  },
});
