import type { Host } from '../../domain/hosts/host.ts';
import type { SshTarget } from '../seams/command-runner.ts';

export type HostLogin = Pick<Host, 'name' | 'address' | 'port' | 'user' | 'hostKey'>;

/** Stands in for the cluster UID in an SSH target, so that the login uses the host's key from the inventory, not a cluster's key. */
const inventoryUid = 'hosts';

/**
 * Returns the SSH target for a host itself, regardless of the Machine on it. The login needs the SSH key that the user gave for this host.
 */
export function hostTarget({ name, address, port, user, hostKey }: HostLogin): SshTarget {
  return { clusterUid: inventoryUid, machine: name, machineUid: name, host: address, port, user, hostKey };
}
