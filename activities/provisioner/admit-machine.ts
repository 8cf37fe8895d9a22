import { defined } from '../../api/defined.ts';
import type { JumpLogin, ProvisionedPool } from '../../api/host-pool.ts';
import { replaceHostKeyScript } from '../../domain/hosts/first-contact.ts';
import { findBastion, isBastion, nodeLabelsOf, type Order } from '../../domain/hosts/order.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { asJumpLogin } from '../../domain/hosts/jump-host.ts';
import { addHost, withKey } from '../hosts/add-host.ts';
import { hostTarget } from '../hosts/host-target.ts';
import type { Inventory } from '../hosts/inventory.ts';
import { NoHostKeyError, readHostKey } from '../hosts/read-host-key.ts';
import { SshError } from '../ssh/errors.ts';
import { parsePinnedHostKey } from '../ssh/host-key.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { scrub } from '../../domain/secrets/scrub.ts';

/** Result of one attempt to add a new machine to the inventory. `notYet`: it may still be booting. `unfit`: waiting does not help. */
export type Admission = { readonly outcome: 'added' } | { readonly outcome: 'notYet' | 'unfit'; readonly reason: string };

/**
 * Tries once to add a newly provisioned machine to the inventory. First replaces the SSH host key that came from its cloud-init user data.
 * The store has both the old and the new key, so a retry accepts either.
 */
export async function admitMachine(
  { inventory, now }: { readonly inventory: Inventory; readonly now: () => number },
  { pool, order, machine }: { readonly pool: ProvisionedPool; readonly order: Order; readonly machine: NonNullable<Order['machine']> },
  signal: AbortSignal,
): Promise<Admission> {
  const { login, firstHostKey, hostKey } = await inventory.pools.ensureKeys(order);
  const reached = { name: order.id, address: machine.address, port: machine.port, user: pool.user };
  const jumpHost = order.isBehindBastion === true ? await loadBastion(inventory, order) : pool.jumpHost;
  if (order.isBehindBastion === true && jumpHost === undefined) return { outcome: 'notYet', reason: 'its cluster has no bastion' };
  const jump = jumpHost && inventory.jumpHosts.through(jumpHost);
  try {
    const { fingerprint } = await readHostKey({ host: machine.address, port: machine.port, timeoutMs: 10_000, jump });
    if (fingerprint === parsePinnedHostKey(firstHostKey.publicKey).fingerprint) {
      const host = { ...reached, hostKey: firstHostKey.publicKey };
      const { exitCode, stdout, stderr } = await withKey({ privateKey: login.privateKey, hostKey: host.hostKey, jump }, (runner) =>
        runner.run(hostTarget(host), replaceHostKeyScript, { signal, timeoutMs: pool.provisioner.timeoutMs, input: hostKey.privateKey }),
      );
      if (exitCode !== 0) return { outcome: 'notYet', reason: `replacing its host key failed: ${lastLines(scrub(stderr || stdout), 1)}` };
      // No `addHost` follows that would confirm a bastion's new key, so the next attempt does.
      if (isBastion(order)) return { outcome: 'notYet', reason: 'it still shows the host key from its user data' };
    } else if (fingerprint !== parsePinnedHostKey(hostKey.publicKey).fingerprint) {
      return {
        outcome: 'notYet',
        reason: `it shows the host key ${fingerprint}, not the one that Slipway put into its user data; check that its image runs cloud-init`,
      };
    }
  } catch (error) {
    if (error instanceof NoHostKeyError || error instanceof SshError) return { outcome: 'notYet', reason: error.message };
    throw error;
  }
  const { spec, cluster } = order;
  const ordered = {
    spec: spec.hash,
    cluster: cluster.name,
    machineId: machine.id,
    since: machine.at,
    nodeLabels: nodeLabelsOf(spec),
    ...defined({ providerID: machine.providerID }),
  };
  if (isBastion(order)) {
    const host: Host = { ...reached, pool: pool.name, hostKey: hostKey.publicKey, labels: {}, ordered: { ...ordered, isBastion: true } };
    await addBastion(inventory, order, host, login.privateKey);
    return { outcome: 'added' };
  }
  const added = await addHost({
    inventory,
    described: {
      ...reached,
      pool: pool.name,
      hostKey: hostKey.publicKey,
      labels: spec.parameters.labels ?? {},
      isWhole: true,
      ...defined({
        failureDomain: spec.failureDomain,
        packageRepository: pool.packageRepository,
        jumpHost,
        jumpHostKey: jumpHost?.hostKey,
      }),
    },
    ordered,
    privateKey: login.privateKey,
    jumpKey: jumpHost?.privateKey,
    trustOnFirstUse: false,
    signal,
    now,
  });
  if ('refused' in added) return { outcome: 'notYet', reason: added.refused.what };
  const failures = (added.host.findings ?? []).filter(({ severity }) => severity === 'failure');
  return failures.length === 0 ? { outcome: 'added' } : { outcome: 'unfit', reason: failures.map(({ message }) => message).join('; ') };
}

async function listOrdersBeside(inventory: Inventory, { pool, cluster }: Order): Promise<readonly Order[]> {
  const state = (await inventory.pools.list()).find(({ name }) => name === pool);
  return state?.orders.filter((order) => order.cluster.uid === cluster.uid) ?? [];
}

/** Returns the login to the bastion of an order's cluster, or undefined if no bastion is ready. */
async function loadBastion(inventory: Inventory, order: Order): Promise<JumpLogin | undefined> {
  const bastion = findBastion(order.cluster, await listOrdersBeside(inventory, order));
  if (bastion?.phase !== 'ready') return undefined;
  return asJumpLogin((await inventory.find(bastion.id)).host, await inventory.loadKey(bastion.id));
}

/** Stores a bastion, and makes it the jump host of the hosts that were behind the cluster's former bastion. */
async function addBastion(inventory: Inventory, order: Order, bastion: Host, privateKey: string): Promise<void> {
  await inventory.save(bastion, privateKey);
  const behind = (await listOrdersBeside(inventory, order)).filter(({ isBehindBastion, phase }) => isBehindBastion && phase !== 'leaving');
  for (const { host } of await inventory.list()) {
    if (behind.some(({ id }) => id === host.name)) await inventory.save(host, undefined, asJumpLogin(bastion, privateKey));
  }
}
