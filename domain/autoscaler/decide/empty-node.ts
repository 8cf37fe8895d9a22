import type { AutoscalerInput } from '../input.ts';
import { inOrder } from './pending-pods.ts';
import { isMovable } from '../pod-class.ts';
import { placePods } from '../place/place-pods.ts';
import { setOpen, type Pool, type Slot, type Snapshot } from '../place/snapshot.ts';

/**
 * A Node that a scale-down may remove, with its position in the scheduling simulation. `names` has one example Pod name for each class of
 * equal Pods on the Node.
 */
export type Leaver = { readonly slot: Slot; readonly pool: Pool; readonly names: ReadonlyMap<number, string> };

/**
 * Tests whether Nodes can be removed, by simulating the move of their Pods to other Nodes. A failed test changes nothing. After a
 * successful test the Pods stay on their new Nodes, so later tests have less room.
 */
export class NodeDrainSimulator {
  readonly #input: AutoscalerInput;
  readonly #snapshot: Snapshot;
  /** Classes of Pods that fit on no other Node. They are not tested again, because each simulated removal only reduces free room. */
  readonly #stuck = new Set<number>();

  constructor(input: AutoscalerInput, snapshot: Snapshot) {
    this.#input = input;
    this.#snapshot = snapshot;
  }

  /**
   * Tests whether several Nodes can be removed at once, by moving all of their Pods.
   * @returns the class of a Pod that fits nowhere; undefined if all fit
   */
  empty(leavers: readonly Leaver[]): number | undefined {
    const snapshot = this.#snapshot;
    const mark = snapshot.mark();
    const { classes } = this.#input;
    const moving = new Map<number, { index: number; pods: number; first: string }>();
    for (const { slot, names } of leavers) {
      for (const [index, pods] of slot.pods) {
        if (!isMovable(classes[index])) continue;
        if (this.#stuck.has(index)) return index;
        const known = moving.get(index);
        const name = names.get(index) ?? '';
        const first = known !== undefined && known.first < name ? known.first : name;
        moving.set(index, { index, pods: (known?.pods ?? 0) + pods, first });
      }
    }
    for (const { slot, pool } of leavers) {
      setOpen(slot, false);
      for (const [index, pods] of slot.pods) if (isMovable(classes[index])) snapshot.place(pool, slot, index, -pods);
    }
    const stranded = inOrder([...moving.values()], classes).find(
      ({ index, pods }) => placePods(snapshot, snapshot.pools, index, pods) < pods,
    );
    if (stranded === undefined) return undefined;
    snapshot.undo(mark);
    for (const { slot } of leavers) setOpen(slot, true);
    this.#learn(stranded.index);
    return stranded.index;
  }

  /**
   * Remembers that a class of Pods fits on no Node. Skips classes with affinity or spread rules, because moving other Pods can make them
   * fit later.
   */
  #learn(index: number): void {
    const snapshot = this.#snapshot;
    const { rules = [], nodeRules = [] } = snapshot.shapes[index] ?? {};
    if (rules.length + nodeRules.length > 0) return;
    const mark = snapshot.mark();
    if (placePods(snapshot, snapshot.pools, index, 1) === 0) this.#stuck.add(index);
    snapshot.undo(mark);
  }
}
