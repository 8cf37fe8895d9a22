import type { Host } from '../../domain/hosts/host.ts';
import type { SshTarget } from '../seams/command-runner.ts';

export type HostLogin = Pick<Host, 'name' | 'address' | 'port' | 'user' | 'hostKey'>;

/** Placeholder for the cluster UID in an SSH target. It selects the host's own login key from the inventory instead of a cluster's key. */
const inventoryUid = 'hosts';

/**
 * Returns the SSH target for work on the host itself, whichever Machine it carries. Its runner must use the key that
 * the user gave for this host.
 */
export function hostTarget({ name, address, port, user, hostKey }: HostLogin): SshTarget {
  return { clusterUid: inventoryUid, machine: name, machineUid: name, host: address, port, user, hostKey };
}
