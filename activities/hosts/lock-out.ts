import { isDeepStrictEqual } from 'node:util';
import type { KnownParameters } from '../../api/desired-cluster.ts';
import type { ProvisionedPool } from '../../api/host-pool.ts';
import { findLockedOut, limitsNetworks, type NeededAddress, networkOfOne } from '../../domain/hosts/cloud-access.ts';
import { findSshConnection } from '../../domain/hosts/firewall-scripts.ts';
import type { PoolState, PoolUse } from '../../domain/hosts/order.ts';
import { hostTarget } from './host-target.ts';
import type { HostDeps } from './inventory.ts';
import { maskParameters } from '../../domain/secrets/given-secrets.ts';
import { PoolRefusedError } from './pool-errors.ts';
import { askAll } from './run-on-host.ts';

/** Returns the addresses that a running cluster needs and that these parameters do not admit. Slipway's own is known only if a machine answers. */
export async function findLockOut(
  { inventory, runner }: HostDeps,
  { state, use, parameters }: { readonly state: PoolState; readonly use: PoolUse; readonly parameters: KnownParameters },
  signal: AbortSignal,
): Promise<readonly NeededAddress[]> {
  if (!limitsNetworks(parameters)) return [];
  const direct = state.orders.filter(
    ({ cluster, phase, isBehindBastion }) => cluster.uid === use.cluster.uid && phase === 'ready' && !isBehindBastion,
  );
  const hosts = (await inventory.list()).map(({ host }) => host).filter(({ name }) => direct.some(({ id }) => id === name));
  const { answers } = await askAll(hosts.slice(0, 3), (host) =>
    runner.run(hostTarget(host), `${findSshConnection}\necho "from=$connection"`, { signal, timeoutMs: 5_000 }),
  );
  const own = answers.flatMap(({ stdout }) => /^from=(\S+) /m.exec(stdout)?.[1] ?? []);
  // OpenStack's machines reach the endpoint's floating IP from their own.
  const { host: endpoint, virtualAddress = endpoint } = use.prepared?.endpoint ?? {};
  const clients = virtualAddress === endpoint ? [] : direct.filter(({ spec }) => spec.role === 'control-plane' || spec.role === 'worker');
  return findLockedOut(parameters, [
    ...[...new Set(own)].map((address) => ({ address, port: 22, whose: 'Slipway' })),
    ...clients.flatMap(({ id, machine }) => (machine ? { address: machine.address, port: 6443, whose: `machine ${id}` } : [])),
  ]);
}

/** Refuses a changed pool whose rules would cut Slipway off from a cluster, or its machines from their endpoint. @throws PoolRefusedError */
export async function refuseLockOut(
  deps: HostDeps,
  { name, provisioner: { parameters } }: ProvisionedPool,
  signal: AbortSignal,
): Promise<void> {
  const state = (await deps.inventory.pools.list()).find((pool) => pool.name === name);
  if (state === undefined || isDeepStrictEqual(state.parameters, maskParameters(parameters))) return;
  const found = await Promise.all(state.uses.map((use) => findLockOut(deps, { state, use, parameters }, signal)));
  const named = [...new Set(found.flat().map(({ address, whose }) => `${networkOfOne(address)} (${whose})`))];
  if (named.length === 0) return;
  const key = 'sshNetworks' in parameters ? 'sshNetworks' : 'allowedCIDRs';
  throw new PoolRefusedError(
    `the ${key} of pool ${name} would lock out ${named.join(', ')}. Nothing was changed. Add networks that contain them.`,
  );
}
