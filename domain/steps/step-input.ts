import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterAllocation } from '../network/cluster-network.ts';
import { type ClusterState, isInitialized } from '../state/cluster-state.ts';
import type { ClusterIdentity } from '../state/identity.ts';
import { excludedPhases } from '../state/machine-annotations.ts';
import type { Machine } from '../state/machine.ts';
import { type PlannedStep, runningSteps } from '../state/plan-parts.ts';
import { servingHost } from '../state/serving-host.ts';
import type { Step, StepKind } from '../state/step.ts';
import { machineOfStep } from './machine-inputs.ts';
import { type InputOf, draining, stepKinds, workOf } from './step-kinds.ts';
import { keepFirewall, lacksFirewall } from '../rollout/firewall-change.ts';
import { desiredFor } from '../rollout/published.ts';

/** What the workflow of every step gets. */
export type StepContext = {
  readonly stepId: string;
  readonly generation: number;
  readonly identity: ClusterIdentity;
  /** Provider host. Its name determines the task queue for activities on Machines. */
  readonly host: string;
  readonly desired: DesiredCluster;
  /** Addresses and ports of the cluster. Undefined only if it is deleted before it got any. */
  readonly allocation: ClusterAllocation | undefined;
  /** The Machines that the step sees, as of its start. */
  readonly machines: readonly Machine[];
  /** True if an earlier run of the step was blocked or cancelled. */
  readonly again: boolean;
  /** Names of the phases that a person or an annotation skips. */
  readonly skipped: readonly string[];
};

export type StepInput<Kind extends StepKind> = StepContext & { readonly kind: Kind } & InputOf<Kind>;

/** Returns the input of a step that `recordStarted` has recorded. Undefined: the state lacks what it should work on. */
export function stepInput<Kind extends StepKind>(
  state: ClusterState,
  planned: PlannedStep & { readonly kind: Kind },
  { id, generation, startedAt, again }: Step & Pick<StepContext, 'again'>,
): StepInput<Kind> | undefined {
  const kind: Kind = planned.kind;
  const own: InputOf<Kind> | undefined = stepKinds[kind].input(state, planned, startedAt);
  if (own === undefined) return undefined;
  const drained = draining.includes(kind) ? machineOfStep(state, planned) : undefined;
  const skipped = [
    ...(state.skipped ?? []).filter(({ step }) => step === id).map(({ phase }) => phase),
    ...(drained === undefined ? [] : excludedPhases(state, drained)),
  ];
  const { identity, allocation } = state;
  const added = workOf(kind).adds === undefined ? undefined : machineOfStep(state, planned);
  const desired = added === undefined || state.recovery !== undefined || !isInitialized(state) ? state.desired : desiredFor(state, added);
  // A new Machine gets no rules that have yet to begin their trial. The trial then includes it.
  const isWalledLater =
    added !== undefined && lacksFirewall(state) && !runningSteps(state).some((step) => step.kind === 'ConfigureFirewall');
  const machines = machinesFor(state.machines, planned);
  const context: StepContext & { readonly kind: Kind } = {
    kind,
    stepId: id,
    generation,
    identity,
    host: servingHost(state),
    desired: isWalledLater ? keepFirewall(desired, {}) : desired,
    allocation,
    machines,
    again,
    skipped,
  };
  return { ...context, ...own };
}

export function machinesFor(machines: readonly Machine[], step: Pick<Step, 'kind' | 'machine'>): readonly Machine[] {
  if (stepKinds[step.kind].sees === 'all Machines') return machines;
  return machines.filter((machine) => machine.name === step.machine || machine.role === 'control-plane');
}
