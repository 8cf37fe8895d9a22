import type { Machine } from '../state/machine.ts';
import type { ProjectedStep } from '../plan/project-step.ts';
import type { PlannedHosts } from '../state/operation.ts';
import { ownerOf, describeOwner } from '../state/owner.ts';
import { type ClusterState, currentOperation } from '../state/cluster-state.ts';
import { withOperation } from '../state/update-state.ts';
import { type Caller, type Accepted } from './command.ts';

/** An operation gives its new Machines the hosts that its plan has named (ADR 9). */

type NewMachine = Pick<Machine, 'name' | 'role' | 'owner'>;

/** Returns the hosts of a plan's new Machines. Leaves out an owner if one of its Machines has no host yet. */
export function listPlannedHosts(steps: readonly ProjectedStep[]): PlannedHosts | undefined {
  const byOwner = Map.groupBy(
    steps.filter(({ kind }) => kind === 'ProvisionMachine'),
    ({ role = 'worker', owner: name = '' }) => describeOwner({ role, name }),
  );
  const known = [...byOwner]
    .filter(([, own]) => own.every(({ host }) => host !== undefined))
    .map(([owner, own]) => [owner, own.flatMap(({ host }) => host ?? [])] as const);
  return known.length === 0 ? undefined : Object.fromEntries(known);
}

/** Assigns each new Machine the next host in its operation's `hosts`. Returns those hosts by Machine name, and the state with them removed. */
export function takePlannedHosts(state: ClusterState, machines: readonly NewMachine[]) {
  const hosts = new Map<string, string>();
  let left = state;
  for (const machine of machines) {
    const owner = describeOwner(ownerOf(machine));
    const operation = left.operations.findLast((each) => each.phase === 'Running' && each.hosts?.[owner] !== undefined);
    const [host, ...later] = operation?.hosts?.[owner] ?? [];
    if (operation === undefined || host === undefined) continue;
    hosts.set(machine.name, host);
    left = withOperation(left, { ...operation, hosts: { ...operation.hosts, [owner]: later } });
  }
  return { hosts, state: left };
}

/** Records the planned hosts in the operation that a command has started. */
export function keepToHosts(accepted: Accepted, { hosts }: Caller): Accepted {
  const operation = currentOperation(accepted.state, accepted.answer.operationId);
  if (hosts === undefined || operation === undefined || accepted.answer.result !== 'started') return accepted;
  return { ...accepted, state: withOperation(accepted.state, { ...operation, hosts }) };
}
