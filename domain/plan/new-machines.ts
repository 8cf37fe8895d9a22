import type { ClusterState } from '../state/cluster-state.ts';
import { type MachinePhase, hasJoined, isStaying } from '../state/machine.ts';
import type { Purpose, WantedStep } from '../state/plan-parts.ts';
import type { StepKind } from '../state/step.ts';
import { findDesired, machinesOf, ownersIn } from '../state/owner.ts';
import { once } from '../state/once.ts';
import { outdatedWorkers } from '../rollout/rollout-turn.ts';

/** Machines that have not joined, with those closest to joining first. */
const order: readonly MachinePhase[] = ['Bootstrapping', 'Provisioned', 'Provisioning', 'Pending'];

/** New Machines first take the places of those that have gone, then add replicas. Any further ones are a rollout's surge Machines. */
const purposes = once((state: ClusterState) => {
  const { desired, previous = desired, machines, steps } = state;
  // These may never join, and so take no place.
  const unlikely = new Set([
    ...steps.flatMap((step) => (step.state === 'Blocked' ? step.machine : [])),
    ...desired.machineDeployments.flatMap((pool) => [...outdatedWorkers(state, pool).keys()]),
  ]);
  const entries = ownersIn(desired).flatMap((owner) => {
    const { joined = [], coming = [] } = Object.groupBy(machinesOf(machines, owner).filter(isStaying), (each) =>
      hasJoined(each) ? 'joined' : 'coming',
    );
    const [wanted = 0, before = 0] = [desired, previous].map((of) => findDesired(of, owner)?.replicas);
    const purposeAt = (place: number): Purpose => (place >= wanted ? 'rollout' : place >= before ? 'scale' : 'replacement');
    return coming
      .filter(({ name }) => !unlikely.has(name))
      .toSorted((a, b) => order.indexOf(a.phase) - order.indexOf(b.phase))
      .map(({ name }, index) => [name, purposeAt(joined.length + index)] as const);
  });
  return new Map(entries);
});

/** Returns a step that makes a Machine or its Node. */
export function bringUp(state: ClusterState, kind: StepKind, machine: string, reasons: readonly string[]): WantedStep {
  return { kind, purpose: state.phase === 'Provisioned' ? (purposes(state).get(machine) ?? 'scale') : 'creation', machine, reasons };
}
