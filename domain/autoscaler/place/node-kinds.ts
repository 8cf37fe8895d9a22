import type { Taint } from '../../../api/taint.ts';
import type { VolumeClaim } from '../input.ts';
import type { Labels, NodeSelectorTerm, PodClass } from '../pod-class.ts';
import { ZONE_LABELS } from './predicates/volumes.ts';

/**
 * The properties of a Node, except free resources, that decide which Pods it can take. A Node that does not exist yet
 * has no name.
 */
export type NodeLike = { readonly name?: string; readonly labels: Labels; readonly taints: readonly Taint[] };

/** One or more identical Nodes. `kind` is an ID that all Nodes with the same taints and relevant labels share. */
export type NodeOfKind = { readonly like: NodeLike; readonly kind: number };

export const HOSTNAME = 'kubernetes.io/hostname';
/** Pseudo topology key that has the same value on all Nodes, for rules that span the whole cluster. */
export const CLUSTER = '';

/**
 * Groups Nodes into kinds. Nodes of one kind have the same taints, and the same values for all labels that any Pod
 * uses, so a check of one Node holds for all of its kind.
 */
export class NodeKinds {
  readonly #numbers = new Map<string, number>();
  readonly #labels: readonly string[];
  readonly #topologyKeys: readonly string[];

  constructor(classes: readonly PodClass[], claims: Readonly<Record<string, VolumeClaim>>, topologyKeys: readonly string[]) {
    const asked = new Set(classes.flatMap(keysAskedFor));
    for (const { nodeAffinity = [], zones } of Object.values(claims)) {
      for (const key of [...nodeAffinity.flatMap(keysOf), ...(zones === undefined ? [] : ZONE_LABELS)]) asked.add(key);
    }
    asked.delete(HOSTNAME);
    this.#labels = [...asked];
    this.#topologyKeys = topologyKeys;
  }

  numberOf(node: NodeLike): number {
    const values = this.#labels.map((key) => node.labels[key] ?? null);
    const topology = this.#topologyKeys.map((key) => node.labels[key] !== undefined);
    const key = JSON.stringify([values, topology, node.taints]);
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    const number = this.#numbers.size;
    this.#numbers.set(key, number);
    return number;
  }
}

/** Returns whether Pods of a class select Nodes by name or host name, directly or through their volumes. */
export function isPinned(podClass: PodClass, claims: Readonly<Record<string, VolumeClaim>>): boolean {
  if (keysAskedFor(podClass).includes(HOSTNAME) || podClass.nodeAffinity?.some(({ fields = [] }) => fields.length > 0) === true) {
    return true;
  }
  return (podClass.claims ?? []).some(
    (claim) => claims[`${podClass.namespace}/${claim}`]?.nodeAffinity?.flatMap(keysOf).includes(HOSTNAME) === true,
  );
}

function keysAskedFor({ nodeSelector = {}, nodeAffinity = [] }: PodClass): readonly string[] {
  return [...Object.keys(nodeSelector), ...nodeAffinity.flatMap(keysOf)];
}

function keysOf({ expressions = [] }: NodeSelectorTerm): readonly string[] {
  return expressions.map(({ key }) => key);
}
