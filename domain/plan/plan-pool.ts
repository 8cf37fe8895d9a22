import { DEFAULT_ROLLOUT } from '../../api/defaults.ts';
import type { DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import { dataAtStake, claimsOn } from '../state/machine-data.ts';
import { hooksOf } from '../state/machine-annotations.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { type Machine, isStaying, workersOf } from '../state/machine.ts';
import { nodesByName, type ObservedNode, type ObservedData } from '../state/observation.ts';
import type { Operation } from '../state/operation.ts';
import { runningSteps, type LanePlan, type WantedStep } from '../state/plan-parts.ts';
import { selectWorkerVictims } from '../scale/select-worker-victims.ts';
import { isAvailable, viewWorker } from '../scale/view-worker.ts';
import type { Wait } from '../state/wait.ts';
import { restsUntilWindow } from '../state/windows.ts';
import {
  inTurn,
  toRemoval,
  toReplacement,
  decideWorkerRollout,
  waitReasons,
  type PoolMachine,
  type PoolRollout,
  type PoolGoal,
  type PoolRemoval,
} from '../rollout/decide-worker-rollout.ts';
import { resolveAmounts } from '../state/resolve-amount.ts';
import { type Outdated, outdatedWorkers, isBeforeTurn, turnWait } from '../rollout/rollout-turn.ts';
import { hostsNotCounted, needsHostCount, planUpgrade } from '../rollout/upgrade-way.ts';
import { findHold } from '../holds/holds.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { machinesByName } from '../state/operations-of.ts';
import { machinesToRemediate } from '../signals/signals.ts';

type Pool = {
  readonly operation: Operation;
  readonly deployment: DesiredMachineDeployment;
  /** Machines of the pool that are not being removed. */
  readonly machines: readonly Machine[];
  /** Number of Machines of the pool that are being removed. */
  readonly leaving: number;
  readonly outdated: Outdated;
  /** Names of Machines that fail a health check. */
  readonly sick: ReadonlySet<string>;
  readonly nodes: readonly ObservedNode[];
  /** Epoch milliseconds when the Nodes were read. */
  readonly seenAt: number;
  readonly data: ObservedData | undefined;
};

/** Returns why no Machine of the pool may be replaced now, or undefined if it may. */
export function poolHeldUp(state: ClusterState, pool: DesiredMachineDeployment): Wait | undefined {
  return isBeforeTurn(state, pool)
    ? turnWait(state, pool)
    : findHold(state, { purpose: 'rollout', owner: { role: 'worker', name: pool.name } });
}

/** Returns how many surge Machines a pool keeps while its rollout is held: those that it has begun with, unless it rests until a window. */
export function surgeWhileHeld(state: ClusterState, deployment: DesiredMachineDeployment): number {
  const { name, replicas, rollout = {} } = deployment;
  const hasBegun = outdatedWorkers(state, deployment).size < workersOf(state.machines, name).filter(isStaying).length;
  return hasBegun && !restsUntilWindow(state, { role: 'worker', name }) ? resolveAmounts(replicas, rollout).maxSurge : 0;
}

/** Plans which Machines of a pool to create, to remove and to upgrade in place next, so that all get the new template. */
export function planPool(state: ClusterState, pool: Pool): LanePlan & { readonly remove: readonly PoolRemoval[] } {
  const { deployment } = pool;
  const { name: owner, replicas, deletePolicy = 'Random', rollout = {} } = deployment;
  if (needsHostCount(state, { role: 'worker', name: owner })) {
    return { start: [], remove: [], waiting: [{ subject: owner, role: 'worker', reasons: [hostsNotCounted], recheck: true }] };
  }
  const machines = pool.machines.map((machine) => viewMachine(state, machine, pool));
  const upgrades = pool.machines.filter(({ name }) => pool.outdated.has(name)).flatMap((machine) => planUpgrade(state, machine) ?? []);
  const pace = upgrades.some(({ kind }) => kind === 'ConfigureMachine') ? { maxUnavailable: 1 } : rollout;
  const amounts = resolveAmounts(replicas, upgrades.length === 0 ? rollout : { ...pace, maxSurge: 0 });
  const isProven = machines.some(({ outdated, available }) => !outdated && available);
  const held = findHold(state, { purpose: 'rollout', owner: { role: 'worker', name: owner }, isPastCanary: isProven, beginsMachine: true });
  const goal: PoolGoal = { replicas, deletePolicy, leaving: pool.leaving, ...amounts };
  if (held?.person === true) return { start: [], remove: removeWhileHeld(machines, goal), waiting: [held] };
  const wanted = decideWorkerRollout(machines, goal);
  const decision = held === undefined ? wanted : finishBegun(wanted, machines, goal);
  if (upgrades.length > 0) return upgradeInPlace(state, pool, { machines, upgrades, decision });
  // The progress deadline does not apply while all that is left waits for a person.
  const hasDeadline = !isProven || machines.some((each) => each.outdated && each.held !== true);
  if (decision.action === 'wait') return { start: [], remove: [], ...waitFor(state, pool, decision.reasons, hasDeadline) };
  const surge =
    decision.create === 0
      ? {}
      : { surge: { owner, role: 'worker' as const, count: decision.create, reasons: [...new Set([...pool.outdated.values()].flat())] } };
  return { start: [], remove: decision.remove, waiting: [], ...surge };
}

/** Limits a rolling update to the Machines that it has begun: it creates none, and removes only those that surge Machines replace. */
function finishBegun(wanted: PoolRollout, machines: readonly PoolMachine[], { replicas }: PoolGoal): PoolRollout {
  const remove = wanted.remove.slice(0, Math.max(0, machines.length - replicas));
  if (remove.length > 0) return { ...wanted, create: 0, remove };
  return {
    action: 'wait',
    create: 0,
    remove,
    reasons: waitReasons(
      machines,
      machines.filter(({ outdated }) => !outdated),
    ),
  };
}

type InPlace = { readonly machines: readonly PoolMachine[]; readonly upgrades: readonly WantedStep[]; readonly decision: PoolRollout };

/**
 * Plans in-place upgrades of the workers that a rolling update without surge would remove now, so that maxUnavailable still applies.
 * Surplus Machines are still removed. An unhealthy Machine is left to remediation, unless its own upgrade has stopped halfway.
 */
function upgradeInPlace(state: ClusterState, pool: Pool, { machines, upgrades, decision }: InPlace): ReturnType<typeof planPool> {
  const surplus = machines.length - pool.deployment.replicas;
  // A surplus Machine without data goes even if it is up to date, so that those with data can stay and be upgraded.
  const spare = machines.filter(({ data }) => data === undefined);
  if (surplus > 0 && spare.length > 0 && machines.some(({ outdated, data }) => outdated && data !== undefined)) {
    const { deletePolicy = 'Random' } = pool.deployment;
    return { start: [], remove: selectWorkerVictims(spare, { count: surplus, deletePolicy }).map(toRemoval), waiting: [] };
  }
  const remove = decision.remove.filter(({ machine }, index) => index < surplus || !upgrades.some((step) => step.machine === machine));
  const chosen = decision.remove.filter((removal) => !remove.includes(removal)).map(({ machine }) => machine);
  const begun = pool.machines.filter(({ upgrading }) => upgrading !== undefined).map(({ name }) => name);
  const ready = new Set(machines.filter((each) => each.available && !begun.includes(each.name)).map(({ name }) => name));
  // Slipway's own host gives its turn to another Machine.
  const own = pool.machines.find(({ name, runsSlipway }) => runsSlipway && ready.has(name))?.name;
  const other = upgrades.find(({ machine = '' }) => ready.has(machine) && !chosen.includes(machine))?.machine;
  const due = chosen.map((name) => (name === own ? (other ?? name) : name));
  const unwell = machines.filter(
    ({ name, available, sick }) => due.includes(name) && !begun.includes(name) && (!available || sick === true),
  );
  const busy = new Set([...runningSteps(state).map(({ machine }) => machine), ...unwell.map(({ name }) => name)]);
  const start = upgrades.filter(({ machine = '' }) => (due.includes(machine) || begun.includes(machine)) && !busy.has(machine));
  const reasons = [...decision.reasons, ...unwell.map(({ name }) => `${name} is not available, and is upgraded only once it is available`)];
  return { start, remove, ...(reasons.length === 0 ? { waiting: [] } : waitFor(state, pool, reasons)) };
}

/**
 * Selects removals while a rollout waits for approval: surplus Machines only, and of these outdated, unavailable ones
 * first. Replaces nothing.
 */
function removeWhileHeld(machines: readonly PoolMachine[], { replicas, maxSurge, deletePolicy }: PoolGoal): readonly PoolRemoval[] {
  const select = (from: readonly PoolMachine[], count: number): readonly PoolRemoval[] =>
    selectWorkerVictims(from, { count, deletePolicy }).map(toRemoval);
  const idle = machines.filter(({ outdated, available }) => outdated && !available);
  const useless = select(idle, machines.length - replicas);
  const others = machines.filter(({ name }) => !useless.some(({ machine }) => machine === name));
  return [...useless, ...select(others, others.length - replicas - maxSurge)];
}

/** Returns a pool's outdated Machines in the order of its rollout. `step` is undefined for one that is not simply the next in turn. */
export function lineUp(state: ClusterState, deployment: DesiredMachineDeployment, { nodes, data }: PlanFacts) {
  const [outdated, byName] = [outdatedWorkers(state, deployment), machinesByName(state.machines)];
  const seen = { nodes: nodes.known ? nodes.value : [], seenAt: nodes.at, sick: machinesToRemediate(state), outdated, deployment, data };
  const views = state.machines.filter(({ name }) => outdated.has(name)).map((machine) => viewMachine(state, machine, seen));
  return inTurn(views, deployment.deletePolicy ?? 'Random').map((victim) => {
    const { name, available, sick } = victim.machine;
    const machine = byName.get(name);
    if (machine === undefined || !available || sick === true || machine.runsSlipway) return { machine, step: undefined };
    const removal: WantedStep = { kind: 'RemoveMachine', purpose: 'rollout', ...toReplacement(victim) };
    return { machine, step: planUpgrade(state, machine) ?? removal };
  });
}

type Seen = Omit<Pool, 'operation' | 'machines' | 'leaving'>;

function viewMachine(state: ClusterState, machine: Machine, { nodes, outdated, deployment, seenAt, sick, data }: Seen): PoolMachine {
  const node = nodesByName(nodes).get(machine.name);
  const atStake = dataAtStake(claimsOn(state, machine, data));
  return {
    ...viewWorker(machine, { node, sick, data: atStake }),
    ...((atStake === 'wanted' || hooksOf(state, machine, 'pre-drain').length > 0) && { held: true }),
    outdated: outdated.has(machine.name),
    available: isAvailable(machine, node, { pool: deployment, seenAt }),
  };
}

/**
 * Returns what a pool's rollout waits for. Without progress within progressDeadlineSeconds the rollout is stuck: the remaining Machines
 * keep running, and the operation waits for a person.
 */
function waitFor(
  { windows, watchedSince = 0 }: ClusterState,
  { operation, deployment, machines, seenAt }: Pool,
  reasons: readonly string[],
  hasDeadline = true,
): Pick<LanePlan, 'waiting' | 'stuck'> {
  const { name: subject, progressDeadlineSeconds = DEFAULT_ROLLOUT.progressDeadlineSeconds } = deployment;
  const decided = operation.decisions?.at(-1)?.at ?? 0;
  const lastProgress = Math.max(
    decided,
    operation.startedAt,
    windows?.waitEndedAt ?? 0,
    watchedSince,
    ...machines.map(({ phaseSince, upgradedAt = 0, configuredAt = 0 }) => Math.max(phaseSince, upgradedAt, configuredAt)),
  );
  if (!hasDeadline || seenAt - lastProgress <= progressDeadlineSeconds * 1000) {
    return { waiting: [{ subject, role: 'worker', reasons, recheck: true }] };
  }
  return { waiting: [], stuck: [`${subject}: no progress for ${progressDeadlineSeconds} s (progressDeadlineSeconds)`, ...reasons] };
}
