import type { JumpHost, JumpLogin } from '../../api/host-pool.ts';
import { describeAddress } from '../network/reach.ts';
import type { ClusterIdentity } from '../state/identity.ts';
import type { Host, HostEntry } from './host.ts';
import type { DescribedHost } from './match-host.ts';
import { sshFingerprint } from './ssh-fingerprint.ts';

/** Formats a jump host as ssh's option -J takes it: "ann@192.0.2.1", or "ann@192.0.2.1:2222". */
export function describeJumpHost({ user, address, port }: Omit<JumpHost, 'hostKey'>): string {
  return `${user}@${describeAddress({ host: address, port }).replace(/:22$/, '')}`;
}

export function asJumpLogin({ address, port, user, hostKey }: JumpHost, privateKey: string): JumpLogin {
  return { address, port, user, hostKey, privateKey };
}

/**
 * Returns the described jump host if its host key is known without a connection: the key that the user gave, else one that the inventory
 * has pinned for this address, first of all for `known`. A fingerprint must match, so that a reinstalled jump host can be pinned again.
 */
export function pinKnownJumpHost(
  { jumpHost, jumpHostKey: given, user }: DescribedHost,
  known: Host | undefined,
  entries: readonly HostEntry[],
): JumpHost | undefined {
  if (typeof jumpHost !== 'object') return undefined;
  const { address, port } = jumpHost;
  const pinned = [known?.jumpHost, ...entries.map(({ host }) => host.jumpHost)].flatMap((other) =>
    other?.address === address && other.port === port ? [other.hostKey] : [],
  );
  const hostKey = given?.startsWith('SHA256:') === true ? pinned.find((key) => sshFingerprint(key) === given) : (given ?? pinned[0]);
  return hostKey === undefined ? undefined : { address, port, user: jumpHost.user ?? user, hostKey };
}

/** Returns the hosts of a cluster's endpoint and control plane, whose jump hosts also lead to its API servers. */
export function findApiHosts(entries: readonly HostEntry[], { uid }: Pick<ClusterIdentity, 'uid'>): readonly Host[] {
  return entries
    .filter(({ claim }) => claim?.cluster.uid === uid && (claim.machine === undefined || claim.made?.role === 'control-plane'))
    .map(({ host }) => host);
}

/** Returns one host for each jump host that these hosts use. */
export function onePerJumpHost(hosts: readonly Host[]): readonly Host[] {
  return [...new Map(hosts.flatMap((host) => (host.jumpHost === undefined ? [] : [[describeJumpHost(host.jumpHost), host]]))).values()];
}
