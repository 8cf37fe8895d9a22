import { nameMachine } from '../../api/machine-naming.ts';
import { applyReport } from '../progress/apply-report.ts';
import { recordStarted } from '../progress/record-started.ts';
import { operationKind } from '../state/operation-kinds.ts';
import { addMachines, withOperation } from '../state/update-state.ts';
import type { ClusterPlan } from './cluster-plan.ts';
import { projectStep, type ProjectedStep } from './project-step.ts';
import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { controlPlanesOf, type Machine } from '../state/machine.ts';
import type { StepKind } from '../state/step.ts';
import { nameMissingMachines, type NamedMachine } from './name-machines.ts';
import { hasNoFreeHost, type PlanFacts } from '../holds/facts.ts';
import { runningSteps, type PlannedStep, type PlannedSurge } from '../state/plan-parts.ts';
import { planSteps, type ClusterStepPlan } from './plan-steps.ts';
import type { StepPlan } from './step-plan.ts';
import { projectFacts, settleFacts } from './project-facts.ts';
import { recordEtcdVersions } from '../rollout/etcd-versions.ts';
import { outdatedControlPlanes } from '../rollout/rollout-turn.ts';
import { recordUpgradeWays, lacksSpareHost } from '../rollout/upgrade-way.ts';
import { recordWindows } from './decide-windows.ts';
import { templateWhileHeld } from './control-plane-rollout.ts';
import { couldFreeHost, noteNoSpareHost, mayLeaveFirst, withoutSurgeIfNoHosts } from '../rollout/spare-hosts.ts';
import type { Operation } from '../state/operation.ts';
import { APPROVAL_GATES } from '../../api/approval-gates.ts';
import { rolloutId } from '../rollout/wanted-templates.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { machinesByName } from '../state/operations-of.ts';
import { predictRounds, type Round } from './repeat-rounds.ts';
import { findOwner, ownerOf, ownersIn } from '../state/owner.ts';

type Projection = Pick<ClusterPlan, 'steps' | 'waiting' | 'waits'>;

/**
 * Limit for the number of planning rounds per Machine. Replacing one Machine takes four, so a plan that needs 20 for
 * each would never end.
 */
const roundsOfEach = 20;

const needsFreeHost = 'the only control plane needs a free host for its replacement; add one with slipway host add';

/**
 * Predicts an operation's steps by running the real planner repeatedly and assuming that every step succeeds. Conditions that only need
 * time, such as a starting Pod, are listed in `waits` and do not end the prediction. Steps of other operations are left out.
 * @param predict returns the rounds that need no planner
 */
export function projectSteps(state: ClusterState, operation: string, facts: PlanFacts, predict = predictRounds): Projection {
  const [steps, rounds]: [ProjectedStep[], Round[]] = [[], []];
  const { controlPlane, machineDeployments } = state.desired;
  const replicas = [controlPlane, ...machineDeployments].reduce((sum, owner) => sum + owner.replicas, 0);
  const maximumRounds = roundsOfEach * (state.machines.length + replicas + 1);
  const lacksHost = ({ role, owner: name }: PlannedSurge): boolean => lacksSpareHost(state, { role, name }, facts.freeHosts);
  let seen = facts;
  let waits: ClusterPlan['waiting'] = [];
  let current = withLaterWindows(withGatesOpen(recordUpgradeWays(projectSuccessors(state, facts), facts)), operation);
  for (let round = 1; round <= maximumRounds; round += 1) {
    const known = current.machines.length;
    let look = lookAhead(recordWindows(nameNewMachines(current), facts.nodes.at), state, seen);
    if (look.plan.action === 'wait' && waits.length === 0) {
      const settled = settleFacts(facts);
      const later = lookAhead(look.state, state, settled);
      if (later.plan.action === 'start' || later.plan.action === 'finished') {
        waits = look.plan.waiting.filter(({ recheck }) => recheck === true).map(({ subject, reasons }) => ({ subject, reasons }));
        [look, seen] = [later, settled];
      }
    }
    const { plan } = look;
    current = plan.surge === undefined ? look.state : projectSurge(look.state, plan.surge, lacksHost);
    const stays = plan.surge?.find((each) => lacksHost(each) && !mayLeaveFirst(state, each));
    if (stays !== undefined && waits.length === 0) waits = [{ subject: stays.owner, reasons: [needsFreeHost] }];
    const ended = plan.action === 'start' ? undefined : finishedBefore(current, plan, operation);
    if (ended !== undefined) {
      current = withOperation(current, { ...ended, phase: 'Succeeded' });
      continue;
    }
    if (plan.action !== 'start') {
      return {
        steps,
        waiting: waitingOf(state, withoutWindowWaits(current, plan, operation)),
        ...(waits.length > 0 ? { waits } : {}),
      };
    }
    for (const planned of plan.operations.get(operation)?.start ?? []) steps.push({ ...projectStep(current, planned), round });
    const machines = machinesByName(current.machines);
    const done = {
      made: current.machines.slice(known),
      steps: plan.start.map((step) => ({ step, machine: machines.get(step.machine ?? '') })),
    };
    if (plan.operations.size === 1) rounds.push(done);
    current = carryOut(current, plan.start, facts);
    const predicted = predict(current, seen, rounds);
    if (predicted.length === 0) continue;
    const repeated = repeat(current, predicted, facts);
    steps.push(...repeated.steps.map((step) => ({ ...step, round: round + step.round })));
    [current, round, rounds.length] = [repeated.state, round + predicted.length, 0];
  }
  throw new Error(`the plan of cluster ${state.identity.name} does not end`);
}

