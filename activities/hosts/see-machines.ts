import { isDeepStrictEqual } from 'node:util';
import { defined } from '../../api/defined.ts';
import type { ProvisionedPool } from '../../api/host-pool.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { judgeListing, knownMachines } from '../../domain/hosts/judge-listing.ts';
import { isOrderOf, type ListedMachine, type Order, type PoolState } from '../../domain/hosts/order.ts';
import { sshFingerprint } from '../../domain/hosts/ssh-fingerprint.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Inventory } from './inventory.ts';
import { NoHostKeyError, readHostKey } from './read-host-key.ts';
import type { Jump } from '../ssh/connection.ts';
import { callProvisioner } from './call-provisioner.ts';
import { PoolRefusedError, ProvisionerError } from './pool-errors.ts';

/** Returns the pool's parameters and Slipway's tags for a request to the provisioner. */
export function about(
  { installation, pool }: { readonly installation: string; readonly pool: ProvisionedPool },
  { cluster, order }: { readonly cluster?: ClusterIdentity; readonly order?: Order },
) {
  const tags = { 'slipway-installation': installation, 'slipway-pool': pool.name };
  return {
    parameters: pool.provisioner.parameters,
    tags: { ...tags, ...defined({ 'slipway-cluster': cluster?.uid, 'slipway-order': order?.id }) },
  };
}

/** Returns `known` of a ListRequest. */
export function listKnown(orders: readonly Order[]) {
  return orders.flatMap(({ id: order, machine }) => (machine === undefined ? [] : { order, id: machine.id }));
}

/**
 * Lists the machines of one cluster. Also checks their names, because a provisioner may ignore the cluster's tag in a ListRequest, and
 * callers delete machines that have no order. @throws ProvisionerError
 */
export async function listOfCluster(
  pool: ProvisionedPool,
  {
    cluster,
    installation,
    orders = [],
  }: { readonly cluster: ClusterIdentity; readonly installation: string; readonly orders?: readonly Order[] },
  signal: AbortSignal,
): Promise<readonly ListedMachine[]> {
  const request = { ...about({ installation, pool }, { cluster }), known: listKnown(orders) };
  const { machines } = await callProvisioner(pool, { kind: 'ListRequest', ...request }, signal);
  return machines.filter(({ order }) => isOrderOf(cluster, order)).map((machine) => ({ ...machine, cluster }));
}

/** Lists a pool's machines, also those of recovered clusters, which have the tag of another installation. @throws ProvisionerError */
export async function listOfPool(
  { pools: { installation: own } }: Inventory,
  { pool, state }: { readonly pool: ProvisionedPool; readonly state: PoolState },
  signal: AbortSignal,
): Promise<{ readonly machines: readonly ListedMachine[]; readonly answersPower: boolean; readonly keepsPrepared: boolean }> {
  const request = { kind: 'ListRequest', ...about({ installation: own, pool }, {}), known: listKnown(state.orders) } as const;
  const answer = await callProvisioner(pool, request, signal);
  const machines: ListedMachine[] = answer.machines;
  for (const { cluster, installation = own } of state.uses) {
    if (installation !== own) machines.push(...(await listOfCluster(pool, { cluster, installation }, signal)));
  }
  // A recovered cluster's machine is found by its ID, and then again by its tags.
  return {
    machines: [...new Map(machines.map((each) => [`${each.order} ${each.id}`, each])).values()],
    answersPower: answer.answersPower === true,
    keepsPrepared: answer.keepsPrepared === true,
  };
}

/** True if a server at the host's address shows the host's key, which proves that the machine exists. */
export async function showsItsKey({ address: host, port, hostKey }: Host, jump: Jump | undefined): Promise<boolean> {
  try {
    return (await readHostKey({ host, port, jump, timeoutMs: 5_000 })).fingerprint === sshFingerprint(hostKey);
  } catch (error) {
    if (error instanceof NoHostKeyError) return false;
    throw error;
  }
}

/** Returns the hosts of these orders that answer. */
export async function findRunning(inventory: Inventory, orders: readonly Order[]): Promise<readonly Host[]> {
  const hosts = (await inventory.list()).map(({ host }) => host).filter(({ name }) => orders.some(({ id }) => id === name));
  return (await Promise.all(hosts.map(async (host) => ((await showsItsKey(host, await inventory.findJump(host))) ? [host] : [])))).flat();
}

/** Time for the listing of a changed pool, while a user waits. */
const checkTimeoutMs = 15_000;

/**
 * Refuses a changed pool that finds none of the stored pool's machines. Accepts one whose program fails or is slow, because the pool's
 * workflow reports that, and checks again before it takes a machine for gone. @throws PoolRefusedError
 */
export async function refuseBlindPool(inventory: Inventory, pool: ProvisionedPool, signal: AbortSignal): Promise<void> {
  const state = (await inventory.pools.list()).find(({ name }) => name === pool.name);
  if (state === undefined || knownMachines(state).length === 0 || isDeepStrictEqual(await inventory.pools.load(pool.name), pool)) return;
  const timeout = AbortSignal.timeout(checkTimeoutMs);
  const listed = await listOfPool(inventory, { pool, state }, AbortSignal.any([signal, timeout])).catch((error: unknown) => {
    if (error instanceof ProvisionerError || timeout.aborted) return undefined;
    throw error;
  });
  const { seen: _ofStoredPool, ...unproven } = state;
  const [reason] = listed === undefined ? [] : judgeListing(unproven, listed.machines, Date.now()).reasons;
  if (reason !== undefined) throw new PoolRefusedError(`the changed ${reason}. No pool was changed.`);
}

/**
 * Takes the owner's word that all that a pool has made is deleted, or, while a machine answers, all of its deleted clusters. Returns false if
 * there is no such pool. @throws PoolRefusedError
 */
export async function forgetMachines(inventory: Inventory, name: string): Promise<boolean> {
  const state = (await inventory.pools.list()).find((pool) => pool.name === name);
  if (state === undefined) return false;
  const [running] = await findRunning(inventory, state.orders);
  const leaving = state.uses.flatMap(({ phase, cluster }) => (phase === 'leaving' ? cluster.uid : []));
  if (running !== undefined && leaving.length > 0) return inventory.pools.noteGone(name, leaving).then(() => true);
  if (running !== undefined) {
    throw new PoolRefusedError(
      `machine ${running.name} of pool ${name} still answers at ${running.address}. Nothing was changed. Delete it, or store a credential of its project: slipway host import -f FILE`,
    );
  }
  const orders = knownMachines(state).map(({ id }) => id);
  await inventory.pools.noteGone(name, orders, state.savedAt);
  const { unknown = [], answersPower } = state.listing ?? {};
  await inventory.pools.saveListing(name, { at: 0, unknown, missing: [], ...defined({ answersPower }) });
  return true;
}
