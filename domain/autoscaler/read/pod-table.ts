import { classifyPod } from './classify-pod.ts';
import type { AutoscalerInput, PodRow } from '../input.ts';
import { isAlike, keepCompared } from './is-alike.ts';
import type { KubernetesPod } from './kubernetes-pod.ts';
import { parseTime } from './parse-time.ts';
import type { PodClass } from '../pod-class.ts';
import { SplitMap } from './split-map.ts';

type Known = { readonly podClass: PodClass; readonly example: KubernetesPod; readonly owner: string; readonly key: string; pods: number };
/** The fields that the autoscaler keeps of each Pod. `node` is the name of the Pod's Node, or "" if it has none. */
type Row = {
  readonly name: string;
  readonly known: Known;
  readonly node: string;
  readonly createdAt: number;
  readonly deletionAt: number | undefined;
};

/** Maximum number of Pods of the same controller that a new Pod is compared with, to avoid classifying an equal Pod again. */
const compared = 8;

/** The Pods of a cluster, as a watch reports them. Classifies each Pod once and then keeps only a short row. */
export class PodTable {
  readonly #rows = new SplitMap<Row>();
  readonly #byOwner = new Map<string, Known[]>();
  readonly #byKey = new Map<string, Known>();

  /** Adds a new Pod to the table without checking for a duplicate. Use `set` if the table may have the Pod already. */
  add(pod: KubernetesPod): void {
    const node = nodeOf(pod);
    if (node === undefined) return;
    const { name, uid, creationTimestamp, deletionTimestamp } = pod.metadata;
    const known = this.#classify(pod);
    known.pods += 1;
    this.#rows.add(uid, {
      name,
      known,
      node,
      createdAt: parseTime(creationTimestamp),
      deletionAt: deletionTimestamp === undefined ? undefined : parseTime(deletionTimestamp),
    });
  }

  /** Adds a Pod to the table, or replaces the stored Pod with the same UID. */
  set(pod: KubernetesPod): void {
    const before = this.#rows.take(pod.metadata.uid);
    this.add(pod);
    // Adds the updated Pod before releasing its old class, so that a class with only this Pod is not dropped and computed again.
    if (before !== undefined) this.#release(before.known);
  }

  delete(uid: string): void {
    const row = this.#rows.take(uid);
    if (row !== undefined) this.#release(row.known);
  }

  uids(): readonly string[] {
    return this.#rows.keys();
  }

  /** Returns the Pods as rows for an `AutoscalerInput`. Leaves out Pods on Nodes that are not in `nodes`. */
  rowsFor(nodes: readonly { readonly name: string }[]): Pick<AutoscalerInput, 'classes' | 'pods'> {
    const places = new Map(nodes.map(({ name }, index) => [name, index]));
    const classes: PodClass[] = [];
    const indices = new Map<Known, number>();
    const pods: PodRow[] = [];
    for (const { name, known, node, createdAt, deletionAt } of this.#rows.values()) {
      const place = node === '' ? -1 : places.get(node);
      if (place === undefined) continue;
      let index = indices.get(known);
      if (index === undefined) {
        index = classes.push(known.podClass) - 1;
        indices.set(known, index);
      }
      pods.push(deletionAt === undefined ? [name, index, place, createdAt] : [name, index, place, createdAt, deletionAt]);
    }
    return { classes, pods };
  }

  #classify(pod: KubernetesPod): Known {
    const owner = pod.metadata.ownerReferences?.find(({ controller }) => controller === true)?.uid ?? '';
    const siblings = this.#byOwner.get(owner) ?? [];
    for (let index = 0; index < siblings.length && index < compared; index += 1) {
      const sibling = siblings[index];
      if (sibling !== undefined && isAlike(sibling.example, pod)) return sibling;
    }
    const podClass = classifyPod(pod);
    const key = `${owner} ${JSON.stringify(podClass)}`;
    const found = this.#byKey.get(key);
    if (found !== undefined) return found;
    const known: Known = { podClass, example: keepCompared(pod), owner, key, pods: 0 };
    this.#byKey.set(key, known);
    if (siblings.push(known) === 1) this.#byOwner.set(owner, siblings);
    return known;
  }

  #release(known: Known): void {
    known.pods -= 1;
    if (known.pods > 0) return;
    this.#byKey.delete(known.key);
    const siblings = (this.#byOwner.get(known.owner) ?? []).filter((sibling) => sibling !== known);
    if (siblings.length === 0) this.#byOwner.delete(known.owner);
    else this.#byOwner.set(known.owner, siblings);
  }
}

/**
 * @returns the name of the Pod's Node; "" if the scheduler found none; undefined if the Pod has finished, or if the
 * scheduler has not tried it yet
 */
function nodeOf({ spec, status }: KubernetesPod): string | undefined {
  if (status?.phase === 'Succeeded' || status?.phase === 'Failed') return undefined;
  const node = spec.nodeName ?? status?.nominatedNodeName ?? '';
  if (node !== '') return node;
  const isUnschedulable =
    status?.conditions?.some(({ type, status: is, reason }) => type === 'PodScheduled' && is === 'False' && reason === 'Unschedulable') ===
    true;
  return isUnschedulable ? '' : undefined;
}
