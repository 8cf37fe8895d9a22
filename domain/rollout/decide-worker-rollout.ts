import { selectWorkerVictims, type DeletePolicy, type WorkerMachine } from '../scale/select-worker-victims.ts';

/** A worker Machine as a rolling update sees it. Machines in Deleting are not described this way; PoolGoal only counts them. */
export type PoolMachine = WorkerMachine & {
  readonly outdated: boolean;
  /** True if the Machine's Node has been Ready for minReadySeconds. False if that is not known. */
  readonly available: boolean;
};

export type PoolGoal = {
  readonly replicas: number;
  readonly maxSurge: number;
  readonly maxUnavailable: number;
  readonly deletePolicy: DeletePolicy;
  /** Number of Machines in Deleting. They count until they are gone, however long their drains take. */
  readonly leaving: number;
};

/**
 * Next step of a MachineDeployment's rolling update. `create`: number of Machines to create from the new template. `remove`: Machines to
 * remove now. `reasons`: what the rollout waits for.
 */
export type PoolRollout = {
  readonly action: 'proceed' | 'wait' | 'done';
  readonly create: number;
  readonly remove: readonly { readonly machine: string; readonly reasons: readonly string[] }[];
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
  const surplus = selectSurplus(
    machines.filter((machine) => !machine.outdated),
    goal,
  );
  const fresh = machines.filter((machine) => !machine.outdated && !surplus.some(({ machine: name }) => name === machine.name));
  const pace = paceOf(fresh, goal);
  const create = countNew(machines, { fresh, goal, surge: pace.surge });
  const remove = [
    ...surplus,
    ...selectRemovals({ machines: [...outdated, ...fresh], outdated, fresh }, { goal, unavailable: pace.unavailable }),
  ];
  if (create > 0 || remove.length > 0) return { action: 'proceed', create, remove, reasons: [] };
  return { action: 'wait', create: 0, remove: [], reasons: waitReasons(machines, fresh) };
}

/** Selects new Machines to remove if there are more than `replicas`, because the user has lowered the number. */
function selectSurplus(fresh: readonly PoolMachine[], { replicas, deletePolicy }: PoolGoal): PoolRollout['remove'] {
  const ranked = selectWorkerVictims(fresh, { count: fresh.length, deletePolicy }).toSorted(
    (a, b) => Number(a.machine.available) - Number(b.machine.available),
  );
  return ranked
    .slice(0, Math.max(0, fresh.length - replicas))
    .map(({ machine, reasons }) => ({ machine: machine.name, reasons: [`${replicas} are wanted`, ...reasons] }));
}

/**
 * Returns how many surge Machines to create. With maxSurge 0 there are none: an old Machine is removed first, and its replacement is
 * created like any missing Machine.
 */
function countNew(
  machines: readonly PoolMachine[],
  { fresh, goal, surge }: { readonly fresh: readonly PoolMachine[]; readonly goal: PoolGoal; readonly surge: number },
): number {
  if (goal.maxSurge === 0) return 0;
  return Math.max(0, Math.min(goal.replicas - fresh.length, goal.replicas + surge - machines.length - goal.leaving, allowance(fresh)));
}

function paceOf(
  fresh: readonly PoolMachine[],
  { maxSurge, maxUnavailable }: PoolGoal,
): { readonly surge: number; readonly unavailable: number } {
  if (isProven(fresh)) return { surge: maxSurge, unavailable: maxUnavailable };
  return { surge: Math.min(1, maxSurge), unavailable: Math.min(1, maxUnavailable) };
}

/** Returns how many more Machines of the new template may be created: one in total until one of them is available. */
function allowance(fresh: readonly PoolMachine[]): number {
  return isProven(fresh) ? Number.MAX_SAFE_INTEGER : Math.max(0, 1 - fresh.length);
}

function isProven(fresh: readonly PoolMachine[]): boolean {
  return fresh.some(({ available }) => available);
}

type Pool = {
  readonly machines: readonly PoolMachine[];
  readonly outdated: readonly PoolMachine[];
  readonly fresh: readonly PoolMachine[];
};

/**
 * Selects outdated Machines to remove. Unavailable ones come first, because their removal does not reduce the number of
 * available Machines.
 */
function selectRemovals(
  { machines, outdated, fresh }: Pool,
  { goal, unavailable }: { readonly goal: PoolGoal; readonly unavailable: number },
): PoolRollout['remove'] {
  const floor = Math.max(0, goal.replicas - unavailable);
  const ranked = selectWorkerVictims(outdated, { count: outdated.length, deletePolicy: goal.deletePolicy });
  const inTurn = ranked.toSorted((a, b) => Number(a.machine.available) - Number(b.machine.available));
  // New Machines that are not available yet do not count as replacements, because they may never become available.
  let budget = machines.length - floor - fresh.filter(({ available }) => !available).length;
  let spare = machines.filter(({ available }) => available).length - floor;
  const removals: PoolRollout['remove'][number][] = [];
  for (const { machine, reasons } of inTurn) {
    if (budget <= 0 || (machine.available && spare <= 0)) break;
    budget -= 1;
    if (machine.available) spare -= 1;
    removals.push({ machine: machine.name, reasons: ['it is outdated', ...reasons.filter((reason) => reason !== 'it is outdated')] });
  }
  return removals;
}

function waitReasons(machines: readonly PoolMachine[], fresh: readonly PoolMachine[]): readonly string[] {
  const unavailable = machines.filter(({ available }) => !available);
  if (unavailable.length === 0) return ['Machines that are being removed must be gone first'];
  const canary = isProven(fresh) ? undefined : fresh[0];
  return unavailable.map(({ name }) =>
    name === canary?.name ? `${name}, the first Machine with the new template, is not available yet` : `${name} is not available`,
  );
}
