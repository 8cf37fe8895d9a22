import { defined } from '../../api/defined.ts';
import { recordChanging } from '../rollout/published.ts';
import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { onlyOperationOf } from '../state/operation-kinds.ts';
import { plannedId, stepKinds, workOf } from '../steps/step-kinds.ts';
import { advanceMachine } from './machine-phases.ts';
import { type Operation, isOpen } from '../state/operation.ts';
import { operationOfStep, unfinishedOperations } from '../state/operations-of.ts';
import type { PlannedStep } from '../state/plan-parts.ts';
import type { Step } from '../state/step.ts';

/** Records that a step has started. The step gets a generation that its Machine has not seen yet. */
export function recordStarted(state: ClusterState, planned: PlannedStep, now: number): ClusterState {
  const operation = servedBy(state, planned);
  if (operation === undefined) return state;
  const id = plannedId(state.identity.name, planned);
  const earlier = state.steps.filter((step) => step.id === id || isPreparationOf(step, planned));
  const step: Step = {
    id,
    kind: planned.kind,
    ...defined({
      machine: planned.machine,
      member: planned.member,
      release: planned.release,
      brings: planned.brings,
      runsIn: planned.runsIn,
    }),
    ...defined({ data: planned.data, endsAfterDrain: planned.endsAfterDrain, beforeCharts: planned.beforeCharts }),
    operation: operation.id,
    // Machines reject commands with an outdated generation number, so it must always increase. Records of earlier steps may be gone, so
    // later operations use at least the cluster state's version, which grows with every step.
    generation: Math.max(...earlier.map(({ generation }) => generation + 1), state.operationCount > 1 ? state.version : 1),
    reasons: planned.reasons,
    state: 'Running',
    startedAt: now,
    phases: [],
  };
  const { onMachine, record } = stepKinds[planned.kind];
  const { start: phase, adds } = workOf(planned.kind);
  // A Machine that is set up or upgraded gets the manifest's settings ahead of the others.
  const before = adds !== undefined || onMachine === 'upgrade' ? recordChanging(state) : state;
  const started = record.started?.(before, planned, now) ?? before;
  return {
    ...started,
    steps: [...state.steps.filter((other) => other.id !== id), step],
    machines: advanceMachine(started.machines, { name: planned.machine, phase, now }),
  };
}

/**
 * Returns the operation that the step belongs to. An operation that restarts or replaces this one Machine takes
 * precedence over one that changes the whole owner.
 */
function servedBy(state: ClusterState, planned: PlannedStep): Operation | undefined {
  const { kind, machine } = planned;
  const only = onlyOperationOf(kind);
  if (only !== undefined) return state.operations.find((operation) => operation.verb === only.verb && isOpen(operation));
  const replaced =
    kind === 'RemoveMachine' || kind === 'RestartMachine'
      ? unfinishedOperations(state).findLast(({ scope }) => scope?.some((part) => part.machine === machine))
      : undefined;
  return replaced ?? operationOfStep(state, planned) ?? currentOperation(state);
}

/**
 * True if `step` prepared the Machine for the planned control-plane join. The join needs a higher generation number, because it runs the
 * same commands and the Machine rejects outdated generations.
 */
function isPreparationOf(step: Step, { kind, machine }: PlannedStep): boolean {
  return kind === 'JoinControlPlane' && step.kind === 'PrepareControlPlane' && step.machine === machine;
}
