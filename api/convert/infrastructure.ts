import { defined } from '../defined.ts';
import type { ClusterNetwork, DesiredEndpoint, FailureDomain, HostRequirements, MachineInfrastructure } from '../desired-cluster.ts';
import { findManifest, findReferred } from '../read/find-manifest.ts';
import { INFRASTRUCTURE_CLUSTERS, MACHINE_TEMPLATES } from '../kinds.ts';
import type { Resource } from '../read/read-resources.ts';
import type { SSHMachineTemplateManifest } from '../schema/ssh.ts';
import { withoutEmpty } from '../generate/without-empty.ts';

type Reference = { readonly kind: string; readonly name: string };

/** Converts the referenced machine template, of any kind, to the infrastructure settings of a Machine. */
export const convertMachine = (resources: readonly Resource[], reference: Reference): MachineInfrastructure => {
  const machine = findReferred(resources, MACHINE_TEMPLATES, reference).spec.template.spec;
  if ('ssh' in machine) {
    return { ssh: convertRequirements(machine.ssh), extraMounts: [], ...withoutEmpty({ preLoadImages: machine.preLoadImages }) };
  }
  const inMemory = 'inMemory' in machine ? machine.inMemory : undefined;
  const { customImage, extraMounts, preLoadImages } = machine;
  return {
    ...defined({ inMemory, customImage }),
    extraMounts: (extraMounts ?? []).map(({ hostPath, containerPath, readOnly }) => ({
      hostPath,
      containerPath,
      readOnly: readOnly ?? false,
    })),
    ...withoutEmpty({ preLoadImages }),
  };
};

/** Returns which hosts a Machine may use. An empty selector selects all hosts, as a missing one does, and is left out. */
const convertRequirements = ({
  pool,
  hostSelector,
  parameters,
}: SSHMachineTemplateManifest['spec']['template']['spec']['ssh']): HostRequirements =>
  withoutEmpty({ pool, hostSelector: withoutEmpty({ ...hostSelector }), parameters });

export const convertFailureDomains = (resources: readonly Resource[], reference: Reference): readonly FailureDomain[] =>
  Object.entries(findReferred(resources, INFRASTRUCTURE_CLUSTERS, reference).spec?.failureDomains ?? {})
    .map(([name, { controlPlane, attributes }]) => ({ name, controlPlane: controlPlane ?? false, ...withoutEmpty({ attributes }) }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));

/** Returns the endpoint of an SSHCluster; undefined for Docker, where Slipway makes the endpoint. */
export const convertEndpoint = (
  resources: readonly Resource[],
  { kind, name }: Reference,
  { apiServerPort }: ClusterNetwork,
): DesiredEndpoint | undefined => {
  if (kind !== 'SSHCluster') return undefined;
  const { controlPlaneEndpoint, loadBalancer } = findManifest(resources, kind, name).spec ?? {};
  if (controlPlaneEndpoint === undefined) return undefined;
  const host = controlPlaneEndpoint.host.toLowerCase();
  return {
    host,
    port: controlPlaneEndpoint.port ?? apiServerPort,
    ...defined({
      loadBalancer: loadBalancer && { hosts: loadBalancer.hosts, virtualRouterID: loadBalancer.virtualRouterID ?? lastNumber(host) },
    }),
  };
};

/**
 * Default virtual router ID: the last number of the endpoint's address. It mostly differs between clusters of one
 * network, because their addresses differ. VRRP does not allow 0, so 255 takes its place.
 */
const lastNumber = (address: string): number => Number(address.split('.').at(-1)) || 255;
