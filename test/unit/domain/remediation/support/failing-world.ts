import type { DesiredRemediation } from '../../../../../api/remediation.ts';
import { beginRemediations, remediate } from '../../../../../domain/commands/remediate.ts';
import { correctDrift } from '../../../../../domain/commands/correct-drift.ts';
import { resume } from '../../../../../domain/commands/resume.ts';
import { judgeControlPlane } from '../../../../../domain/health/judge-control-plane.ts';
import { recordHealth } from '../../../../../domain/health/record-health.ts';
import { currentNotices, decideNotices, nextNotice, recordNotices } from '../../../../../domain/notices/decide-notices.ts';
import { concludeOperations } from '../../../../../domain/plan/conclude-operation.ts';
import type { PlanFacts } from '../../../../../domain/holds/facts.ts';
import { planSteps } from '../../../../../domain/plan/plan-steps.ts';
import { applyReport } from '../../../../../domain/progress/apply-report.ts';
import { recordStarted } from '../../../../../domain/progress/record-started.ts';
import { stepsToStop } from '../../../../../domain/progress/steps-to-stop.ts';
import { nextRemediation } from '../../../../../domain/remediation/decide-remediation.ts';
import type { ClusterState } from '../../../../../domain/state/cluster-state.ts';
import { hasJoined, type Machine } from '../../../../../domain/state/machine.ts';
import type { Notice } from '../../../../../domain/state/notice.ts';
import { remediationOf } from '../../../../../domain/state/remediation.ts';
import { unfinishedOperations } from '../../../../../domain/state/operations-of.ts';
import type { PlannedStep } from '../../../../../domain/state/plan-parts.ts';
import type { Step, StepKind, StepOutcome, PhaseRecord } from '../../../../../domain/state/step.ts';
import type { ResultOf } from '../../../../../domain/steps/step-kinds.ts';
import { healthyFacts } from '../../../../healthy-facts.ts';
import { nameMachines } from '../../rollout/support/world.ts';
import { wholeCluster } from '../../rollout/support/rolling.ts';
import { resultOf } from '../../../../../domain/commands/command.ts';
import { accepted, now } from '../../support/clusters.ts';

/**
 * Faults of a Machine:
 *  off       switched off by a person
 *  dead      off, and cannot be started again
 *  silent    its kubelet has stopped
 *  cut off   its kubelet does not report, even after restarts
 *  gone      its host no longer exists
 *  readonly  its file system is read-only
 *  blip      its kubelet does not report for three minutes, and then does again without a remediation
 *  away      its kubelet does not report for three minutes, even after restarts
 */
export const machineFaults = ['off', 'dead', 'silent', 'cut off', 'gone', 'readonly', 'blip', 'away'] as const;
type Fault = (typeof machineFaults)[number];

/**
 * What happens to a new Machine:
 *  joins  it becomes a Node
 *  hangs  it never becomes a Node, and its join fails after 20 minutes
 *  dies   it becomes a Node, but its kubelet stops reporting at once
 */
export const fates = ['joins', 'hangs', 'dies'] as const;
type Fate = (typeof fates)[number];

type Trouble = { readonly fault: Fault; readonly since: number };

/** Simulates a cluster's workflow together with the faults that its health checks find. */
export type FailingWorld = {
  readonly state: ClusterState;
  readonly now: number;
  readonly made: Readonly<Record<string, number>>;
  /** Current fault of each broken Machine, by Machine name. */
  readonly faults: ReadonlyMap<string, Trouble>;
  /** Whether each of the next new Machines joins, hangs or dies, in the order of their creation. */
  readonly fates: readonly Fate[];
  /** Time in epoch milliseconds until which the API server does not answer. */
  readonly blindUntil?: number;
  /** Notifications that Slipway has sent. `endedAt` is the time at which the reported problem ended. */
  readonly calls: readonly (Notice & { readonly calledAt: number; readonly endedAt?: number })[];
};

/** Test hooks: `started` runs before the simulation begins a step on a Machine, and `looked` after each health check. */
export type Check = {
  readonly started: (before: FailingWorld, planned: PlannedStep, machine: Machine) => void;
  readonly looked: (world: FailingWorld) => void;
};

