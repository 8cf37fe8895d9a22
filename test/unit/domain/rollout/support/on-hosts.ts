import { expect } from 'vitest';
import { defined } from '../../../../../api/defined.ts';
import type { DesiredCluster, DesiredControlPlane, DesiredMachineDeployment } from '../../../../../api/desired-cluster.ts';
import { nothingObserved } from '../../../../../domain/plan/plan-facts.ts';
import type { PlanFacts } from '../../../../../domain/holds/facts.ts';
import { projectFacts } from '../../../../../domain/plan/project-facts.ts';
import { projectSteps } from '../../../../../domain/plan/project-steps.ts';
import { recordWindows } from '../../../../../domain/plan/decide-windows.ts';
import { recordEtcdVersions } from '../../../../../domain/rollout/etcd-versions.ts';
import { recordUpgradeWays } from '../../../../../domain/rollout/upgrade-way.ts';
import { currentOperation, type ClusterState } from '../../../../../domain/state/cluster-state.ts';
import type { Machine } from '../../../../../domain/state/machine.ts';
import { describeOwner, ownersIn } from '../../../../../domain/state/owner.ts';
import type { PhaseName } from '../../../../../domain/state/phase.ts';
import { runningSteps } from '../../../../../domain/state/plan-parts.ts';
import type { StepOutcome, PhaseRecord, StepKind } from '../../../../../domain/state/step.ts';
import { now } from '../../support/clusters.ts';
import { pass as onePass } from '../../support/lifecycle.ts';
import { madeFrom, wholeCluster } from './rolling.ts';
import { endSteps } from '../../support/steps.ts';

export const [oldest, from, to] = ['v1.35.12', 'v1.36.8', 'v1.37.3'];
export const day = 24 * 60 * 60 * 1000;
export const later = now + 350 * day;

export type Shape = {
  readonly controlPlanes?: number;
  readonly workers?: number;
  readonly version?: string;
  /** If true, the cluster has no load balancer: its endpoint is the address of its only control plane. */
  readonly lone?: true;
  /** If true, the Machines have names that Slipway has not generated, as after an adoption. */
  readonly adopted?: true;
  readonly pool?: Partial<DesiredMachineDeployment>;
  readonly controlPlane?: Partial<DesiredControlPlane>;
};

/** Returns an idle cluster on SSH hosts. Its Machines have names like generated ones, such as "demo-md-0-bbbbb". */
export function onHosts({ controlPlanes = 1, workers = 1, version = from, lone, adopted, pool, controlPlane }: Shape = {}): ClusterState {
  const state = wholeCluster(controlPlanes, workers, version);
  const infrastructure = { ssh: {}, extraMounts: [] };
  const desired = changed(
    { ...state.desired, firewall: {}, ...defined({ endpoint: lone ? undefined : { host: '192.0.2.10', port: 6443 } }) },
    { controlPlane: { infrastructure, ...controlPlane }, pool: { infrastructure, ...pool } },
  );
  const nameOf = ({ name, owner }: Machine) => (adopted ? name : `${owner}-${('bcdfg'[Number(name.split('-')[1]) - 1] ?? '').repeat(5)}`);
  return {
    ...state,
    desired,
    machines: madeFrom(desired, state.machines).map((each) => ({ ...each, infrastructure, name: nameOf(each) })),
  };
}

export function changed(desired: DesiredCluster, { controlPlane, pool }: Pick<Shape, 'controlPlane' | 'pool'>): DesiredCluster {
  const machineDeployments = desired.machineDeployments.map((deployment) => ({ ...deployment, ...pool }));
  return { ...desired, controlPlane: { ...desired.controlPlane, ...controlPlane }, machineDeployments };
}

/** The planner's observations of a healthy cluster with this many free hosts. */
export function factsOf(state: ClusterState, free = 0): PlanFacts {
  const facts = projectFacts(nothingObserved, { before: state, now: state });
  const value = Object.fromEntries(ownersIn(state.desired).map((owner) => [describeOwner(owner), free]));
  return { ...facts, nodes: { ...facts.nodes, at: later }, freeHosts: { known: true, value, at: later } };
}

export function planOf(state: ClusterState, free = 0) {
  const { steps, waiting } = projectSteps(state, currentOperation(state)?.id ?? '', factsOf(state, free));
  expect(waiting).toEqual([]);
  return steps;
}

/** Starts the next steps as the cluster workflow does. */
export function pass(before: ClusterState, facts = factsOf(before)): ClusterState {
  return onePass(recordWindows(recordUpgradeWays(recordEtcdVersions(before, facts.etcd), facts), later), later, facts).state;
}

export const end = (state: ClusterState, outcome: StepOutcome, phases: readonly (PhaseName | PhaseRecord)[] = []) =>
  endSteps(state, outcome, phases, later);

/** Lets all steps succeed until one of this kind runs. */
export function untilStep(start: ClusterState, kind: StepKind): ClusterState {
  let state = pass(start);
  for (let passes = 0; !runningSteps(state).some((step) => step.kind === kind); passes += 1) {
    if (passes === 50) throw new Error(`no ${kind} starts`);
    state = pass(end(state, { kind: 'done' }));
  }
  return state;
}
