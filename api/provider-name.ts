import type { MachineInfrastructure } from './desired-cluster.ts';

export type ProviderName = 'docker' | 'simulator' | 'ssh';

/** Returns the provider that the machine template asks for. It never changes during the life of a cluster. */
export function providerOf({ inMemory, ssh }: Pick<MachineInfrastructure, 'inMemory' | 'ssh'>): ProviderName {
  if (ssh !== undefined) return 'ssh';
  return inMemory === undefined ? 'docker' : 'simulator';
}

/** Returns the name of the host pool that Slipway creates for a cluster on OpenStack. */
export const nameOpenStackPool = (cluster: string): string => `${cluster}-openstack`;

export const openStackProviderID = (server: string): string => `openstack:///${server}`;
