import { canonicalHash } from '../rollout/canonical-hash.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hasJoined, isStaying, type Machine } from '../state/machine.ts';

/**
 * A host that fences itself keeps its Pods while its Lease is renewed, or while half of its witnesses answer without an order against it.
 * Slipway gives the order to more than half. The two groups overlap, so the host stops in time, whatever it can reach (ADR 60).
 */

export const witnessPort = 10_271;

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

/** How long most witnesses must have held the order before it is proof. */
export const orderSeconds =
  roundSeconds + selfFenceSeconds.unconfirmed + Math.max(selfFenceSeconds.stopping, selfFenceSeconds.watchdog) + 15;

export type Witness = Pick<Machine, 'name' | 'address'>;

/**
 * Returns each Machine's witnesses by its name: two or four, or none in a cluster of fewer than three. Half of them are workers where
 * there are enough, so that the loss of all control planes stops no Pod. Each Machine asks its successors on a ring of hashed names, which
 * spreads the questions and changes few lists when a Machine comes or goes.
 */
export function chooseWitnesses({ desired, machines }: Pick<ClusterState, 'desired' | 'machines'>): Map<string, readonly Witness[]> {
  if (desired.selfFencing === undefined) return new Map();
  const isServing = (machine: Machine): boolean => hasJoined(machine) && isStaying(machine);
  const ring = machines
    .filter(isServing)
    .map((machine) => ({ machine, place: canonicalHash(machine.name) }))
    .toSorted((a, b) => (a.place < b.place ? -1 : 1))
    .map(({ machine }) => machine);
  const { worker: workers = [], 'control-plane': controlPlanes = [] } = Object.groupBy(ring, ({ role }) => role);
  const choose = (own: Machine, index: number): readonly Witness[] => {
    const nextOf = (group: readonly Machine[]): readonly Machine[] => {
      const start = group.includes(own) ? group.indexOf(own) + 1 : index;
      const five = Array.from({ length: Math.min(5, group.length) }, (_, step) => group[(start + step) % group.length] ?? own);
      return five.filter((other) => other !== own);
    };
    const [ofWorkers, ofControlPlanes] = [nextOf(workers), nextOf(controlPlanes)];
    const others = ofWorkers.length + ofControlPlanes.length;
    const count = others < 2 ? 0 : others < 4 || ofWorkers.length === 1 ? 2 : 4;
    const chosen = [...ofWorkers.slice(0, count / 2), ...ofControlPlanes, ...ofWorkers.slice(count / 2)].slice(0, count);
    return chosen.map(({ name, address }) => ({ name, address }));
  };
  // A Machine that leaves has witnesses to its end, because it may still run Pods.
  const leaving = machines.filter((machine) => !isServing(machine));
  return new Map([...ring, ...leaving].map((machine, index) => [machine.name, choose(machine, index)]));
}

/** What a witness says when it is given the order against a host. */
export type WitnessAnswer =
  /** `heldSeconds` is measured by the witness, so that no jump of the worker's clock can shorten it. */
  | { readonly heldSeconds: number }
  /** The host's kernel has accepted a connection, and nothing has answered. Such a host may wake up and go on. */
  | { readonly isFrozen: true }
  | { readonly problem: string };
