import { LineCounter } from 'yaml';
import { isMap, valueIn } from './read/manifest-document.ts';
import { composeDocuments, type StreamLimits } from './read/yaml-stream.ts';
import { toValues } from './read/yaml-values.ts';

/** A Kubernetes object, parsed from a text that a ClusterResourceSet delivers. */
export type DeliveredObject = Readonly<Record<string, unknown>> & {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: unknown; readonly labels?: unknown };
};

/** Parsing limits for the YAML in a ClusterResourceSet. They are high, because CustomResourceDefinitions are large and deeply nested. */
const LIMITS: StreamLimits = { depth: 500, values: 100_000, schema: 'kubectl' };

/**
 * Returns the Kubernetes objects in a text that a ClusterResourceSet delivers: YAML documents, a List or a JSON list. undefined
 * if the text cannot be parsed, or if an object lacks apiVersion, kind or name.
 */
export const readObjects = (text: string): readonly DeliveredObject[] | undefined => {
  const values = readValues(text);
  const objects = values?.flatMap(itemsOf);
  return objects?.every(isObject) === true ? objects : undefined;
};

const itemsOf = (value: unknown): readonly unknown[] => {
  const items = isMap(value) && value['kind'] === 'List' ? value['items'] : value;
  return Array.isArray(items) ? (items as readonly unknown[]) : [value];
};

const readValues = (text: string): readonly unknown[] | undefined => {
  const composed = composeDocuments(text, new LineCounter(), LIMITS);
  if ('stopped' in composed || composed.documents.some(({ errors }) => errors.length > 0)) return undefined;
  const problems: number[] = [];
  const options = {
    toPosition: () => ({ line: 1, column: 1 }),
    find: (offset: number) => void problems.push(offset),
    warn: () => undefined,
    // The budget is twice the limit on YAML values, because expanding aliases adds values.
    budget: { nodes: 2 * LIMITS.values, depth: LIMITS.depth },
  };
  const values = composed.documents.map((parsed) => toValues({ parsed, ...options }).value);
  return problems.length > 0 ? undefined : values.filter((value) => value !== null);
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
