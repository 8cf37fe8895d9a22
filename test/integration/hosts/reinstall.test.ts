import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createHostMachines } from '../../../activities/hosts/machines.ts';
import { sealText } from '../../../api/secrets/sealed-text.ts';
import { stateOfHost } from '../../../domain/hosts/host-state.ts';
import { scratchOfTest } from '../../scratch.ts';
import { lendHost } from './support/lent-host.ts';
import { openInventory } from './support/open-inventory.ts';

const name = 'web-1';
const cluster = { installation: 'i', name: 'demo', uid: 'uid-demo' };
const allocation = { host: 'local', loadBalancerAddress: '192.0.2.1', apiServerHostPort: 6443 };
const unused = () => Promise.reject(new Error('no software is needed'));
const { signal } = new AbortController();

/** Adds a host whose reinstall program is `script`, and removes its Machine as a reprovision does. */
async function reprovision(script: string, timeoutMs = 600_000) {
  const [open, lent, file] = [await openInventory(), await lendHost(), join(scratchOfTest(), 'input')];
  const key = sealText(open.box.publicKey, lent.clientKey.privateKey, 'host-key');
  const reinstall = { command: ['sh', '-c', script, file], timeoutMs };
  const add = (port: number) =>
    open.run((it) =>
      it.addHost({
        name,
        address: '127.0.0.1',
        port,
        user: 'admin',
        hostKey: lent.hostKey.publicKey,
        key,
        reinstall,
        trustOnFirstUse: false,
      }),
    );
  expect(await add(lent.port)).not.toHaveProperty('host.reinstall');
  await open.inventory.claim(name, { cluster, machine: 'w-1' });
  const software = { open: unused, check: unused, files: { open: unused } };
  const machines = createHostMachines({ ...open, software, isDeleted: async () => false, now: Date.now });
  const request = { cluster, allocation, machine: 'w-1', machineUid: 'uid', hostFate: 'reinstall' } as const;
  for (let attempt = 0; attempt < 2; attempt++) {
    expect(await machines.setHostAside?.(request, signal)).toBe(name);
    await machines.delete(request, signal);
  }
  return { ...open, lent, file, add, state: async () => stateOfHost(await open.inventory.find(name)) };
}

test('a reinstall runs its program once, pins the new host key, frees the host, and accepts a manifest with the former key', async () => {
  const { run, inventory, lent, file, add, state, forgotten } = await reprovision('cat >>"$0"; head -c 1000000 /dev/zero');
  await run((it) => it.runReinstall({ name }));
  await expect(run((it) => it.cleanHost({ name }))).rejects.toThrow('is being installed anew');
  const { firstHostKey, hostKey } = await inventory.ensureHostKeys(name, (await inventory.find(name)).host.quarantined?.at ?? 0);
  const userData = await readFile(file, 'utf8');
  expect(userData).toContain(firstHostKey.publicKey);
  expect(userData).toContain(lent.clientKey.publicKey.split(' ')[1]?.trim());
  expect(userData).not.toContain(hostKey.publicKey);

  const { port } = await lendHost({ hostKey, authorizedKey: lent.clientKey.publicKey });
  await inventory.update(name, (host) => ({ ...host, port }));
  for (let attempt = 0; attempt < 2; attempt++) {
    await run((it) => it.runReinstall({ name }));
    await run((it) => it.admitReinstalled({ name }));
  }
  expect([await readFile(file, 'utf8'), await state(), forgotten]).toEqual([userData, { state: 'free' }, ['w-1']]);
  expect(await add(port)).toMatchObject({
    host: { hostKey: hostKey.publicKey.replace(` ${name}`, ''), reinstalledAt: expect.any(Number) },
  });
});

test("a failing program's words are reported without the key of the user data, and the host stays in quarantine until it is cleaned", async () => {
  const { run, state } = await reprovision('cat >&2; echo no such host >&2; exit 3');
  const message = await run((it) => it.runReinstall({ name })).catch(String);
  expect(message).toMatch(/sh ended with status 3; it said: .*no such host/);
  expect(message).not.toContain('b3BlbnNzaC1rZXktdjE');
  await run((it) => it.giveUpReinstall({ name, reason: 'it broke' }));
  expect(await state()).toEqual({ state: 'quarantined', reason: 'its reinstall failed: it broke' });
  await run((it) => it.cleanHost({ name }));
  expect(await state()).toEqual({ state: 'free' });
});

test('a host that still shows its old key when the time is up is not freed', async () => {
  const { run, state } = await reprovision('true', 1);
  await expect(run((it) => it.admitReinstalled({ name }))).rejects.toThrow(/has not answered in time: it shows the host key/);
  expect(await state()).toMatchObject({ state: 'quarantined' });
});
