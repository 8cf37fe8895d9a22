import { defined } from '../../api/defined.ts';
import { EXTENDED_RESOURCES_ANNOTATION } from '../../api/extended-resources.ts';
import type { Taint } from '../../api/taint.ts';
import type { NodeMetadata } from './node-labels.ts';

/** Labels, annotations and taints that Slipway wants on a Node. */
export type WantedNode = NodeMetadata & {
  /** Taints that are kept on the Node. Undefined: taints are not compared. */
  readonly taints?: readonly Taint[];
};

/** A taint of a Node in Kubernetes' form, set by Slipway or by others. */
export type NodeTaint = { readonly key: string; readonly value?: string; readonly effect: string };

export type NodeState<T extends NodeTaint = NodeTaint> = NodeMetadata & { readonly taints: readonly T[] };

/** Changes to a Node. A label or annotation with the value null is removed. */
export type NodeUpdate<T extends NodeTaint = NodeTaint> = {
  readonly labels: Readonly<Record<string, string | null>>;
  readonly annotations: Readonly<Record<string, string | null>>;
  /** The Node's complete new list of taints. Undefined: its taints stay unchanged. */
  readonly taints?: readonly (T | Taint)[];
};

const tracked = {
  labels: 'cluster.x-k8s.io/labels-from-machine',
  annotations: 'cluster.x-k8s.io/annotations-from-machine',
  taints: 'cluster.x-k8s.io/taints-from-machine',
} as const;

/**
 * Returns the changes that give a Node its Machine's labels, annotations and taints by Cluster API's rules; undefined if there are none.
 * Removes only values that the Node's annotations list as set by Slipway, so that those of users and other programs stay.
 */
export function decideNodeUpdate<T extends NodeTaint>(node: NodeState<T>, wanted: WantedNode): NodeUpdate<T> | undefined {
  const labels = changeOf(node.labels, wanted.labels, broughtBefore(node, tracked.labels));
  const annotations = changeOf(node.annotations, wanted.annotations, [
    ...broughtBefore(node, tracked.annotations),
    EXTENDED_RESOURCES_ANNOTATION,
    ...(wanted.taints === undefined ? [] : [tracked.taints]),
  ]);
  const taints = wanted.taints === undefined ? undefined : changedTaints(node, wanted.taints);
  if (taints === undefined && Object.keys(labels).length === 0 && Object.keys(annotations).length === 0) return undefined;
  return { labels, annotations, ...defined({ taints }) };
}

function broughtBefore({ annotations }: NodeState, list: string): readonly string[] {
  return (annotations[list] ?? '').split(',').filter((name) => name !== '');
}

type Texts = Readonly<Record<string, string>>;

function changeOf(found: Texts, wanted: Texts, before: readonly string[]): Readonly<Record<string, string | null>> {
  const changed = Object.entries(wanted).filter(([name, value]) => found[name] !== value);
  const gone = before.filter((name) => !(name in wanted) && name in found);
  return { ...Object.fromEntries(changed), ...Object.fromEntries(gone.map((name) => [name, null])) };
}

function changedTaints<T extends NodeTaint>(node: NodeState<T>, wanted: readonly Taint[]): readonly (T | Taint)[] | undefined {
  const before = broughtBefore(node, tracked.taints);
  const isWanted = (taint: NodeTaint): boolean =>
    wanted.some((own) => nameOf(own) === nameOf(taint) && (own.value ?? '') === (taint.value ?? ''));
  // Replaces a taint that has the wanted key and effect but another value, because a Node has only one taint for each key and effect.
  const isOurs = (taint: NodeTaint): boolean => before.includes(nameOf(taint)) || wanted.some((own) => nameOf(own) === nameOf(taint));
  const kept = node.taints.filter((taint) => isWanted(taint) || !isOurs(taint));
  const missing = wanted.filter((own) => !kept.some((taint) => nameOf(taint) === nameOf(own)));
  return missing.length === 0 && kept.length === node.taints.length ? undefined : [...kept, ...missing];
}

/** Returns "key:effect", the form in which a Node's annotation lists the taints that Slipway has set. */
function nameOf({ key, effect }: NodeTaint): string {
  return `${key}:${effect}`;
}