const minute = 60_000;
const lookMs = 40_000;
const blipMs = 3 * minute;
const passing: readonly Fault[] = ['blip', 'away'];
const off: readonly Fault[] = ['off', 'dead'];
const joins: readonly StepKind[] = ['JoinControlPlane', 'JoinWorker'];

export function failingWorld(
  controlPlanes: number,
  workers: number,
  { fatesOfNew = ['joins'], remediation = {} }: { readonly fatesOfNew?: readonly Fate[]; readonly remediation?: DesiredRemediation } = {},
): FailingWorld {
  // Numbers for new Machines start at 100, so that their addresses differ from those of the first Machines.
  const made = { cp: controlPlanes, w: workers, first: 100 };
  const whole = wholeCluster(controlPlanes, workers);
  return { state: { ...whole, desired: { ...whole.desired, remediation } }, now, made, faults: new Map(), fates: fatesOfNew, calls: [] };
}

/** Breaks a healthy Machine. Spares the control planes if fewer than three are healthy, so that etcd keeps its quorum. */
export function breakFor(world: FailingWorld, { fault, pick }: { readonly fault: Fault; readonly pick: number }): FailingWorld {
  const well = world.state.machines.filter((machine) => machine.phase === 'Running' && !world.faults.has(machine.name));
  const controlPlanes = well.filter(({ role }) => role === 'control-plane');
  const candidates = controlPlanes.length < 3 ? well.filter(({ role }) => role === 'worker') : well;
  const machine = candidates[pick % Math.max(1, candidates.length)];
  return machine === undefined ? world : withFault(world, machine.name, fault);
}

function withFault(world: FailingWorld, machine: string, fault: Fault): FailingWorld {
  return { ...world, faults: new Map(world.faults).set(machine, { fault, since: world.now }) };
}

/** Simulates a person who makes joins work again, retries Blocked operations and requests the remediation of faulty Machines. */
export function mendAll(world: FailingWorld, check: Check): FailingWorld {
  const actor = 'ada@laptop';
  const blocked = unfinishedOperations(world.state).filter(({ phase }) => phase === 'Blocked');
  const state = blocked.reduce(
    (before, { id: operationId }) => accepted(resume(before, { actor, how: 'retry', operationId }, world.now)),
    world.state,
  );
  const resumed = passTime({ ...world, state, fates: ['joins'] }, 60 * minute, check);
  const ask = (before: FailingWorld, machine: string): FailingWorld => {
    const decision = remediate(before.state, { machine, actor }, before.now);
    return resultOf(decision) === 'started' ? passTime({ ...before, state: accepted(decision) }, 60 * minute, check) : before;
  };
  // A request only attaches to an automatic restart that is running, so the person waits for its end.
  const afterRestart = (before: FailingWorld, machine: string): FailingWorld =>
    remediationOf(before.state, machine)?.phase === 'Restarting' ? passTime(before, 2 * minute, check) : before;
  return [...resumed.faults.keys()].reduce((before, machine) => ask(afterRestart(before, machine), machine), resumed);
}

/** Lets `ms` milliseconds pass, with health checks whenever something can change. */
export function passTime(world: FailingWorld, ms: number, check: Check): FailingWorld {
  const end = world.now + ms;
  let current = look(world, check);
  while (current.now < end) {
    const { state: last } = current;
    current = look({ ...current, now: Math.min(end, nextEvent(current), current.now + lookMs) }, check);
    // If the cluster's state has not changed, the simulated clock skips ahead until a fault or step ends or a timer fires.
    if (current.state === last) {
      const { state: settled, now: at } = current;
      const times = [nextEvent(current), nextRemediation(settled, at) ?? end, nextNotice(settled, at) ?? end, at + 6 * 60 * minute];
      const next = Math.min(...times);
      const isQuiet = current.faults.size === 0 && settled.steps.every((step) => step.state !== 'Running');
      current = look({ ...current, now: Math.min(end, isQuiet ? end : Math.max(next, current.now + 1)) }, check);
    }
  }
  return current;
}

/** Returns the next time at which a step, a fault or an outage ends by itself. */
function nextEvent({ state, faults, blindUntil = 0, now: at, fates: ahead }: FailingWorld): number {
  const ends = [
    blindUntil,
    ...[...faults.values()].flatMap(({ fault, since }) => (passing.includes(fault) ? [since + blipMs] : [])),
    ...state.steps.flatMap((step) => (step.state === 'Running' ? [step.startedAt + durationOf(step, ahead)] : [])),
  ];
  return Math.min(...ends.filter((time) => time > at), Number.POSITIVE_INFINITY);
}

