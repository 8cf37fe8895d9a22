import { setTimeout as delay } from 'node:timers/promises';
import { askServingScript, reachPeerScript } from '../../domain/hosts/balancer-scripts.ts';
import type { HostRequest } from '../../domain/hosts/choose-hosts.ts';
import { decideSupply } from '../../domain/hosts/decide-orders.ts';
import { decideReplacement, isSuspect, type SeenCarrier } from '../../domain/hosts/decide-replacement.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { findSpec } from '../../domain/hosts/order.ts';
import { apiAddress } from '../../domain/network/reach.ts';
import { HostsOrderedError, NotProvisionedError } from './pool-errors.ts';
import { discardHost, requireHosts } from './order-hosts.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { EndpointNeed } from '../seams/endpoint.ts';
import { SshError, SshJumpHostError } from '../ssh/errors.ts';
import { NoHostError } from './errors.ts';
import { hostTarget } from './host-target.ts';
import type { HostDeps, Inventory } from './inventory.ts';
import { listCarriers, orderLoadBalancer } from './order-load-balancer.ts';
import { nodeAddress } from './set-up-load-balancer.ts';

/** Timeout for one question to a host. The health watch allows all of them eight seconds. */
const askTimeoutMs = 5_000;
const pollMs = 2_000;

/** What a load balancer on a provisioner's machines lacks. `failed` is undefined if the failed host has already left it. */
type Gap = {
  readonly pool: string;
  readonly replicas: number;
  readonly failed: string | undefined;
  readonly reason: string;
  /** True if the cloud has given the failed host's address to a new machine, which the inventory refuses while it has that host. */
  readonly isInTheWay?: boolean;
  /** True if another host still serves the endpoint. */
  readonly isServing: boolean;
};

/**
 * Returns what the health watch should do about a failed host. A cloud takes minutes, and a repair holds up the cluster's other steps, so
 * one short repair orders the machine and another sets it up. Meanwhile this check keeps the pool from dropping the order as unwanted.
 */
export async function checkOrderedHosts(deps: HostDeps, scope: ClusterScope, signal: AbortSignal): Promise<EndpointNeed | undefined> {
  const { inventory } = deps;
  const { cluster } = scope;
  const gap = await findGap(deps, scope, signal);
  if (gap === undefined) return undefined;
  const request = requestFrom(gap.pool);
  const pools = await inventory.pools.list(cluster);
  const { action, order, discard, reasons } = decideSupply(cluster, [request], { pools, hosts: await inventory.list() });
  const spec = findSpec(request, cluster, pools)?.spec;
  if (spec !== undefined) await inventory.pools.noteWanted(gap.pool, cluster.uid, spec);
  if (action === 'claim') return { action: 'repair', reasons: [`${gap.reason}, and its replacement is ready`] };
  if (order.length + discard.length > 0) return { action: 'repair', reasons: [`${gap.reason}, so another is ordered`] };
  if (gap.isInTheWay === true || (action === 'lack' && gap.failed !== undefined)) {
    return { action: 'repair', reasons: [`${gap.reason}, and must make room for another`] };
  }
  return { action: 'wait', reasons };
}

/**
 * Orders a machine for a failed host, and exchanges the two in the inventory once it is ready. Waits for the machine only if no host serves.
 * The failed host stays claimed until `releaseReplaced`, unless the new machine needs its room or its address.
 * @returns "pending" if another host serves and the new machine is not ready
 * @throws NotProvisionedError or NoHostError, if no host serves and the pool delivers none
 */
export async function replaceFailedHost(deps: HostDeps, scope: ClusterScope, signal: AbortSignal): Promise<'pending' | 'done'> {
  const { inventory } = deps;
  const { cluster } = scope;
  for (;;) {
    const gap = await findGap(deps, scope, signal);
    if (gap === undefined) return 'done';
    const { pool, failed, reason, isServing, isInTheWay = false } = gap;
    try {
      await requireHosts(inventory, cluster, [requestFrom(pool)]);
      if (failed !== undefined) await discardHost(inventory, failed, reason);
      const replicas = Math.min(gap.replicas, (await listCarriers(inventory, cluster)).length + 1);
      await orderLoadBalancer(inventory, cluster, { pool, replicas, machines: [] });
      return 'done';
    } catch (error) {
      if ((error instanceof NoHostError || isInTheWay) && failed !== undefined) {
        await discardHost(inventory, failed, reason);
        await releaseReplaced(inventory, scope);
      } else if (!(error instanceof HostsOrderedError)) {
        if (!isServing || !(error instanceof NotProvisionedError || error instanceof NoHostError)) throw error;
      }
    }
    if (isServing) return 'pending';
    await delay(pollMs, undefined, { signal });
  }
}

