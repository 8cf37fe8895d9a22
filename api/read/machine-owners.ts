import { findResource, ofKind, type Resource } from './read-resources.ts';
import { labelsOfMachines } from '../machine-labels.ts';
import type { HealthCheckedOwner } from '../remediation.ts';

type LabelledOwner = HealthCheckedOwner & { readonly labels: Readonly<Record<string, string>> };

/** Returns the manifest's KubeadmControlPlane and MachineDeployments (sorted by name), each with the labels that its Machines get. */
export const listMachineOwners = (resources: readonly Resource[]): readonly LabelledOwner[] => {
  const cluster = findResource(resources, 'Cluster')?.name ?? '';
  const label = (owner: HealthCheckedOwner, template?: LabelledOwner['labels']): LabelledOwner => ({
    ...owner,
    labels: labelsOfMachines(cluster, owner, template),
  });
  return [
    ...ofKind(resources, 'KubeadmControlPlane').map(({ name, manifest }) =>
      label({ role: 'control-plane', name }, manifest?.spec.machineTemplate.metadata?.labels),
    ),
    ...ofKind(resources, 'MachineDeployment')
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
      .map(({ name, manifest }) => label({ role: 'worker', name }, manifest?.spec.template.metadata?.labels)),
  ];
};
