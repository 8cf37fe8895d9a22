import { condition, type Condition } from '../../../../../domain/state/conditions.ts';
import type { MachinePhase } from '../../../../../domain/state/machine.ts';
import {
  componentConditions,
  type ComponentCondition,
  type ControlPlaneMachine,
  type ControlPlaneView,
} from '../../../../../domain/quorum/control-plane-view.ts';
import type { EtcdMember } from '../../../../../domain/quorum/etcd-member.ts';
import { machine, now } from '../../support/clusters.ts';

/** Returns the conditions of a control-plane Machine's components. Each is True unless the argument gives it another status. */
export function components(facts: Partial<Record<ComponentCondition, Condition['status']>> = {}): readonly Condition[] {
  return componentConditions.map((type) => {
    const status = facts[type] ?? 'True';
    return condition(type, status, { reason: 'Observed', message: status === 'True' ? '' : `${type} is ${status}` });
  });
}

/** A control-plane Machine. cp-1 is the oldest, and each higher number is a minute younger. */
export function controlPlane(name: string, phase: MachinePhase = 'Running', facts: Partial<ControlPlaneMachine> = {}): ControlPlaneMachine {
  const { address } = machine(name);
  const createdAt = now + Number(name.split('-')[1]) * 60_000;
  return { name, address, phase, createdAt, conditions: phase === 'Running' ? components() : [], ...facts };
}

/** Returns a healthy, voting etcd member for the named Machine. */
export function member(name: string, facts: Partial<EtcdMember> = {}): EtcdMember {
  return { id: `id-${name}`, name, peerUrls: [`https://${machine(name).address}:2380`], learner: false, healthy: true, ...facts };
}

export function learner(name: string, facts: Partial<EtcdMember> = {}): EtcdMember {
  return member(name, { learner: true, healthy: false, ...facts });
}

export function unstarted(name: string): EtcdMember {
  return learner(name, { name: '' });
}

export function dead(name: string): EtcdMember {
  return member(name, { healthy: false });
}

/** Returns an observed control plane. By default, each joined Machine has a healthy, voting etcd member. */
export function view(
  machines: readonly ControlPlaneMachine[],
  facts: Partial<ControlPlaneView> & { readonly members?: readonly EtcdMember[] } = {},
): ControlPlaneView {
  const { members = machines.filter(({ phase }) => phase === 'Joined' || phase === 'Running').map(({ name }) => member(name)), ...rest } =
    facts;
  return { machines, etcd: { known: true, value: members, at: now }, certificates: 'True', inFlight: [], ...rest };
}

/** Returns `count` running control-plane Machines, named cp-1, cp-2 and so on. */
export function running(count: number): readonly ControlPlaneMachine[] {
  return Array.from({ length: count }, (_, index) => controlPlane(`cp-${index + 1}`));
}
