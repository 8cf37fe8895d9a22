import type { ClusterState } from '../state/cluster-state.ts';
import { type LanePlan, type WantedStep, runningSteps } from '../state/plan-parts.ts';
import type { Operation } from '../state/operation.ts';
import { type Owner, describeOwner, ownerOfControlPlane } from '../state/owner.ts';
import type { PlanFacts } from '../holds/facts.ts';
import type { Step } from '../state/step.ts';
import { type Wait, concerns, heldMachines } from '../state/wait.ts';
import { defined } from '../../api/defined.ts';
import { draining, plannedId, stepKinds } from '../steps/step-kinds.ts';
import { findHold } from '../holds/holds.ts';
import { machinesByName, operationOfStep, ownerOfStep } from '../state/operations-of.ts';
import { withData } from '../holds/data.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';

type Held = { readonly owner: Owner; readonly wait: Wait };

/** Number of Machines that one wait describes. The cluster state keeps each wait, and a pool may have hundreds of Machines. */
const namedAtMost = 10;

/** Asks the table of holds about all that the lanes want. Returns the steps that may start, and the lanes with the waits of the others. */
export function holdLanes(state: ClusterState, operation: Operation, lanes: readonly LanePlan[], facts: PlanFacts | undefined) {
  const running = new Set(runningSteps(state).map(({ id }) => id));
  const isRunning = (step: WantedStep): boolean => running.has(plannedId(state.identity.name, step));
  const disrupted = new Set(runningSteps(state).flatMap((step) => (isDisruptive(step) ? (step.machine ?? []) : [])));
  const [passed, held]: [WantedStep[], Held[]] = [[], []];
  for (const step of lanes.flatMap(({ start }) => start).filter((each) => !isRunning(each))) {
    const owner = ownerOfStep(state, step);
    const machine = isDisruptive(step) ? machinesByName(state.machines).get(step.machine ?? '') : undefined;
    const disruption = machine && { machine, facts, disrupted };
    const wait = findHold(state, { purpose: step.purpose, owner, step, operation, ...(!facts?.isPreview && defined({ disruption })) });
    if (wait === undefined) passed.push(disruption ? withData(state, step, disruption) : step);
    else held.push({ owner, wait });
    // Another operation starts its step in this same pass, unless it has stopped.
    const isStarted = wait === undefined || wait.cause?.type === 'operation';
    if (machine && isStarted && operationOfStep(state, step)?.phase === 'Running') disrupted.add(machine.name);
  }
  const ofHeld = [...Map.groupBy(held, ({ owner }) => describeOwner(owner)).values()].map((own) => laneOfHeld(state, own));
  // A removal would delete the Machine while another step runs on it.
  const removals = [...passed, ...lanes.flatMap(({ start }) => start.filter(isRunning))].filter(({ kind }) => kind === 'RemoveMachine');
  const leaving = new Set(removals.map(({ machine }) => machine));
  return {
    start: passed.filter(({ kind, machine }) => kind === 'RemoveMachine' || !leaving.has(machine)),
    lanes: [...lanes, ...ofHeld].map((lane) => holdLane(state, operation, lane)),
  };
}

function isDisruptive({ kind }: Pick<Step, 'kind'>): boolean {
  return draining.includes(kind) || stepKinds[kind].onMachine === 'settings';
}

/** If not even a Machine of its owner may be replaced, a lane gets no surge Machine, has the cluster read for nothing, and blocks nothing. */
function holdLane(state: ClusterState, operation: Operation, lane: LanePlan): LanePlan {
  const { owner, surge, needsFacts, stuck, waiting } = lane;
  const isAtWork = (surge ?? needsFacts ?? stuck) !== undefined || waiting.some(({ recheck }) => recheck);
  const wait = owner && isAtWork ? findHold(state, { purpose: 'replacement', owner, operation }) : undefined;
  return owner && wait ? { owner, start: [], waiting: [...waiting.filter(({ recheck }) => !recheck), wait] } : lane;
}

function laneOfHeld({ holdUps = [], desired }: ClusterState, held: readonly Held[]): LanePlan {
  const [owner, waits] = [held[0]?.owner ?? ownerOfControlPlane(desired), held.map(({ wait }) => wait)];
  // Repeats the recorded waits until the cluster is read, so that they keep their dates and cause no second notice.
  const recorded = holdUps.filter((wait) => concerns(wait, owner) && heldMachines(wait).length > 0);
  if (waits.some(({ cause }) => cause?.type === 'unread')) return { owner, start: [], waiting: recorded, needsFacts: true };
  const groups = Map.groupBy(waits, ({ subject, cause, recheck }) => `${subject} ${cause?.type} ${recheck}`);
  const waiting = [...groups.values()].map((alike) => alike.slice(0, namedAtMost).reduce(joinWaits));
  return { owner, start: [], waiting, ...withoutEmpty({ stuck: waiting.flatMap(({ overdue = [] }) => overdue) }) };
}

function joinWaits(a: Wait, b: Wait): Wait {
  const cause = a.cause && 'machines' in a.cause ? { ...a.cause, machines: [...heldMachines(a), ...heldMachines(b)] } : a.cause;
  return { ...a, ...defined({ cause }), reasons: [...new Set([...a.reasons, ...b.reasons])] };
}
