import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { maintainHosts } from '../../../activities/hosts/maintain-hosts.ts';
import { stateOfHost } from '../../../domain/hosts/host-state.ts';
import { createHost } from '../../unit/domain/hosts/example-facts.ts';
import { createKeyPair } from '../ssh/in-process-server.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';
import { openInventory, type OpenInventory } from './support/open-inventory.ts';

/** Creates a host that does not answer, with a power switch that is a file. */
async function openWithSwitch(position: 'on' | 'off') {
  const open = await openInventory();
  const path = join(await temporaryDirectory(), 'switch');
  await writeFile(path, position);
  const keys = createKeyPair();
  const power = { on: ['sh', '-c', `printf on >${path}`], status: ['cat', path] };
  await open.inventory.save(createHost('rack-1', { address: '127.0.0.1', port: 1, hostKey: keys.publicKey, power }), keys.privateKey);
  return { ...open, readSwitch: () => readFile(path, 'utf8') };
}

const check = async ({ run, inventory }: OpenInventory) => {
  const [entry] = await run((activities) => activities.checkHosts({ names: ['rack-1'] }));
  return {
    findings: entry?.host.findings?.map(({ severity, message }) => `${severity}: ${message}`),
    ...stateOfHost(await inventory.find('rack-1')),
  };
};

test('a free host that is switched off stays available and off', async () => {
  const open = await openWithSwitch('off');
  expect(await check(open)).toEqual({
    findings: [expect.stringMatching(/^warning: the host is switched off .*switches it on when a Machine needs it$/)],
    state: 'free',
  });
  expect(await open.readSwitch()).toBe('off');
});

test('a quarantined host with a known fault stays in quarantine while it is switched off', async () => {
  const open = await openWithSwitch('off');
  await open.inventory.update('rack-1', (host) => ({
    ...host,
    findings: [{ check: 'disk', severity: 'failure', message: 'too small', next: '' }],
  }));
  expect(await check(open)).toMatchObject({ state: 'quarantined', reason: 'too small' });
});

test('a host is not available if it is on and does not answer, or if it is in use and off', async () => {
  expect(await check(await openWithSwitch('on'))).toMatchObject({
    state: 'quarantined',
    reason: expect.stringContaining('cannot be reached'),
  });
  const used = await openWithSwitch('off');
  await used.inventory.claim('rack-1', { cluster: { installation: 'i', name: 'demo', uid: 'u' }, machine: 'demo-1' });
  expect(await check(used)).toMatchObject({ findings: [expect.stringMatching(/^failure: .*cannot be reached/)] });
});

test('a host that was off when its Machine was removed is switched on to be cleaned', async () => {
  const open = await openWithSwitch('off');
  await open.inventory.update('rack-1', (host) => ({
    ...host,
    quarantined: { at: 0, actor: 'slipway', reason: 'it could not be cleaned' },
  }));
  const tending = new AbortController();
  const ended = maintainHosts({ ...open, signal: tending.signal, everyMs: 10, forgetNode: async () => undefined, warn: () => undefined });
  await expect.poll(open.readSwitch).toBe('on');
  tending.abort();
  await ended;
});