/** Releases the hosts that have left the load balancer, so that the provisioner deletes them. */
export async function releaseReplaced(inventory: Inventory, { cluster }: ClusterScope): Promise<void> {
  for (const { host, claim } of await inventory.listOf(cluster)) {
    if (claim?.machine === undefined && host.quarantined !== undefined) await inventory.release(host.name, { cluster });
  }
}

function requestFrom(pool: string): HostRequest {
  return { machine: 'load balancer', role: 'load-balancer', requirements: { pool } };
}

/** Returns undefined if nothing is to be replaced now. Reads only the store while no host is missing or suspect. */
async function findGap(deps: HostDeps, { cluster, allocation }: ClusterScope, signal: AbortSignal): Promise<Gap | undefined> {
  const { inventory } = deps;
  const pool = (await inventory.pools.list(cluster)).find(({ uses }) =>
    uses.some((use) => use.cluster.uid === cluster.uid && use.prepared?.endpoint !== undefined),
  );
  if (pool === undefined) return undefined;
  const replicas = allocation.loadBalancer?.hosts.length ?? 0;
  const hosts = await listCarriers(inventory, cluster);
  const known = hosts.map((host) => ({ host, isGone: pool.listing?.missing.includes(host.name) === true }));
  const isShort = hosts.length < replicas;
  if (!isShort && !known.some((carrier) => isSuspect(carrier, Date.now()))) return undefined;

  const controlPlanes = (await inventory.listOf(cluster)).flatMap(({ host, claim }) => (claim?.made?.role === 'control-plane' ? host : []));
  const { port } = apiAddress(allocation);
  const seen = await Promise.all(
    known.map(async (carrier) => {
      const witnesses = [...hosts, ...controlPlanes].filter((host) => host !== carrier.host);
      return { ...carrier, state: await examine(deps, carrier.host, { witnesses, port, signal }) };
    }),
  );
  const common = { pool: pool.name, replicas, isServing: seen.some(({ state }) => state === 'serving') };
  if (isShort) return { ...common, failed: undefined, reason: 'the load balancer lacks a host' };
  const decision = decideReplacement(seen, Date.now());
  if (decision.action === 'keep') return undefined;
  const failed = hosts.find(({ name }) => name === decision.host);
  const taken = pool.orders.flatMap(({ phase, machine }) => (phase === 'made' && machine !== undefined ? machine.address : []));
  const isInTheWay = taken.some((address) => address === failed?.address);
  return { ...common, failed: decision.host, reason: decision.reasons.join('; '), isInTheWay };
}

/** A host counts as dead only if another host of the cluster confirms it, because the worker's own way to it may be what has failed. */
async function examine(
  { runner }: HostDeps,
  host: Host,
  { witnesses, port, signal }: { readonly witnesses: readonly Host[]; readonly port: number; readonly signal: AbortSignal },
): Promise<SeenCarrier['state']> {
  const ask = (asked: Host, script: string): Promise<string | SshError> =>
    runner.run(hostTarget(asked), script, { signal, timeoutMs: askTimeoutMs }).then(
      ({ stdout }) => stdout.trim(),
      (error: unknown) => (error instanceof SshError ? error : Promise.reject(error)),
    );
  const reach = reachPeerScript({ address: nodeAddress(host), port });
  const [own, ...told] = await Promise.all([ask(host, askServingScript), ...witnesses.map((witness) => ask(witness, reach))]);
  if (!(own instanceof SshError)) return own.includes('running') ? 'serving' : 'unclear';
  return !(own instanceof SshJumpHostError) && told.includes('silent') && !told.includes('reaches') ? 'dead' : 'unclear';
}