/** Starts these steps, and lets all running ones succeed. */
function carryOut(state: ClusterState, start: readonly PlannedStep[], facts: PlanFacts): ClusterState {
  const started = start.reduce((before, planned) => recordStarted(before, planned, state.recovery?.acceptedAt ?? 0), state);
  return runningSteps(started).reduce((before, { id, kind, generation }) => {
    return applyReport(before, { stepId: id, generation, outcome: { kind: 'done' }, phases: [] }, endOf(kind, facts));
  }, started);
}

/** Carries out predicted rounds, which count from 1. Each works on a state without the workers that rest in it, so that it takes no longer in a large pool. */
function repeat(state: ClusterState, rounds: readonly Round[], facts: PlanFacts) {
  const [machines, controlPlanes] = [new Map(machinesByName(state.machines)), controlPlanesOf(state.machines)];
  const places = new Map<string | undefined, number>(state.machines.map(({ name }, index) => [name, index]));
  const steps: ProjectedStep[] = [];
  let coming = state.machines.filter(({ role, phase }) => role === 'worker' && phase !== 'Running');
  let [current, count] = [state, newNamesSoFar(state)];
  for (const [index, round] of rounds.entries()) {
    coming.push(...round.made.map((machine) => asNew(state.desired, machine, (count += 1))));
    // The planner lists a round's removals in their turn, and its upgrades in the order of the Machines.
    const placeOf = ({ step }: Round['steps'][number]): number => (step.upgrade === undefined ? 0 : (places.get(step.machine) ?? 0));
    const inOrder = round.steps.toSorted((a, b) => placeOf(a) - placeOf(b));
    const outdated = inOrder.flatMap(({ machine }) => (machine?.phase === 'Running' ? machine : []));
    const free = new Set([...coming, ...outdated]);
    const start = round.steps.map(({ step, machine: like }) => {
      const machine = free.values().find(({ owner, phase }) => owner === like?.owner && phase === like.phase);
      if (machine === undefined) throw new Error(`the plan of cluster ${state.identity.name} has lost a Machine`);
      free.delete(machine);
      return { ...step, machine: machine.name };
    });
    const before = { ...current, steps: [], machines: [...controlPlanes, ...coming, ...outdated] };
    steps.push(...start.map((planned) => ({ ...projectStep(before, planned), round: index + 1 })));
    current = carryOut(before, start, facts);
    for (const { name } of outdated) if (!machinesByName(current.machines).has(name)) machines.delete(name);
    for (const machine of current.machines) machines.set(machine.name, machine);
    coming = current.machines.filter(({ role, phase }) => role === 'worker' && phase !== 'Running');
  }
  return { steps, state: { ...current, steps: state.steps, machines: [...machines.values()] } };
}

/** Returns an operation that the operation `id` waits for, and whose plan has no step left. */
function finishedBefore(state: ClusterState, { operations }: ClusterStepPlan, id: string): Operation | undefined {
  const awaited = operations.get(id)?.waiting.flatMap(({ cause }) => (cause?.type === 'operation' ? cause.id : [])) ?? [];
  return state.operations.find((other) => awaited.includes(other.id) && operations.get(other.id)?.action === 'finished');
}

/** Frees a rollout or patch from the maintenance windows, so that its preview also shows the steps of later windows. */
function withLaterWindows(state: ClusterState, id: string): ClusterState {
  const operation = currentOperation(state, id);
  if (state.desired.maintenanceSchedule === undefined || operation === undefined || !operationKind(operation).keepsToWindows) return state;
  return withOperation(state, { ...operation, outsideWindow: { actor: '', at: 0, reason: '' } });
}

