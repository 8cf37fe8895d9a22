import { defined } from '../defined.ts';
import type { ClusterNetwork, DesiredEndpoint, FailureDomain, HostRequirements, MachineInfrastructure } from '../desired-cluster.ts';
import { defaultRouterID, ORDERED_LOAD_BALANCERS } from '../own-endpoint.ts';
import { findManifest, findReferred } from '../read/find-manifest.ts';
import { INFRASTRUCTURE_CLUSTERS, MACHINE_TEMPLATES } from '../kinds.ts';
import type { Resource } from '../read/read-resources.ts';
import { withoutEmpty } from '../generate/without-empty.ts';
import { isImageOfKind } from '../validation/images.ts';
import { convertOpenStackEndpoint, findOpenStackPool } from './openstack.ts';
import type { Target } from '../schema/references.ts';
import type { Manifests } from '../schema/manifests.ts';

/** Converts the referenced machine template, of any kind, to the infrastructure settings of a Machine. */
export const convertMachine = (resources: readonly Resource[], reference: Target): MachineInfrastructure => {
  const machine = findReferred(resources, MACHINE_TEMPLATES, reference).spec.template.spec;
  if ('identityRef' in machine) {
    return { ssh: { pool: findOpenStackPool(resources), ...withoutEmpty({ parameters: machine.parameters }) }, extraMounts: [] };
  }
  if ('ssh' in machine) {
    return { ssh: convertRequirements(machine.ssh), extraMounts: [], ...withoutEmpty({ preLoadImages: machine.preLoadImages }) };
  }
  const inMemory = 'inMemory' in machine ? machine.inMemory : undefined;
  const { customImage, extraMounts, preLoadImages } = machine;
  return {
    ...defined({ inMemory, customImage: isImageOfKind(customImage ?? '') ? undefined : customImage }),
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
}: Manifests['SSHMachineTemplate']['spec']['template']['spec']['ssh']): HostRequirements =>
  withoutEmpty({ pool, hostSelector: withoutEmpty({ ...hostSelector }), parameters });

export const convertFailureDomains = (resources: readonly Resource[], reference: Target): readonly FailureDomain[] => {
  const { spec } = findReferred(resources, INFRASTRUCTURE_CLUSTERS, reference);
  if (spec !== undefined && 'zones' in spec) return spec.zones.toSorted().map((name) => ({ name, controlPlane: true }));
  return Object.entries(spec?.failureDomains ?? {})
    .map(([name, { controlPlane, attributes }]) => ({ name, controlPlane: controlPlane ?? false, ...withoutEmpty({ attributes }) }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
};

/** Returns the endpoint of an SSHCluster or OpenStackCluster; undefined for Docker, where Slipway makes the endpoint. */
export const convertEndpoint = (
  resources: readonly Resource[],
  { kind, name }: Target,
  { apiServerPort }: ClusterNetwork,
): DesiredEndpoint | undefined => {
  const ofCluster = findManifest(resources, 'Cluster').spec.controlPlaneEndpoint;
  if (kind === 'OpenStackCluster') {
    const spec = { ...findManifest(resources, kind, name).spec, ...defined({ host: ofCluster?.host, port: ofCluster?.port }) };
    return convertOpenStackEndpoint(resources, spec, apiServerPort);
  }
  if (kind !== 'SSHCluster') return undefined;
  const { controlPlaneEndpoint: own, loadBalancer } = findManifest(resources, kind, name).spec ?? {};
  const controlPlaneEndpoint = ofCluster === undefined ? own : { ...own, ...ofCluster };
  if (loadBalancer?.pool !== undefined) {
    const ordered = { pool: loadBalancer.pool, replicas: ORDERED_LOAD_BALANCERS };
    return { ...defined({ host: controlPlaneEndpoint?.host.toLowerCase() }), port: controlPlaneEndpoint?.port ?? apiServerPort, ordered };
  }
  if (controlPlaneEndpoint === undefined) return undefined;
  const host = controlPlaneEndpoint.host.toLowerCase();
  const virtualRouterID = loadBalancer?.virtualRouterID ?? defaultRouterID(host);
  return {
    host,
    port: controlPlaneEndpoint.port ?? apiServerPort,
    ...defined({
      loadBalancer: loadBalancer?.hosts && { hosts: loadBalancer.hosts, virtualRouterID },
      onControlPlanes: loadBalancer?.onControlPlanes === true ? { virtualRouterID } : undefined,
    }),
  };
};
