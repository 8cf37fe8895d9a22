import type { Machine } from '../../domain/state/machine.ts';
import type { ClusterAllocation } from '../../domain/network/cluster-network.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';

/** A cluster's identity together with its network, addresses and ports. */
export type ClusterScope = { readonly cluster: ClusterIdentity; readonly allocation: ClusterAllocation };

export type MachineTask = ClusterScope & { readonly machine: Machine };

/** `renewedAt` is the last `renewTime` of the Machine's Lease. Undefined: the worker has seen it renewed, and only cleans up. */
export type FenceTask = ClusterScope & { readonly machine: string; readonly renewedAt?: string };
