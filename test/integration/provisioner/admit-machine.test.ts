import { expect, onTestFinished, test } from 'vitest';
import { findJumpAccess } from '../../../activities/hosts/host-of-machine.ts';
import { hostTarget } from '../../../activities/hosts/host-target.ts';
import { admitMachine } from '../../../activities/hosts/admit-machine.ts';
import type { Order, OrderSpec } from '../../../domain/hosts/order.ts';
import { createHost } from '../../unit/domain/hosts/example-facts.ts';
import { wholeCluster } from '../../unit/domain/rollout/support/rolling.ts';
import { lendHost } from '../hosts/support/lent-host.ts';
import { openInventory } from '../hosts/support/open-inventory.ts';
import { serverOfTest } from '../ssh/connect.ts';
import { poolOf } from './pool-of.ts';

const { identity: cluster } = wholeCluster(1, 1);
const pool = poolOf('exit 1', { bastion: {} });
/** Only the test's bastions resolve this name. */
const INNER = 'inner.invalid';
const { signal } = new AbortController();

/** Opens an inventory with a pool whose machines already show their final host keys. */
async function openPool() {
  const opened = await openInventory();
  const { inventory } = opened;
  onTestFinished(() => inventory.jumpHosts.close());
  await inventory.pools.save(pool);
  let slot = 0;
  const startMachine = async (id: string, role: OrderSpec['role'], isBehindBastion = role !== 'bastion') => {
    slot += 1;
    const spec = { hash: role, role, parameters: {} };
    const order: Order = { id, pool: pool.name, slot, cluster, spec, phase: 'made', orderedAt: 0, isBehindBastion };
    await inventory.pools.saveOrder(order);
    const { hostKey, login } = await inventory.pools.ensureKeys(order);
    const keys = { hostKey, authorizedKey: login.publicKey };
    const server = role === 'bastion' ? await serverOfTest({ ...keys, user: pool.user, forwards: INNER }) : undefined;
    const lent = server === undefined ? await lendHost(keys) : undefined;
    const port = server?.target.port ?? lent?.port ?? 0;
    const machine = { id, address: isBehindBastion ? INNER : '127.0.0.1', port, at: 0 };
    const admit = async () => {
      const admission = await admitMachine({ inventory, now: Date.now }, { pool, order, machine }, signal);
      if (admission.outcome === 'added') await inventory.pools.saveOrder({ ...order, phase: 'ready' });
      return admission;
    };
    const remove = async (): Promise<void> => {
      await server?.close();
      await inventory.forget(id, pool.name);
      await inventory.pools.removeOrder(order);
    };
    return { machine, login, admit, remove, become: lent?.become };
  };
  return { ...opened, startMachine };
}

test('a machine is admitted and reached through its bastion, and then through the replacement of that bastion', async () => {
  const { inventory, runner, startMachine } = await openPool();
  const [first, worker] = [await startMachine('first', 'bastion'), await startMachine('worker', 'worker')];
  expect(await worker.admit()).toEqual({ outcome: 'notYet', reason: 'its cluster has no bastion' });
  expect([await first.admit(), await worker.admit()]).toEqual([{ outcome: 'added' }, { outcome: 'added' }]);
  const target = hostTarget((await inventory.find('worker')).host);
  const look = async () => (await runner.run(target, 'true', { signal, timeoutMs: 20_000 })).stdout;
  expect(await look()).toContain('host-name=rack');

  await first.remove();
  await expect.poll(() => look().catch(String)).toContain('jump host');
  const second = await startMachine('second', 'bastion');
  await second.admit();
  expect(await look()).toContain('host-name=rack');
  const sent: string[] = [];
  const run = async (_target: unknown, script: string) => (sent.push(script), { exitCode: 0, stdout: '', stderr: '' });
  const access = await findJumpAccess({ inventory, runner: { ...runner, run } }, target);
  expect([access?.port, access?.privateKey === second.login.privateKey, sent]).toEqual([
    second.machine.port,
    false,
    [expect.stringContaining('expiry-time')],
  ]);
});

test('a machine whose firewall blocks the ports of its role is unfit, unless its cluster already runs on such a machine', async () => {
  const { inventory, startMachine } = await openPool();
  const admitClosed = async (id: string, role: OrderSpec['role']) => {
    const { become, admit } = await startMachine(id, role, false);
    await become?.({ firewall: 'drops', accepts: 'INPUT -A INPUT -p tcp -m multiport --dports 22,10250 -j ACCEPT' });
    return admit();
  };
  expect([await admitClosed('worker', 'worker'), await admitClosed('first', 'control-plane')]).toEqual([
    { outcome: 'added' },
    { outcome: 'unfit', reason: expect.stringContaining('6443/tcp') },
  ]);
  const claimant = { cluster, machine: 'cp' };
  await inventory.claim('first', claimant);
  await inventory.noteMade('first', claimant, { uid: 'u', role: 'control-plane', owner: 'cp', version: 'v1.34.4' });
  expect(await admitClosed('second', 'control-plane')).toEqual({ outcome: 'added' });
});

test("a machine that is reached directly may have the address of a machine behind another cluster's bastion", async () => {
  const { inventory, startMachine } = await openPool();
  const { machine, admit, login } = await startMachine('direct', 'worker', false);
  const ordered = { spec: '', cluster: 'other', machineId: 'i-1', since: 0, nodeLabels: {} };
  const other = createHost('other', { address: machine.address, port: machine.port, ordered });
  await inventory.save(other, login.privateKey, {
    address: INNER,
    port: 22,
    user: 'hop',
    hostKey: other.hostKey,
    privateKey: login.privateKey,
  });
  expect(await admit()).toEqual({ outcome: 'added' });
});
