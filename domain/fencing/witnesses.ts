import { canonicalHash } from '../rollout/canonical-hash.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hasJoined, isStaying, type Machine } from '../state/machine.ts';

/**
 * A host that fences itself keeps its Pods while its Lease is renewed, or while half of its witnesses answer without an order against it.
 * Slipway gives the order to more than half. The two groups overlap, so the host stops in time, whatever it can reach (ADR 60).
 */

/** The host's own limits, in seconds. */
export const selfFenceSeconds = {
  /** From the host's last confirmation until it begins to stop its Pods. */
  unconfirmed: 45,
  /** From then until it reboots, if they have not ended. */
  stopping: 30,
  /** From a hang of systemd until the watchdog resets the host. */
  watchdog: 30,
} as const;

/** The longest round of the host's loop. A confirmation can be that old when the host counts it. */
const roundSeconds = 15;

const marginSeconds = 15;

/** How long most witnesses must have held the order before it is proof. The watchdog acts no later than the reboot would. */
export const orderSeconds = roundSeconds + selfFenceSeconds.unconfirmed + selfFenceSeconds.stopping + marginSeconds;

export type Witness = Pick<Machine, 'name' | 'address'>;

/**
 * Returns each Machine's witnesses by its name: two or four, or none in a cluster of fewer than three. Workers come first, so that the loss
 * of all control planes stops no Pod. Each Machine asks its successors on a ring of hashed names, which spreads the questions and changes
 * few lists when a Machine comes or goes. A Machine that leaves is no witness, but has some, because it may still run Pods.
 */
export function chooseWitnesses({ desired, machines }: Pick<ClusterState, 'desired' | 'machines'>): Map<string, readonly Witness[]> {
  if (desired.selfFencing === undefined) return new Map();
  const all = machines.map((machine) => ({ machine, place: canonicalHash(machine.name) })).toSorted((a, b) => (a.place < b.place ? -1 : 1));
  const serving = all.filter(({ machine }) => hasJoined(machine) && isStaying(machine));
  const { worker: workers = [], 'control-plane': controlPlanes = [] } = Object.groupBy(serving, ({ machine }) => machine.role);
  const choose = (own: (typeof all)[number]): readonly Witness[] => {
    const nextOf = (ring: typeof all) => {
      const start = Math.max(
        0,
        ring.findIndex(({ place }) => place > own.place),
      );
      return [...new Set([...ring.slice(start, start + 5), ...ring.slice(0, 5)])].filter((other) => other !== own);
    };
    const others = [...nextOf(workers), ...nextOf(controlPlanes)];
    // One other worker is half of two witnesses, but not of four.
    const count = others.length < 2 ? 0 : others.length < 4 || nextOf(workers).length === 1 ? 2 : 4;
    return others.slice(0, count).map(({ machine: { name, address } }) => ({ name, address }));
  };
  return new Map(all.map((own) => [own.machine.name, choose(own)]));
}

/** What a witness says when it is given the order against a host. */
export type WitnessAnswer =
  /** `heldSeconds` is measured by the witness, so that no jump of the worker's clock can shorten it. */
  | { readonly heldSeconds: number }
  /** The host's kernel has accepted a connection, and nothing has answered. Such a host may wake up and go on. */
  | { readonly isFrozen: true }
  | { readonly problem: string };
