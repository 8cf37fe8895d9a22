import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { NAME_LENGTHS } from '../../api/limits.ts';
import { checkMachineNameLength, checkName } from '../../api/validation/names.ts';

/**
 * Renames a cluster in its specification. A control plane or MachineDeployment whose name starts with the cluster's name is renamed too,
 * because Machines, Nodes and containers are named after it.
 */
export function renameCluster(desired: DesiredCluster, name: string): DesiredCluster {
  const rename = <T extends { readonly name: string }>(owner: T): T => {
    if (owner.name !== desired.name && !owner.name.startsWith(`${desired.name}-`)) return owner;
    return { ...owner, name: `${name}${owner.name.slice(desired.name.length)}` };
  };
  const { controlPlane, machineDeployments, remediation, mirror } = desired;
  const changes = Object.entries(mirror?.changes ?? {}).map(([owner, bounds]) => [rename({ name: owner }).name, bounds] as const);
  const healthChecks = remediation?.healthChecks?.map((check) => ({ ...check, owners: check.owners.map(rename) }));
  return {
    ...desired,
    name,
    controlPlane: rename(controlPlane),
    machineDeployments: machineDeployments.map(rename),
    ...(mirror && { mirror: { changes: Object.fromEntries(changes) } }),
    ...(healthChecks === undefined ? {} : { remediation: { ...remediation, healthChecks } }),
  };
}

/** Returns why a cluster cannot have this name, by the rules for manifests. Empty: it can. */
export function nameProblems(desired: DesiredCluster, name: string): readonly string[] {
  const { controlPlane, machineDeployments } = renameCluster(desired, name);
  const deployments = machineDeployments.map((deployment) => deployment.name);
  const twice = deployments.filter((each, index) => deployments.indexOf(each) !== index);
  return [
    ...wrong('cluster', name, NAME_LENGTHS.cluster),
    ...wrong('KubeadmControlPlane', controlPlane.name, NAME_LENGTHS.controlPlane),
    ...deployments.flatMap((deployment) => wrong('MachineDeployment', deployment, NAME_LENGTHS.machineDeployment)),
    ...[controlPlane, ...machineDeployments].flatMap((owner) => {
      const found = checkMachineNameLength(name, owner);
      return found === undefined ? [] : [`the machineNaming of ${owner.name} ${found.message}; choose a shorter name`];
    }),
    ...twice.map((each) => `two MachineDeployments would be called ${each}`),
  ];
}

function wrong(kind: string, name: string, longest: number): readonly string[] {
  const found = checkName(longest)(name);
  return found === undefined ? [] : [`${kind} ${name}: ${found.message}; ${found.expected}`];
}
