import type { BootstrapUser } from '../../api/desired-cluster.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { renderUsers } from '../../domain/kubeadm/render-users.ts';
import { publicKeyOf } from '../pki/ssh-keys.ts';
import type { HostDeps } from './inventory.ts';
import { createRunOnHost } from './run-on-host.ts';

/** The users that a host should have, with the password hash of each. */
export type WantedUsers = { readonly users: readonly BootstrapUser[]; readonly passwords: readonly (string | undefined)[] };

export const noUsers: WantedUsers = { users: [], passwords: [] };

/** Gives a host these users, and takes back what Slipway has granted there beyond them. Idempotent. @throws SshError, CommandFailedError */
export async function setUsers({ inventory, runner }: HostDeps, host: Host, wanted: WantedUsers, signal: AbortSignal): Promise<void> {
  const [, key = ''] = publicKeyOf(await inventory.loadKey(host.name)).split(' ');
  const earlier = await inventory.listEverUsers(host.name);
  const input = renderUsers(wanted.users, wanted.passwords, { login: { user: host.user, key }, earlier });
  await createRunOnHost(runner)(host, "setting the manifest's users", 'sh', { input, signal, timeoutMs: 120_000 });
}
