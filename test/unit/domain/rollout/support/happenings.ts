import type { DesiredCluster } from '../../../../../api/desired-cluster.ts';
import type { ApprovalGate } from '../../../../../api/approval-gates.ts';
import { applyReport } from '../../../../../domain/progress/apply-report.ts';
import { recordStarted } from '../../../../../domain/progress/record-started.ts';
import { stepsToStop } from '../../../../../domain/progress/steps-to-stop.ts';
import { withOperation } from '../../../../../domain/state/update-state.ts';
import { changeDesired } from '../../../../../domain/commands/change-cluster.ts';
import type { ClusterState } from '../../../../../domain/state/cluster-state.ts';
import { concludeOperations } from '../../../../../domain/plan/conclude-operation.ts';
import { recordHoldUps } from '../../../../../domain/plan/hold-ups.ts';
import { hasJoined, isStaying, type Machine } from '../../../../../domain/state/machine.ts';
import { planSteps } from '../../../../../domain/plan/plan-steps.ts';
import type { StepPlan } from '../../../../../domain/plan/step-plan.ts';
import { recordEtcdVersions } from '../../../../../domain/rollout/etcd-versions.ts';
import { recordWindows } from '../../../../../domain/plan/decide-windows.ts';
import { goOn } from '../../../../../domain/commands/go-on.ts';
import { rolloutId } from '../../../../../domain/rollout/wanted-templates.ts';
import { continueOperation } from '../../../../../domain/commands/continue-operation.ts';
import type { Operation } from '../../../../../domain/state/operation.ts';
import { unfinishedOperations } from '../../../../../domain/state/operations-of.ts';
import type { Step } from '../../../../../domain/state/step.ts';
import { accepted } from '../../support/clusters.ts';
import { factsOf, nameMachines, type World } from './world.ts';
import { applying, replaced, actor } from '../../support/commands.ts';
import type { Owner } from '../../../../../domain/state/owner.ts';
import { withRolloutPause } from '../../../../../domain/commands/pause-rollout.ts';

/** An event in a simulated rollout. `pick` is the index of the affected Machine, step or operation, and wraps around. */
export type Happening =
  | { readonly kind: 'step'; readonly pick: number }
  | { readonly kind: 'blocked'; readonly pick: number }
  | { readonly kind: 'ready' | 'unready'; readonly pick: number }
  | { readonly kind: 'time'; readonly seconds: number }
  | { readonly kind: 'want'; readonly what: string; readonly desired: (desired: DesiredCluster) => DesiredCluster }
  /** An event that restores the cluster's specification from before its last change. */
  | { readonly kind: 'undo' }
  | { readonly kind: 'replace'; readonly pick: number }
  | { readonly kind: 'pause' | 'unpause'; readonly owner: string }
  | { readonly kind: 'approve'; readonly gate: ApprovalGate }
  | { readonly kind: 'retry' }
  /** An event that cancels one of the running operations. */
  | { readonly kind: 'cancel'; readonly pick: number };

/** One pass of the workflow: the state before it, its plan, and the state after it. */
export type Look = { readonly before: World; readonly plan: StepPlan; readonly after: World };

const who = { actor, onFailure: 'block' as const, changes: [] };
const notReady = { phase: 'Node ready', error: 'NodeNotReadyError', message: 'its Node did not become Ready', attempts: 1 };

/** Simulates one pass of the cluster workflow's loop: plans steps and records them as started, without running them. */
export function look(world: World): Look {
  const named = nameMachines(world);
  const before = { ...named, state: recordWindows(named.state, world.now) };
  const blind = planSteps(before.state);
  const facts = blind.action === 'observe' ? factsOf(before) : undefined;
  const seen = facts === undefined ? before : { ...before, state: recordEtcdVersions(before.state, facts.etcd) };
  const plan = facts === undefined ? blind : planSteps(seen.state, facts);
  const surged = plan.surge === undefined ? seen : nameMachines(seen, plan.surge);
  const started = plan.start.reduce((state, planned) => recordStarted(state, planned, world.now), surged.state);
  return { before, plan, after: { ...surged, state: concludeOperations(recordHoldUps(started, plan, world.now), plan, world.now) } };
}

