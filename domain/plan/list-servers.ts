import { type DesiredCluster, type KnownParameters } from '../../api/desired-cluster.ts';
import type { ProjectedStep } from './project-step.ts';

/** The parameter `serverType` of each pool that has one, by the pool's name. */
export type ServerTypes = Readonly<Record<string, string>>;

export function listServerTypes(pools: readonly { readonly name: string; readonly parameters: KnownParameters }[]): ServerTypes {
  return Object.fromEntries(
    pools.flatMap(({ name, parameters: { serverType } }) => (typeof serverType === 'string' ? [[name, serverType]] : [])),
  );
}

/** Says how many servers of which type a cluster has once a plan is done. Undefined if its pools name no types. */
export function describeServers(desired: DesiredCluster, steps: readonly ProjectedStep[], types: ServerTypes): string | undefined {
  const owners = [desired.controlPlane, ...desired.machineDeployments];
  const servers = owners.flatMap(({ replicas, infrastructure: { ssh } }) => {
    const type = ssh?.parameters?.['serverType'] ?? types[ssh?.pool ?? ''];
    return typeof type === 'string' ? Array.from({ length: replicas }, () => type) : [];
  });
  if (servers.length === 0) return undefined;
  const counts = [...Map.groupBy(servers, (type) => type)].map(
    ([type, { length }]) => `${length} ${length === 1 ? 'server' : 'servers'} of type ${type}`,
  );
  const idle = steps.some(({ kind }) => kind === 'RemoveMachine') ? "; a removed Machine's server stays for the pool's idleTimeout" : '';
  return `${[...counts, ...(desired.endpoint?.ordered === undefined ? [] : ['a load balancer'])].join(', ')}${idle}`;
}