function durationOf({ kind, machine = '' }: Step, ahead: readonly Fate[]): number {
  if (joins.includes(kind)) return fateOf(machine, ahead) === 'hangs' ? 20 * minute : minute;
  return kind === 'RemoveMachine' ? 2 * minute : kind === 'RestartMachine' ? minute : 10_000;
}

function fateOf(machine: string, ahead: readonly Fate[]): Fate {
  return ahead[Number(machine.split('-')[1]) % ahead.length] ?? 'joins';
}

function look(world: FailingWorld, check: Check): FailingWorld {
  const told = tell(endSteps(settle(observe(endFaults(world)), check), check));
  check.looked(told);
  return told;
}

/** Records the simulated faults in the cluster's state, as the worker's health checks would report them. */
function observe(seen: FailingWorld): FailingWorld {
  const { state, now: at } = seen;
  const facts = factsOf(seen);
  const nodes: Parameters<typeof judgeControlPlane>[1]['nodes'] = facts.nodes.known
    ? { ...facts.nodes, value: facts.nodes.value.map(({ name, ready }) => watched(name, ready, seen.faults.get(name)?.fault)) }
    : facts.nodes;
  const health = judgeControlPlane(
    state,
    { infrastructure: facts.infrastructure, apiServer: { known: true, value: facts.nodes.known, at }, nodes },
    {
      uid: state.identity.uid,
      lost: [],
      ...(state.health?.quorumLost === undefined ? {} : { quorumLost: state.health.quorumLost.message }),
    },
  );
  return { ...seen, state: recordHealth(state, health, at) };
}

function watched(name: string, ready: 'True' | 'False' | 'Unknown', fault: Fault | undefined) {
  const conditions = [
    { type: 'Ready', status: ready, reason: '', message: '' },
    { type: 'ReadonlyFilesystem', status: fault === 'readonly' ? ('True' as const) : ('False' as const), reason: '', message: '' },
  ];
  return { name, labels: {}, annotations: {}, taints: [], conditions };
}

function endFaults(world: FailingWorld): FailingWorld {
  const faults = new Map([...world.faults].filter(([, { fault, since }]) => !passing.includes(fault) || since + blipMs > world.now));
  return faults.size === world.faults.size ? world : { ...world, faults };
}

/** Records the notifications that the cluster workflow would send now, and marks earlier ones as ended if their problem is gone. */
function tell(world: FailingWorld): FailingWorld {
  const { state, now: at } = world;
  const { tell: news, notices } = decideNotices(state.notices ?? [], currentNotices(state, at));
  const isTrue = (call: Notice): boolean => notices.some(({ kind, subject }) => kind === call.kind && subject === call.subject);
  const calls = world.calls.map((call) => (call.endedAt !== undefined || isTrue(call) ? call : { ...call, endedAt: at }));
  return { ...world, state: recordNotices(state, notices), calls: [...calls, ...news.map((notice) => ({ ...notice, calledAt: at }))] };
}

/** Runs the loop of the cluster's workflow until no more steps can begin. */
function settle(world: FailingWorld, check: Check): FailingWorld {
  let current = world;
  for (let count = 0; count < 30; count += 1) {
    const { state: last } = current;
    const named = withNames({ ...current, state: correctDrift(beginRemediations(current.state, current.now), current.now) });
    const plan = planSteps(named.state, factsOf(named));
    const surged = plan.surge === undefined ? named : withNames(named, plan.surge);
    const started = plan.start.reduce((before, planned) => start(before, planned, check), surged);
    const concluded = concludeOperations(started.state, plan, current.now);
    current = stepsToStop(concluded).reduce((before, step) => report(before, step, { kind: 'cancelled' }), {
      ...started,
      state: concluded,
    });
    if (current.state === last) return current;
  }
  throw new Error(`the plan never runs to rest: ${JSON.stringify(planSteps(current.state, factsOf(current)))}`);
}

function start(world: FailingWorld, planned: PlannedStep, check: Check): FailingWorld {
  const machine = world.state.machines.find(({ name }) => name === planned.machine);
  if (machine !== undefined) check.started(world, planned, machine);
  return { ...world, state: recordStarted(world.state, planned, world.now) };
}

