import { readEmbeddedYaml } from './read/embedded-yaml.ts';
import { isMap, valueIn } from './read/manifest-document.ts';
import { TENANT_LABEL } from './tenant.ts';

/** A Kubernetes object, parsed from a text that a ClusterResourceSet delivers. */
export type DeliveredObject = Readonly<Record<string, unknown>> & {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: unknown; readonly labels?: unknown };
};

/**
 * Returns the Kubernetes objects in a text that a ClusterResourceSet delivers: YAML documents, a List or a JSON list. undefined
 * if the text cannot be parsed, or if an object lacks apiVersion, kind or name.
 */
export const readObjects = (text: string, mostValues?: number): readonly DeliveredObject[] | undefined => {
  const { values, error } = readEmbeddedYaml(text, mostValues);
  const objects = values.flatMap(itemsOf);
  return error === undefined && objects.every(isObject) ? objects : undefined;
};

const itemsOf = (value: unknown): readonly unknown[] => {
  const items = isMap(value) && value['kind'] === 'List' ? value['items'] : value;
  return Array.isArray(items) ? (items as readonly unknown[]) : [value];
};

const isObject = (value: unknown): value is DeliveredObject => {
  if (!isMap(value) || typeof value['apiVersion'] !== 'string' || typeof value['kind'] !== 'string') return false;
  const { metadata } = value;
  return isMap(metadata) && typeof metadata['name'] === 'string' && metadata['name'] !== '';
};

export const KEEP_LABEL = 'slipway.dev/keep';

/**
 * True if an object is labelled slipway.dev/keep=true. A ClusterResourceSet with the strategy Reconcile restores such an object when a user
 * deletes or changes it.
 */
export const isKept = ({ metadata: { labels } }: DeliveredObject): boolean => isMap(labels) && labels[KEEP_LABEL] === 'true';

/** True for a Namespace of a tenant. */
export const isOfTenant = ({ kind, metadata: { labels } }: DeliveredObject): boolean =>
  kind === 'Namespace' && isMap(labels) && TENANT_LABEL in labels;

/** Folder in which the container runtime looks for the configuration of the Pod network. */
const CNI_FOLDER = /^\/etc\/cni(\/|$)/;

/**
 * Returns whether an object installs a Pod network: a DaemonSet that mounts the Node's CNI configuration folder, or the Installation object
 * of Calico's operator.
 */
export const bringsNetwork = (object: Readonly<Record<string, unknown>>): boolean => {
  if (object['kind'] === 'Installation') return String(object['apiVersion']).startsWith('operator.tigera.io/');
  if (object['kind'] !== 'DaemonSet') return false;
  const volumes = valueIn(object, ['spec', 'template', 'spec', 'volumes']);
  return Array.isArray(volumes) && volumes.some(reachesNetworkConfiguration);
};

const reachesNetworkConfiguration = (volume: unknown): boolean => {
  const path = valueIn(volume, ['hostPath', 'path']);
  return typeof path === 'string' && CNI_FOLDER.test(path);
};
