import { defined } from '../../api/defined.ts';
import { dataAtStake, claimsOn } from '../state/machine-data.ts';
import { condition, type Condition } from '../state/conditions.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isToGoFirst, hooksOf } from '../state/machine-annotations.ts';
import { controlPlanesOf, isMade, type Machine } from '../state/machine.ts';
import { hasRank } from '../state/operation-kinds.ts';
import type { Operation } from '../state/operation.ts';
import { hasPrepared, runningSteps } from '../state/plan-parts.ts';
import { machinesToRemediate } from '../signals/signals.ts';
import { controlPlaneRollout, canNoLongerJoin } from './control-plane-rollout.ts';
import { waysBack } from '../rollout/point-of-no-return.ts';
import {
  componentConditions,
  type ChangeInFlight,
  type ComponentCondition,
  type ControlPlaneMachine,
  type ControlPlaneView,
} from '../quorum/control-plane-view.ts';
import { joiningEtcd } from '../rollout/etcd-versions.ts';
import { bootstraps } from '../steps/step-kinds.ts';
import { type PlanFacts, isGone } from '../holds/facts.ts';

/**
 * Treats Machines that were created while the provider was being queried as running. Otherwise the planner would miss them in the
 * provider's answer and conclude that they are gone.
 */
export function withNewMachines(facts: PlanFacts, lookedFor: readonly Machine[], now: readonly Machine[]): PlanFacts {
  const { infrastructure } = facts;
  if (!infrastructure.known) return facts;
  const newcomers = now.filter((machine) => isMade(machine) && !lookedFor.some((before) => before.name === machine.name && isMade(before)));
  const missing = newcomers.filter(({ name }) => !infrastructure.value.some((found) => found.name === name));
  if (missing.length === 0) return facts;
  const value = [...infrastructure.value, ...missing.map(({ name }) => ({ name, state: 'running' as const }))];
  return { ...facts, infrastructure: { ...infrastructure, value } };
}

/** Combines the control-plane Machines with their observed health and etcd's members, as input for the checks in `domain/quorum/`. */
export function viewControlPlane(state: ClusterState, facts: PlanFacts): ControlPlaneView {
  const machines = controlPlanesOf(state.machines);
  const { outdated, heldUp } = controlPlaneRollout(state);
  const kept = heldUp === undefined ? new Set<string>() : waysBack(state);
  const joining = joiningEtcd(state);
  const sick = machinesToRemediate(state);
  return {
    machines: machines.map((machine) => ({
      ...viewMachine(machine, facts),
      prepared: hasPrepared(state, machine.name),
      outdated: outdated.has(machine.name) || (heldUp !== undefined && canNoLongerJoin(state, machine)),
      wayBack: kept.has(machine.name),
      sick: sick.has(machine.name),
      halfUpgraded: machine.upgrading !== undefined,
      ...defined({ data: dataAtStake(claimsOn(state, machine, facts.data)) }),
      ...(outdated.has(machine.name) && hooksOf(state, machine, 'pre-drain').length > 0 && { hooked: true }),
    })),
    etcd: facts.etcd,
    certificates: state.infrastructureReady ? 'True' : 'False',
    ...defined({ joining }),
    inFlight: machines.flatMap((machine) => changeInFlight(state, machine)),
  };
}

/** Builds the input of the etcd quorum checks from a list of Machines, for steps that have no access to the cluster state. */
export function viewMachines(machines: readonly Machine[], facts: PlanFacts): ControlPlaneView {
  return {
    machines: controlPlanesOf(machines).map((machine) => ({
      ...viewMachine(machine, facts),
      halfUpgraded: machine.upgrading?.again === true,
    })),
    etcd: facts.etcd,
    certificates: 'True',
    inFlight: [],
  };
}

function viewMachine(machine: Machine, facts: PlanFacts): ControlPlaneMachine {
  const { name, address, phase, createdAt, deletion, takenBack, postponed, madeInVain, failureDomain } = machine;
  return {
    name,
    address,
    phase,
    createdAt,
    ...defined({ deletion, takenBack: postponed ? undefined : takenBack, madeInVain, failureDomain }),
    ...(postponed && { postponedAt: machine.phaseSince }),
    deleteFirst: isToGoFirst(machine),
    gone: isGone(machine, facts),
    conditions: componentConditions.map((type) => componentCondition(machine, type, facts)),
  };
}

function componentCondition({ name }: Machine, type: ComponentCondition, { nodes, components }: PlanFacts): Condition {
  if (type === 'NodeExists') {
    if (!nodes.known) return condition(type, 'Unknown', { reason: 'NotObserved', message: nodes.reason });
    const exists = nodes.value.some((node) => node.name === name);
    return exists
      ? condition(type, 'True', { reason: 'Exists' })
      : condition(type, 'False', { reason: 'Missing', message: 'it has no Node' });
  }
  if (!components.known) return condition(type, 'Unknown', { reason: 'NotObserved', message: components.reason });
  const found = components.value.find((component) => component.machine === name && component.type === type);
  if (found === undefined) return condition(type, 'False', { reason: 'Missing', message: 'its Pod is not there' });
  return found.healthy
    ? condition(type, 'True', { reason: 'Healthy' })
    : condition(type, 'False', { reason: 'NotHealthy', message: found.message });
}

function changeInFlight(state: ClusterState, machine: Machine): readonly ChangeInFlight[] {
  const kinds = runningSteps(state)
    .filter((step) => step.machine === machine.name)
    .map(({ kind }) => kind);
  if (kinds.includes('RemoveMachine')) return [{ machine: machine.name, change: 'remove' }];
  const isJoining = kinds.some((kind) => bootstraps.includes(kind));
  // A join counts as a membership change only in phase Bootstrapping. From phase Joined on, the Machine's etcd member already votes.
  return isJoining && machine.phase === 'Bootstrapping' ? [{ machine: machine.name, change: 'add' }] : [];
}

/**
 * True if the planner must read the control plane's health before changing it. Not needed for `create` and `adopt`, whose joins check etcd
 * themselves.
 */
export function mustLookFirst(operation: Pick<Operation, 'verb'>): boolean {
  return !hasRank(operation, 'set-up');
}

/** The observation of a cluster that does not exist yet: no Nodes, infrastructure, etcd members or static Pods. */
export const nothingObserved: PlanFacts = {
  nodes: { known: true, value: [], at: 0 },
  infrastructure: { known: true, value: [], at: 0 },
  etcd: { known: true, value: [], at: 0 },
  components: { known: true, value: [], at: 0 },
};