/** Runs the loop of the cluster's workflow until no more steps can begin without a new event. */
export function settle(world: World, onLook: (done: Look) => void = () => undefined): World {
  let current = world;
  for (let count = 0; count < 30; count += 1) {
    const done = look(current);
    onLook(done);
    if (done.after.state === current.state) return done.after;
    current = done.after;
  }
  throw new Error(`the plan never runs to rest: ${JSON.stringify(planSteps(current.state, factsOf(current)))}`);
}

/** Applies the events to the simulated cluster, and then lets its steps succeed one by one until none is running. */
export function rest(world: World, ...happenings: readonly Happening[]): World {
  let current = happenings.reduce((before, happening) => settle(happen(before, happening)), world);
  while (runningSteps(current).length > 0) current = settle(happen(current, { kind: 'step', pick: 0 }));
  return current;
}

export function runningSteps({ state }: World): readonly Step[] {
  return state.steps.filter((step) => step.state === 'Running');
}

export function happen(world: World, happening: Happening): World {
  const { state, now } = world;
  switch (happening.kind) {
    case 'step':
    case 'blocked':
      return endStep(world, happening);
    case 'ready':
    case 'unready':
      return turnNode(world, happening);
    case 'time':
      return { ...world, now: now + happening.seconds * 1000 };
    case 'want':
      return want(world, happening.desired(state.desired));
    case 'undo':
      return state.previous === undefined ? world : want(world, state.previous);
    case 'replace': {
      const machines = state.machines.filter(isStaying);
      const machine = machines[happening.pick % Math.max(1, machines.length)];
      return machine === undefined ? world : { ...world, state: replaced(state, machine.name, now) };
    }
    case 'pause':
    case 'unpause': {
      const owner: Owner = {
        role: happening.owner === state.desired.controlPlane.name ? 'control-plane' : 'worker',
        name: happening.owner,
      };
      const said = withRolloutPause(state, { owner, paused: happening.kind === 'pause', actor }, now);
      return { ...world, state: happening.kind === 'pause' ? said : goOn(said, { ...who, changes: ['it goes on'], now }) };
    }
    case 'approve': {
      const approval = { gate: happening.gate, rollout: rolloutId(state.desired), actor, at: now, reason: 'looked at it' };
      const approved = { ...state, rollouts: { ...state.rollouts, approvals: [...(state.rollouts?.approvals ?? []), approval] } };
      return { ...world, state: goOn(approved, { ...who, changes: ['it goes on'], now }) };
    }
    case 'cancel':
      return { ...world, state: cancel(state, happening.pick, now) };
    case 'retry': {
      const decision = { at: now, actor, how: 'retry' } as const;
      return { ...world, state: blocked(state).reduce((before, operation) => continueOperation(before, operation, decision), state) };
    }
  }
}

/** False for a simulated command that Slipway would refuse, such as an undo to a version that no control plane runs any more. */
export function mayHappen({ state }: World, { kind }: Happening): boolean {
  const { previous, desired } = state;
  if (kind === 'replace') return state.phase === 'Provisioned' && blocked(state).length === 0;
  if (kind !== 'undo' || previous === undefined || previous.controlPlane.version >= desired.controlPlane.version) return true;
  return state.machines.some(
    (machine) =>
      machine.role === 'control-plane' && machine.version === previous.controlPlane.version && hasJoined(machine) && isStaying(machine),
  );
}

