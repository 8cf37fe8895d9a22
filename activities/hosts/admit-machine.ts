import { defined } from '../../api/defined.ts';
import type { JumpLogin, ProvisionedPool } from '../../api/host-pool.ts';
import { findBastion, isBastion, nodeLabelsOf, type Order } from '../../domain/hosts/order.ts';
import { findObstacles } from '../../domain/hosts/choose-hosts.ts';
import type { Host } from '../../domain/hosts/host.ts';
import type { HostFinding } from '../../domain/hosts/host-finding.ts';
import { asJumpLogin } from '../../domain/hosts/jump-host.ts';
import { addHost } from './add-host.ts';
import { replaceFirstHostKey } from './first-contact.ts';
import type { Inventory } from './inventory.ts';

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
  const { timeoutMs } = pool.provisioner;
  const key = await replaceFirstHostKey(
    { host: reached, firstHostKey, hostKey, privateKey: login.privateKey, jump, timeoutMs, isOrdered: true },
    signal,
  );
  if (typeof key === 'object') return { outcome: 'notYet', reason: key.reason };
  // No `addHost` follows that would confirm a bastion's new key, so the next attempt does.
  if (key === 'replaced' && isBastion(order)) return { outcome: 'notYet', reason: 'it still shows the host key from its user data' };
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
        nodeAddress: pool.nodeNetwork,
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
  const failures = [
    ...(added.host.findings ?? []).filter(({ severity }) => severity === 'failure'),
    ...(await findClosedFirewall(inventory, order, added.host)),
  ];
  return failures.length === 0 ? { outcome: 'added' } : { outcome: 'unfit', reason: failures.map(({ message }) => message).join('; ') };
}

/**
 * Returns the findings of a firewall that blocks ports which the ordered Machine needs. Returns none if the cluster has such a Machine on
 * a host with a firewall already, because its own commands may open the ports.
 */
async function findClosedFirewall(inventory: Inventory, { cluster, spec: { role } }: Order, { ordered: _ordered, ...host }: Host) {
  const closed = findObstacles({ role, requirements: {} }, host).filter(isOfFirewall);
  const others = closed.length === 0 ? [] : await inventory.listOf(cluster);
  return others.some((other) => other.claim?.made?.role === role && other.host.findings?.some(isOfFirewall)) ? [] : closed;
}

const isOfFirewall = ({ check }: HostFinding): boolean => check === 'firewall';

async function listOrdersBeside(inventory: Inventory, { pool, cluster }: Order): Promise<readonly Order[]> {
  const state = (await inventory.pools.list({ pool })).find(({ name }) => name === pool);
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
