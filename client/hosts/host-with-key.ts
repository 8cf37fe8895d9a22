import { defined } from '../../api/defined.ts';
import type { WantedHost } from '../../api/host-pool.ts';
import type { DescribedHost } from '../../domain/hosts/match-host.ts';
import { unlockKey, type AskPassphrase } from './unlock-key.ts';

/** A host to add to the inventory, with the private keys for it and its jump host. `place`: where the user listed the host, for messages. */
export type HostWithKey = { readonly described: DescribedHost; readonly key: string; readonly jumpKey?: string; readonly place: string };

/** Converts a host of an SSHHostPool to the form that is sent to the inventory. `key`, `jumpKey`: private SSH keys that the pool names. */
export function describeWanted({ privateKey, hostKeyFingerprint, hostKey = hostKeyFingerprint, jumpHost: jump, ...host }: WantedHost): {
  readonly described: DescribedHost;
  readonly key?: string;
  readonly jumpKey?: string;
} {
  const jumpHost = jump && { address: jump.address, port: jump.port, user: jump.user };
  return {
    described: { ...host, isWhole: true, ...defined({ hostKey, jumpHost, jumpHostKey: jump?.hostKey }) },
    ...defined({ jumpKey: jump?.privateKey }),
    ...(privateKey !== undefined && 'plain' in privateKey ? { key: privateKey.plain } : {}),
  };
}

/**
 * Decrypts the keys that hosts have from the Secrets of a manifest.
 * @throws UsageError
 */
export async function unlockHosts(hosts: readonly HostWithKey[], ask: AskPassphrase | undefined): Promise<readonly HostWithKey[]> {
  const unlocked: HostWithKey[] = [];
  for (const host of hosts) {
    const key = await unlockKey(host.key, `the SSH key (${host.place})`, ask);
    const jumpKey = host.jumpKey && (await unlockKey(host.jumpKey, `the jump host's key (${host.place})`, ask));
    unlocked.push({ ...host, key, ...defined({ jumpKey }) });
  }
  return unlocked;
}
