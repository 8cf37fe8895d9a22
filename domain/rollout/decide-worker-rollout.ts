import { selectWorkerVictims, type DeletePolicy, type WorkerMachine } from '../scale/select-worker-victims.ts';
import type { VictimDecision } from '../scale/failure-domains.ts';

/** A worker Machine as input for a rolling update. Machines in Deleting are left out; `PoolGoal` has only their number. */
export type PoolMachine = WorkerMachine & {
  readonly outdated: boolean;
  /** True if the Machine's Node has been Ready for minReadySeconds. False if that is not known. */
  readonly available: boolean;
  /** True if data or a hook would hold the Machine's removal. A rollout replaces all other Machines first. */
  readonly held?: boolean;
};

export type PoolGoal = {
  readonly replicas: number;
  readonly maxSurge: number;
  readonly maxUnavailable: number;
  readonly deletePolicy: DeletePolicy;
  /** Number of Machines in Deleting. They count until they are gone, however long their drains take. */
  readonly leaving: number;
};

export type PoolRemoval = { readonly machine: string; readonly reasons: readonly string[] };

export function toRemoval({ machine, reasons }: VictimDecision<WorkerMachine>): PoolRemoval {
  return { machine: machine.name, reasons };
}

/**
 * Next step of a MachineDeployment's rolling update. `create`: number of Machines to create from the new template. `remove`: Machines to
 * remove now. `reasons`: what the rollout waits for.
 */
export type PoolRollout = {
  readonly action: 'proceed' | 'wait' | 'done';
  readonly create: number;
  readonly remove: readonly PoolRemoval[];
  readonly reasons: readonly string[];
};

/**
 * Decides the next step of a MachineDeployment's rolling update. The limits are Cluster API's: new Machines up to
 * replicas + maxSurge, and old ones are removed as long as replicas − maxUnavailable stay available, unhealthy ones
 * first. Slipway adds a canary: until one Machine of the new template is available, it creates only one of them and
 * removes at most one old Machine. A template that gives bad Nodes therefore costs one Machine.
 */
export function decideWorkerRollout(machines: readonly PoolMachine[], goal: PoolGoal): PoolRollout {
  const outdated = machines.filter((machine) => machine.outdated);
  if (outdated.length === 0) return { action: 'done', create: 0, remove: [], reasons: ['every Machine is up to date'] };
  const updated = machines.filter((machine) => !machine.outdated);
  const surplus = selectSurplus(updated, goal);
  const fresh = updated.filter(({ name }) => !surplus.some(({ machine }) => machine === name));
  const create = countNew(machines, fresh, goal);
  const remove = [...surplus, ...selectRemovals(outdated, fresh, goal)];
  if (create > 0 || remove.length > 0) return { action: 'proceed', create, remove, reasons: [] };
  return { action: 'wait', create: 0, remove: [], reasons: waitReasons(machines, fresh) };
}

/** Selects up-to-date Machines for removal if the user has lowered `replicas` below their number. */
function selectSurplus(fresh: readonly PoolMachine[], { replicas, deletePolicy }: PoolGoal): readonly PoolRemoval[] {
  return inTurn(fresh.length > replicas ? fresh : [], deletePolicy)
    .slice(0, fresh.length - replicas)
    .map(({ machine, reasons }) => ({
      machine: machine.name,
      reasons: [`the MachineDeployment has more Machines than its ${replicas} replicas`, ...reasons],
    }));
}

/** Orders Machines for removal. Unavailable ones come first, because their removal does not reduce the number of available Machines. Held ones come last. */
export function inTurn(machines: readonly PoolMachine[], deletePolicy: DeletePolicy): readonly VictimDecision<PoolMachine>[] {
  const rank = ({ held, available }: PoolMachine): number => (held === true ? 2 : 0) + Number(available);
  const ranked = selectWorkerVictims(machines, { count: machines.length, deletePolicy });
  return ranked.toSorted((a, b) => rank(a.machine) - rank(b.machine));
}

/**
 * Returns how many surge Machines to create. With maxSurge 0 there are none: an old Machine is removed first, and its replacement is
 * created like any missing Machine.
 */
function countNew(machines: readonly PoolMachine[], fresh: readonly PoolMachine[], { replicas, maxSurge, leaving }: PoolGoal): number {
  if (maxSurge === 0) return 0;
  const [most, surge] = isProven(fresh) ? [replicas, maxSurge] : [Math.min(1, replicas), 1];
  return Math.max(0, Math.min(most - fresh.length, replicas + surge - machines.length - leaving));
}

/** True once a Machine of the new template is available. Until then, the rollout creates one Machine and removes at most one. */
function isProven(fresh: readonly PoolMachine[]): boolean {
  return fresh.some(({ available }) => available);
}

/** Selects the outdated Machines that may be removed now. */
function selectRemovals(outdated: readonly PoolMachine[], fresh: readonly PoolMachine[], goal: PoolGoal): readonly PoolRemoval[] {
  const floor = Math.max(0, goal.replicas - (isProven(fresh) ? goal.maxUnavailable : Math.min(1, goal.maxUnavailable)));
  // New Machines that are not available yet do not count as replacements, because they may never become available.
  let budget = outdated.length + fresh.filter(({ available }) => available).length - floor;
  let spare = [...outdated, ...fresh].filter(({ available }) => available).length - floor;
  const removals: PoolRemoval[] = [];
  for (const { machine, reasons } of inTurn(outdated, goal.deletePolicy)) {
    if (budget <= 0 || (machine.available && spare <= 0)) continue;
    budget -= 1;
    if (machine.available) spare -= 1;
    removals.push(toReplacement({ machine, reasons }));
  }
  return removals;
}

export function toReplacement({ machine, reasons }: VictimDecision<WorkerMachine>): PoolRemoval {
  return { machine: machine.name, reasons: ['it is outdated', ...reasons.filter((reason) => reason !== 'it is outdated')] };
}

export function waitReasons(machines: readonly PoolMachine[], fresh: readonly PoolMachine[]): readonly string[] {
  const unavailable = machines.filter(({ available }) => !available);
  if (unavailable.length === 0) return ['Machines that are being removed must be gone first'];
  const canary = isProven(fresh) ? undefined : fresh[0];
  return unavailable.map(({ name }) =>
    name === canary?.name ? `${name}, the first Machine with the new template, is not available yet` : `${name} is not available`,
  );
}
