import type { DesiredCluster, DesiredControlPlane, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import type { Machine, MachineRole } from './machine.ts';

/** A KubeadmControlPlane or MachineDeployment. The role is needed because the two may have the same name. */
export type Owner = { readonly role: MachineRole; readonly name: string };

export type OwnerKind = 'KubeadmControlPlane' | 'MachineDeployment';

export function kindOf(role: MachineRole): OwnerKind {
  return role === 'control-plane' ? 'KubeadmControlPlane' : 'MachineDeployment';
}

export function ownerOf({ role, owner: name }: Pick<Machine, 'role' | 'owner'>): Owner {
  return { role, name };
}

export function ownerOfControlPlane({ controlPlane }: DesiredCluster): Owner {
  return { role: 'control-plane', name: controlPlane.name };
}

export function isSameOwner(a: Owner, b: Owner): boolean {
  return a.role === b.role && a.name === b.name;
}

export function machinesOf(machines: readonly Machine[], { role, name }: Owner): readonly Machine[] {
  return machines.filter((machine) => machine.role === role && machine.owner === name);
}

export function roleOf(kind: OwnerKind): MachineRole {
  return kind === 'KubeadmControlPlane' ? 'control-plane' : 'worker';
}

/** Returns the owner in the form that commands take, for example "machinedeployment/demo-md-0". */
export function describeOwner({ role, name }: Owner): string {
  return `${kindOf(role).toLowerCase()}/${name}`;
}

export function findDesired(
  { controlPlane, machineDeployments }: DesiredCluster,
  { role, name }: Owner,
): DesiredControlPlane | DesiredMachineDeployment | undefined {
  if (role === 'control-plane') return controlPlane.name === name ? controlPlane : undefined;
  return machineDeployments.find((deployment) => deployment.name === name);
}

/** Returns the specification of a Machine's owner. Undefined: its MachineDeployment was removed from the manifest. */
export function findOwner(
  desired: DesiredCluster,
  machine: Pick<Machine, 'role' | 'owner'>,
): DesiredControlPlane | DesiredMachineDeployment | undefined {
  return machine.role === 'control-plane' ? desired.controlPlane : findDesired(desired, { role: 'worker', name: machine.owner });
}

/** Returns the specification of a Machine's owner, from before the current operation if the manifest no longer has that owner. */
export function findOwnerOrPrevious(
  { desired, previous = desired }: { readonly desired: DesiredCluster; readonly previous?: DesiredCluster },
  machine: Pick<Machine, 'role' | 'owner'>,
): DesiredControlPlane | DesiredMachineDeployment | undefined {
  return findOwner(desired, machine) ?? findOwner(previous, machine);
}

export function ownersIn(desired: DesiredCluster): readonly Owner[] {
  return [ownerOfControlPlane(desired), ...desired.machineDeployments.map(({ name }): Owner => ({ role: 'worker', name }))];
}

/** Returns the specification with `change` applied to the control plane and to each MachineDeployment. */
export function mapOwners(
  desired: DesiredCluster,
  change: <Wanted extends DesiredControlPlane | DesiredMachineDeployment>(wanted: Wanted, owner: Owner) => Wanted,
): DesiredCluster {
  return {
    ...desired,
    controlPlane: change(desired.controlPlane, ownerOfControlPlane(desired)),
    machineDeployments: desired.machineDeployments.map((deployment) => change(deployment, { role: 'worker', name: deployment.name })),
  };
}
