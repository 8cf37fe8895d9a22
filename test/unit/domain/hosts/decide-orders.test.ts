import { expect, test } from 'vitest';
import { decidePool, decideSupply, type PoolFacts } from '../../../../domain/hosts/decide-orders.ts';
import type { HostEntry } from '../../../../domain/hosts/host.ts';
import { findSpec, type Order, type PoolState } from '../../../../domain/hosts/order.ts';
import { createHost } from './example-facts.ts';

const cluster = { installation: 'test', name: 'demo', uid: 'uid-1' };
const empty: PoolState = {
  name: 'cloud',
  parameters: {},
  minMachines: 0,
  maxMachines: 2,
  idleTimeoutMs: 600,
  savedAt: 0,
  orders: [],
  uses: [],
};
const request = { machine: 'w-1', requirements: { pool: 'cloud' } };
const spec = findSpec(request, cluster, [empty])?.spec ?? expect.unreachable();
const order: Order = { id: 'm-1', pool: 'cloud', slot: 0, cluster, spec, phase: 'ready', orderedAt: 0 };
const ordered = { spec: spec.hash, cluster: 'demo', machineId: 'i-1', since: 0, nodeLabels: {} };
const host = createHost('m-1', { pool: 'cloud', ordered });
const pool = { ...empty, orders: [order] };
const larger = { ...request, requirements: { pool: 'cloud', parameters: { flavor: 'large' } } };

test.each([
  ['the request that it was made for', cluster, request, 'claim'],
  ['another cluster', { uid: 'uid-2' }, request, 'wait'],
  ['another role', cluster, { ...request, role: 'control-plane' }, 'wait'],
  ['another failure domain', cluster, { ...request, failureDomain: 'north' }, 'wait'],
  ['other parameters', cluster, larger, 'wait'],
  ['a template without a pool', cluster, { ...request, requirements: {} }, 'lack'],
  [
    'a selector that no machine of the pool matches',
    cluster,
    { ...request, requirements: { pool: 'cloud', hostSelector: { matchLabels: { a: 'b' } } } },
    'lack',
  ],
] as const)('an idle machine and %s', (_what, asker, asked, action) => {
  expect(decideSupply(asker, [asked], { pools: [pool], hosts: [{ host }] }).action).toBe(action);
});

test('a full pool gives up an idle machine that does not fit', () => {
  const decision = decideSupply(cluster, [larger], { pools: [{ ...pool, maxMachines: 1 }], hosts: [{ host }] });
  expect(decision).toMatchObject({ action: 'wait', order: [], discard: ['m-1'] });
});

const hostsWith = (entry: Partial<HostEntry>) => ({ hosts: new Map([['m-1', { host, ...entry }]]) });
const unlisted = { ...pool, listing: { at: 0, unknown: [], missing: ['m-1'] } };
const claimed = hostsWith({ claim: { cluster, machine: 'w-1', at: 0 } });

test.each<readonly [string, Partial<PoolFacts>, boolean]>([
  ['stays for idleTimeout', { now: 599 }, false],
  ['goes after idleTimeout', {}, true],
  ['stays for minMachines', { pool: { ...pool, minMachines: 1 } }, false],
  ['stays while its cluster waits for more of its kind', { wanted: new Set([spec.hash]) }, false],
  ['goes at once from quarantine', { now: 0, ...hostsWith({ host: { ...host, quarantined: { at: 0, actor: '', reason: '' } } }) }, true],
  ['goes at once if the cloud has lost it', { now: 0, pool: unlisted }, true],
  ['stays while a Machine has it, whatever the cloud lists', { pool: unlisted, idleSince: new Map(), ...claimed }, false],
  ['goes with its cluster', { deleted: new Set([cluster.uid]), ...claimed }, true],
])('a machine %s', (_what, change, goes) => {
  const idle = {
    pool,
    ...hostsWith({}),
    deleted: new Set<string>(),
    wanted: new Set<string>(),
    idleSince: new Map([['m-1', 0]]),
    now: 600,
  };
  expect(decidePool({ ...idle, ...change }).map(({ action }) => action)).toEqual(goes ? ['retire'] : []);
});