/** Resumes paused rollouts and lets all steps succeed, in an order seeded by `luck`. Throws an error if the rollout never ends. */
export function finish(world: World, luck: number, onLook: (done: Look) => void = () => undefined): World {
  const going = goOn({ ...world.state, rollouts: {} }, { ...who, now: world.now });
  const isCancelled = unfinishedOperations(going).some(({ phase }) => phase === 'Cancelled');
  const resumed = isCancelled ? accepted(applying(going, going.desired, {}, world.now)) : going;
  const free = { ...world, badImages: [], state: resumed };
  let current = settle(happen(free, { kind: 'retry' }), onLook);
  for (let count = 0; count < 2000; count += 1) {
    if (unfinishedOperations(current.state).length === 0) return current;
    const unready = turnable(current, true).length > 0;
    const running = runningSteps(current).length;
    const next: Happening =
      running > 0
        ? { kind: 'step', pick: luck * 7 + count * (1 + luck) }
        : unready
          ? { kind: 'ready', pick: 0 }
          : { kind: 'time', seconds: 10 };
    current = settle(happen(current, next), onLook);
    if (blocked(current.state).length > 0) current = settle(happen(current, { kind: 'retry' }), onLook);
  }
  const plan = look(current).plan;
  throw new Error(
    `it never ends: ${JSON.stringify(plan)} ${current.state.machines.map(({ name, phase, version }) => `${name} ${phase} ${version}`).join(', ')}`,
  );
}

/** Cancels a running operation and ends its steps at once. */
function cancel(state: ClusterState, pick: number, now: number): ClusterState {
  const running = state.operations.filter(({ phase }) => phase === 'Running');
  const operation = running[pick % Math.max(1, running.length)];
  if (operation === undefined) return state;
  const cancelling = withOperation(state, { ...operation, phase: 'Cancelling' });
  return stepsToStop(cancelling).reduce(
    (before, { id, generation }) => applyReport(before, { stepId: id, generation, outcome: { kind: 'cancelled' }, phases: [] }, now),
    cancelling,
  );
}

function blocked(state: ClusterState): readonly Operation[] {
  return state.operations.filter(({ phase }) => phase === 'Blocked');
}

function want(world: World, desired: DesiredCluster): World {
  return { ...world, state: changeDesired(world.state, { verb: 'apply', desired }, { ...who, now: world.now }) };
}

/** Ends a simulated step. A join takes two calls: the first adds the etcd voter or the Node, the second makes the Node Ready. */
function endStep(world: World, { kind, pick }: { readonly kind: 'step' | 'blocked'; readonly pick: number }): World {
  const steps = runningSteps(world);
  const step = steps[pick % Math.max(1, steps.length)];
  if (step === undefined) return world;
  const report = (outcome: Parameters<typeof applyReport>[1]['outcome']): ClusterState =>
    applyReport(world.state, { stepId: step.id, generation: step.generation, outcome, phases: [] }, world.now);
  const machine = world.state.machines.find(({ name }) => name === step.machine);
  const isJoin = step.kind === 'JoinControlPlane' || step.kind === 'JoinWorker';
  const since = world.now;
  if (isJoin && machine?.phase === 'Bootstrapping' && kind === 'step') {
    return { ...world, state: report({ kind: 'joined' }), nodes: { ...world.nodes, [machine.name]: { ready: false, since } } };
  }
  const isBad = isJoin && machine !== undefined && world.badImages.includes(machine.infrastructure.customImage ?? '');
  if (kind === 'blocked' || isBad) {
    return { ...world, state: report({ kind: 'blocked', evidence: { ...notReady, at: step.id, step: step.id } }) };
  }
  const state = report({ kind: 'done' });
  if (machine !== undefined && isJoin) return { ...world, state, nodes: { ...world.nodes, [machine.name]: { ready: true, since } } };
  if (step.kind !== 'RemoveMachine' || machine === undefined) return { ...world, state };
  const { [machine.name]: _gone, ...nodes } = world.nodes;
  return { ...world, state, nodes };
}

/** Returns the running worker Machines whose Node's readiness differs from `ready`. */
function turnable({ state, nodes }: World, ready: boolean): readonly Machine[] {
  return state.machines.filter(({ name, role, phase }) => role === 'worker' && phase === 'Running' && nodes[name]?.ready !== ready);
}

function turnNode(world: World, { kind, pick }: { readonly kind: 'ready' | 'unready'; readonly pick: number }): World {
  const ready = kind === 'ready';
  const machines = turnable(world, ready);
  const machine = machines[pick % Math.max(1, machines.length)];
  return machine === undefined ? world : { ...world, nodes: { ...world.nodes, [machine.name]: { ready, since: world.now } } };
}