/** Drops the waits of rollouts that rest until a window opens, if the previewed operation ends without them. */
function withoutWindowWaits({ windows }: ClusterState, plan: ClusterStepPlan, id: string): StepPlan {
  if ((windows?.waits ?? []).length === 0 || plan.operations.get(id)?.action !== 'finished') return plan;
  return { ...plan, waiting: plan.waiting.filter(({ cause }) => cause?.type !== 'window' && cause?.type !== 'turn') };
}

function endOf(kind: StepKind, facts: PlanFacts): number {
  // A simulated uncordon gets the latest possible end time, because the planner ignores an uncordon that ended before the Machine's removal
  // was taken back.
  if (kind === 'UncordonNode') return Number.MAX_SAFE_INTEGER;
  // A simulated in-place upgrade needs a real end time, because the expiry of the Machine's renewed certificates is calculated from it.
  return kind === 'UpgradeMachine' ? facts.nodes.at : 0;
}

/** Plans the next round of a preview, using the Nodes and etcd members that are predicted after the rounds so far. */
function lookAhead(state: ClusterState, before: ClusterState, facts: PlanFacts) {
  const seen = projectFacts(facts, { before, now: state });
  const known = recordEtcdVersions(state, seen.etcd);
  return { state: known, plan: planSteps(known, seen) };
}

/** Returns what stops a simulated plan before its end: its waits and, if it is stuck, the reasons. */
function waitingOf({ identity }: ClusterState, { action, waiting, reasons }: StepPlan): ClusterPlan['waiting'] {
  return action === 'stuck' ? [...waiting, { subject: identity.name, reasons }] : waiting;
}

/** Adds the surge Machines to a preview. Like `handleAllocationFailure`, switches an owner without a free host to maxSurge 0 if it can. */
function projectSurge(state: ClusterState, surge: readonly PlannedSurge[], lacksHost: (surge: PlannedSurge) => boolean): ClusterState {
  const { placed = [], unplaced = [] } = Object.groupBy(surge, (each) =>
    lacksHost(each) && mayLeaveFirst(state, each) ? 'unplaced' : 'placed',
  );
  return nameNewMachines(noteNoSpareHost(state, unplaced.map(ownerOf)), placed);
}

/** Makes the preview remove a deleted Machine first if no host is free for its replacement, as `handleAllocationFailure` does in the workflow. */
function projectSuccessors(state: ClusterState, facts: PlanFacts): ClusterState {
  const owners = ownersIn(state.desired).filter((owner) => hasNoFreeHost(facts, owner) && couldFreeHost(state, owner));
  return noteNoSpareHost(state, owners);
}

/** Names new Machines "demo-cp-(new 1)" and so on, because their real names are not known yet. */
function nameNewMachines(state: ClusterState, surge: readonly PlannedSurge[] = []): ClusterState {
  let uid = 0;
  // The first ten digits of each fake UUID must differ, because Machine names are derived from them.
  const newUid = (): string =>
    String((uid += 1))
      .padStart(10, '0')
      .padEnd(32, '0');
  const [desired, existing] = [withoutSurgeIfNoHosts(state), state.machines];
  const missing = nameMissingMachines({
    desired,
    existing,
    outdated: outdatedControlPlanes(state),
    held: templateWhileHeld(state),
    surge,
    newUid,
  });
  let count = missing.length === 0 ? 0 : newNamesSoFar(state);
  const named = missing.map((machine) => asNew(desired, machine, (count += 1)));
  return named.length === 0 ? state : addMachines(state, named);
}

function asNew(desired: DesiredCluster, machine: NamedMachine | Machine, count: number): Machine {
  const name = nameMachine(desired.name, findOwner(desired, machine) ?? { name: machine.owner }, `(new ${count})`);
  const createdAt = Number.MAX_SAFE_INTEGER - 1_000_000 + count;
  return { ...machine, name, uid: name, address: name, sshPort: 0, phase: 'Pending', createdAt, phaseSince: 0 };
}

/** Returns the highest N among placeholder Machine names such as "demo-cp-(new N)", including Machines that the preview removed again. */
function newNamesSoFar({ machines, steps }: ClusterState): number {
  const names = [...machines.map(({ name }) => name), ...steps.map(({ machine = '' }) => machine)];
  return Math.max(0, ...names.map((name) => Number(/\(new (\d+)\)/.exec(name)?.[1] ?? 0)));
}

/** Returns the cluster state as if every approval had been given, so that a preview also shows the steps after an approval. */
function withGatesOpen(state: ClusterState): ClusterState {
  const rollout = rolloutId(state.desired);
  const approvals = APPROVAL_GATES.map((gate) => ({ gate, rollout, actor: '', at: 0, reason: '' }));
  return { ...state, rollouts: { ...state.rollouts, approvals } };
}
