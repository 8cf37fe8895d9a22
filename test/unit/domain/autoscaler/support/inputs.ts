import type { AutoscalerInput, NodeFacts, NodeGroup, PodRow } from '../../../../../domain/autoscaler/input.ts';
import { NO_MEMORY } from '../../../../../domain/autoscaler/memory.ts';
import type { PodClass } from '../../../../../domain/autoscaler/pod-class.ts';
import { DEFAULT_SETTINGS } from '../../../../../domain/autoscaler/settings.ts';

export const now = Date.UTC(2026, 11, 20, 12);
export const minute = 60_000;
export const GiB = 2 ** 30;

/** Default capacity of a test Node: 4 cores and 16 GiB, all of it available to Pods. */
export const size = { cpu: 4000, memory: 16 * GiB, pods: 110 };

export function group(name: string, fields: Partial<NodeGroup> = {}): NodeGroup {
  return {
    namespace: 'default',
    name,
    minSize: 0,
    maxSize: 10,
    target: 0,
    labels: {},
    taints: [],
    options: {},
    capacity: size,
    manifest: { labels: {}, taints: [] },
    unregistered: [],
    ...fields,
  };
}

/** A Node that has been Ready for an hour. */
export function node(name: string, fields: Partial<NodeFacts> = {}): NodeFacts {
  const since = now - 60 * minute;
  return {
    name,
    group: 'md',
    labels: { 'kubernetes.io/hostname': name, ...fields.labels },
    taints: [],
    allocatable: size,
    capacity: size,
    createdAt: since,
    readySince: since,
    ...without(fields, 'labels'),
  };
}

export function unreadyNode(name: string, fields: Partial<NodeFacts> = {}): NodeFacts {
  return without(node(name, fields), 'readySince');
}

/** Describes Pods without an owner, which no controller would recreate after an eviction. */
export function orphan(fields: Partial<PodClass> = {}): PodClass {
  return without(app('web', fields), 'owner');
}

function without<Fields extends object, Key extends keyof Fields>(fields: Fields, key: Key): Omit<Fields, Key> {
  const { [key]: _left, ...others } = fields;
  return others;
}

/** Describes the Pods of the ReplicaSet `name`. Each requests 1 core and 1 GiB. */
export function app(name: string, fields: Partial<PodClass> = {}): PodClass {
  return {
    namespace: 'default',
    labels: { app: name },
    owner: { kind: 'ReplicaSet', name },
    requests: { cpu: 1000, memory: GiB },
    ...fields,
  };
}

/** Returns `count` identical Pods, created an hour ago. `on` is the index of their Node, or -1 for pending Pods. */
export function pods(
  podClass: number,
  on: number,
  count: number,
  fields: { readonly createdAt?: number; readonly deletionAt?: number } = {},
): readonly PodRow[] {
  const { createdAt = now - 60 * minute, deletionAt } = fields;
  return Array.from({ length: count }, (_, index): PodRow => {
    const name = `pod-${podClass}-${on}-${index}`;
    return deletionAt === undefined ? [name, podClass, on, createdAt] : [name, podClass, on, createdAt, deletionAt];
  });
}

export function input(
  fields: Omit<Partial<AutoscalerInput>, 'settings' | 'memory'> & {
    readonly settings?: Partial<AutoscalerInput['settings']>;
    readonly memory?: Partial<AutoscalerInput['memory']>;
  },
): AutoscalerInput {
  return {
    now,
    seed: 'seed',
    nodeGroups: [],
    nodes: [],
    classes: [],
    pods: [],
    budgets: [],
    daemonSets: [],
    claims: {},
    namespaces: {},
    ...fields,
    settings: { ...DEFAULT_SETTINGS, ...fields.settings },
    memory: { ...NO_MEMORY, ...fields.memory },
  };
}
