import type { JumpAccess } from '../../api/host-pool.ts';
import type { HostEntry } from '../../domain/hosts/host.ts';
import { asJumpLogin } from '../../domain/hosts/jump-host.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { HostNotClaimedError } from './errors.ts';
import { type Inventory, type HostDeps } from './inventory.ts';
import { createSshKey, type SshKey } from '../pki/ssh-keys.ts';
import { hostTarget } from './host-target.ts';
import { type CommandRunner, type SshTarget } from '../seams/command-runner.ts';
import { lendKeyScript } from '../../domain/hosts/machine-scripts.ts';
import { CommandFailedError } from '../ssh/command-errors.ts';

export async function findHostOf(inventory: Inventory, cluster: ClusterIdentity, machine: string): Promise<HostEntry | undefined> {
  return (await inventory.listOf(cluster)).find(({ claim }) => claim?.machine === machine);
}

/**
 * Returns a Machine's jump host for `slipway ssh`. Only a bastion comes with its private key. The key of another jump host stays in the
 * store, because it may also give access to other clusters' hosts.
 */
export async function findJumpAccess(
  { inventory, runner }: HostDeps,
  target: Parameters<Inventory['findAt']>[0],
): Promise<JumpAccess | undefined> {
  const jumpHost = (await inventory.findAt(target))?.jumpHost;
  const own = jumpHost && (await inventory.findAt({ ...jumpHost, host: jumpHost.address }));
  if (own?.ordered?.isBastion !== true) return jumpHost;
  const key = createSshKey('slipway');
  await lendKey(runner, hostTarget(own), key);
  return asJumpLogin(own, key.privateKey);
}

/** @throws HostNotClaimedError if no host is claimed for the Machine */
export async function requireHostOf(inventory: Inventory, cluster: ClusterIdentity, machine: string): Promise<HostEntry> {
  const entry = await findHostOf(inventory, cluster, machine);
  if (entry === undefined) throw new HostNotClaimedError(undefined, { cluster, machine });
  return entry;
}

/** Lets the key log in at the target for two minutes. @throws CommandFailedError, SshError */
export async function lendKey(runner: Pick<CommandRunner, 'run'>, target: SshTarget, { publicKey }: SshKey): Promise<void> {
  const result = await runner.run(target, lendKeyScript({ user: target.user ?? 'root', publicKey }), {
    signal: AbortSignal.timeout(20_000),
    timeoutMs: 15_000,
  });
  if (result.exitCode !== 0) {
    throw new CommandFailedError({ target, what: 'admitting a key for two minutes', result, next: 'No key was issued.' });
  }
}