function withNames(world: FailingWorld, surge: Parameters<typeof nameMachines>[1] = []): FailingWorld {
  const { state, made } = nameMachines({ state: world.state, now: world.now, made: world.made, nodes: {}, badImages: [] }, surge);
  return { ...world, state, made };
}

/** Ends all steps whose time is up one by one, with a pass of the workflow after each. */
function endSteps(world: FailingWorld, check: Check): FailingWorld {
  let current = world;
  for (let count = 0; count < 200; count += 1) {
    const step = current.state.steps.find(
      (each) => each.state === 'Running' && each.startedAt + durationOf(each, current.fates) <= current.now,
    );
    if (step === undefined) return current;
    current = settle(endStep(current, step), check);
  }
  throw new Error('steps follow steps without an end');
}

function endStep(world: FailingWorld, step: Step): FailingWorld {
  const { machine = '' } = step;
  const fate = joins.includes(step.kind) ? fateOf(machine, world.fates) : 'joins';
  if (fate === 'hangs') {
    const evidence = { at: step.id, step: step.id, error: 'NodeNotReadyError', message: 'it does not come', attempts: 4 };
    return report(world, step, { kind: 'blocked', evidence });
  }
  const fault = world.faults.get(machine)?.fault;
  const isHelped = step.kind !== 'RestartMachine' || fault === undefined || fault === 'off' || fault === 'silent' || fault === 'blip';
  const ended = report(world, step, isHelped ? { kind: 'done' } : { kind: 'done', notHelped: `it is ${fault}` });
  const faults = new Map(ended.faults);
  if (isHelped) faults.delete(machine);
  return fate === 'dies' ? observe(withFault({ ...ended, faults }, machine, 'cut off')) : { ...ended, faults };
}

function report(world: FailingWorld, { id: stepId, generation }: Step, outcome: StepOutcome<ResultOf<StepKind>>): FailingWorld {
  const phases: readonly PhaseRecord[] = outcome.kind === 'cancelled' ? [{ name: 'drain', startedAt: world.now }] : [];
  return { ...world, state: applyReport(world.state, { stepId, generation, outcome, phases }, world.now) };
}

export function isEtcdUp({ faults }: Pick<FailingWorld, 'faults'>, machine: string): boolean {
  const fault = faults.get(machine)?.fault;
  return fault === undefined || (fault !== 'gone' && !off.includes(fault));
}

function factsOf({ state, now: at, faults, blindUntil = 0 }: FailingWorld): PlanFacts {
  const seen = healthyFacts(state.machines.filter((machine) => hasJoined(machine) || machine.phase === 'Deleting'));
  const isHeard = (machine: string): boolean => !faults.has(machine) || faults.get(machine)?.fault === 'readonly';
  const isOn = (machine: string): boolean => !off.includes(faults.get(machine)?.fault ?? 'silent');
  const facts: PlanFacts = {
    nodes: {
      known: true,
      at,
      value: (seen.nodes.known ? seen.nodes.value : []).map((node) => (isHeard(node.name) ? node : { ...node, ready: 'Unknown' })),
    },
    infrastructure: {
      known: true,
      at,
      value: state.machines
        .filter(({ phase, name: machine }) => phase !== 'Pending' && faults.get(machine)?.fault !== 'gone')
        .map(({ name: machine }) => ({ name: machine, state: isOn(machine) ? 'running' : 'stopped' })),
    },
    etcd: {
      known: true,
      at,
      value: (seen.etcd.known ? seen.etcd.value : [])
        .map((member) => ({ ...member, healthy: isEtcdUp({ faults }, member.name), leader: false }))
        .map((member, index, all) => ({ ...member, leader: index === all.findIndex(({ healthy }) => healthy) })),
    },
    components: {
      known: true,
      at,
      value: (seen.components.known ? seen.components.value : []).map((component) =>
        isHeard(component.machine) ? component : { ...component, healthy: false, message: 'its Node is Unknown' },
      ),
    },
  };
  const unseen = { known: false, reason: 'the API server does not answer', at } as const;
  return blindUntil > at ? { ...facts, nodes: unseen, components: unseen } : facts;
}
