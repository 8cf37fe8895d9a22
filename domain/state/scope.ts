import { ownerOfControlPlane, isSameOwner, describeOwner, type Owner } from './owner.ts';
import type { DesiredCluster, DesiredMachineDeployment } from '../../api/desired-cluster.ts';

/**
 * Part of an operation's scope: a control plane or MachineDeployment, or one of its Machines. The control plane includes the add-ons and
 * the endpoint.
 */
export type ScopePart = Owner & { readonly machine?: string };

/** What an operation changes. Undefined: the whole cluster. */
export type Scope = readonly ScopePart[] | undefined;

/**
 * True if scope `outer` contains every entry of `inner`. A MachineDeployment or control plane does not contain its single Machines here, so
 * that scaling it does not supersede a Machine's replacement.
 */
export function includesScope(outer: Scope, inner: Scope): boolean {
  if (outer === undefined) return true;
  return inner?.every((part) => outer.some((other) => isSamePart(other, part))) ?? false;
}

/** True if the scope contains the whole owner and not only one of its Machines. */
export function includesOwner(scope: Scope, { role, name }: Owner): boolean {
  return scope === undefined || scope.some((part) => isSamePart(part, { role, name }));
}

export function touchesOwner(scope: Scope, owner: Owner): boolean {
  return scope === undefined || scope.some((part) => isSameOwner(part, owner));
}

/** Returns an owner or a Machine as text, for example "machinedeployment/demo-md-0" or "machine/demo-md-0-x2f9k". */
export function describePart({ machine, ...owner }: ScopePart): string {
  return machine === undefined ? describeOwner(owner) : `machine/${machine}`;
}

function isSamePart(a: ScopePart, b: ScopePart): boolean {
  return isSameOwner(a, b) && a.machine === b.machine;
}

/**
 * Merges two cluster specifications: parts within `scope` come from `other`, the rest from `desired`. Cluster-wide settings count as part
 * of the control plane.
 */
export function withScopeOf(desired: DesiredCluster, other: DesiredCluster, scope: Scope): DesiredCluster {
  const isWithin = ({ name }: DesiredMachineDeployment): boolean => includesOwner(scope, { role: 'worker', name });
  const isControlPlane = includesOwner(scope, ownerOfControlPlane(desired));
  const machineDeployments = [
    ...desired.machineDeployments.flatMap((deployment) =>
      isWithin(deployment) ? (other.machineDeployments.find(({ name }) => name === deployment.name) ?? []) : deployment,
    ),
    ...other.machineDeployments.filter(
      (deployment) => isWithin(deployment) && !desired.machineDeployments.some(({ name }) => name === deployment.name),
    ),
  ];
  return { ...(isControlPlane ? other : desired), machineDeployments };
}
