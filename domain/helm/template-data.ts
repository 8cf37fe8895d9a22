import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { listUnguardedWords } from '../../api/go-template.ts';
import { apiVersionOf } from '../../api/kinds.ts';
import { labelsOfCluster } from '../../api/machine-labels.ts';
import { isMap, valueIn } from '../../api/read/manifest-document.ts';
import type { HostAndPort } from '../network/reach.ts';

/** What a cluster gets only when it is created. */
export type Assigned = { readonly uid: string; readonly endpoint: HostAndPort };

/** Stands in during a plan, so that values have the same fingerprint before and after the create. The address is for documentation. */
export const trialAssigned: Assigned = { uid: 'a0000000-0000-4000-8000-000000000000', endpoint: { host: '192.0.2.1', port: 6443 } };

/** Returns what a valuesTemplate sees: the objects as they are `written` in the manifest, with the fields that Slipway fills in. */
export function valuesData(desired: DesiredCluster, { uid, endpoint: controlPlaneEndpoint }: Assigned, written?: unknown): unknown {
  const { name, namespace, network, controlPlane } = desired;
  const { podCIDR, serviceCIDR, serviceDomain, apiServerPort } = network;
  const clusterNetwork = { pods: { cidrBlocks: [podCIDR] }, services: { cidrBlocks: [serviceCIDR] }, serviceDomain, apiServerPort };
  return merge(written, {
    Cluster: {
      apiVersion: apiVersionOf('Cluster', 'v1beta2'),
      kind: 'Cluster',
      metadata: { name, namespace, uid, annotations: desired.metadata.annotations, labels: labelsOfCluster({ name, ...desired.metadata }) },
      spec: { clusterNetwork, controlPlaneEndpoint, controlPlaneRef: { kind: 'KubeadmControlPlane', name: controlPlane.name } },
    },
    ControlPlane: {
      apiVersion: apiVersionOf('KubeadmControlPlane', 'v1beta2'),
      kind: 'KubeadmControlPlane',
      metadata: { name: controlPlane.name, namespace, labels: {}, annotations: {}, ...controlPlane.metadata },
      spec: { version: controlPlane.version, replicas: controlPlane.replicas },
    },
    InfraCluster: { metadata: { namespace }, spec: { controlPlaneEndpoint } },
  });
}

function merge(under: unknown, over: unknown): unknown {
  if (!isMap(under) || !isMap(over)) return over;
  return { ...under, ...Object.fromEntries(Object.entries(over).map(([key, value]) => [key, merge(under[key], value)])) };
}

/** Names the fields that a template uses without a default, and that `data` lacks. Undefined: there are none. */
export function describeLacking(template: string, data: unknown): string | undefined {
  const lacking = listUnguardedWords(template).filter(
    (word) => /^\$?\.[A-Z]\w*\./.test(word) && valueIn(data, word.split('.').slice(1)) === undefined,
  );
  if (lacking.length === 0) return undefined;
  return `Slipway lacks ${lacking.join(', ')}: a template sees the manifest's fields, and no status. Set the field, or add "| default VALUE"`;
}

/** Writes data as an expression of a Go template. As helm's values, whole numbers would become floats, which `eq` cannot compare. */
export function toGoExpression(data: unknown): string {
  if (data === null || data === undefined) return 'nil';
  if (typeof data !== 'object') return JSON.stringify(data);
  const isList = Array.isArray(data);
  const parts: readonly unknown[] = isList ? Object.values(data) : Object.entries(data).flat();
  return `(${[isList ? 'list' : 'dict', ...parts.map(toGoExpression)].join(' ')})`;
}
