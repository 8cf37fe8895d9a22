import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { readHostKey } from '../../../activities/hosts/read-host-key.ts';
import { parsePinnedHostKey } from '../../../activities/ssh/host-key.ts';
import { createSshKey } from '../../../activities/pki/ssh-keys.ts';
import { renderUserData } from '../../../domain/hosts/first-contact.ts';
import { until } from '../../e2e/harness/until.ts';
import { scratchOfFile } from '../../scratch.ts';
import { askProvisioner } from '../ask-provisioner.ts';
import { startHypervisor, type Hypervisor } from './hypervisor.ts';

const command = fileURLToPath(new URL('../../../provisioners/slipway-libvirt.mjs', import.meta.url));
const folder = scratchOfFile();
let hypervisor: Hypervisor;
beforeAll(async () => {
  hypervisor = await startHypervisor(folder);
});
afterAll(() => hypervisor?.remove());

const parameters = () => ({ uri: hypervisor.uri, image: 'cloud.img', virtType: 'qemu', cpu: 1, memory: '1Gi', disk: '3Gi' });
const program = () => askProvisioner({ command, env: process.env, parameters: parameters() });
/** Returns the names of all domains and of all files in the storage pool. */
const listAll = async () => (await hypervisor.run('virsh list --all --name; ls /var/lib/libvirt/images')).split(/\s+/);

describe('slipway-libvirt over SSH', () => {
  test.for([
    [{ memory: '100Ti' }, 'of memory, and a machine needs 102400Gi'],
    [{ disk: '100Ti' }, 'free, and a disk needs 102400Gi'],
  ] as const)('refuses a machine that does not fit: %o', async ([large, message]) => {
    const refusal = await program().refusal('CreateRequest', { order: 'large', parameters: large });
    expect(refusal).toMatchObject({ reason: 'NoCapacity', message: expect.stringContaining(message) });
    await program().ask('DeleteRequest', { order: 'large' });
    expect(await listAll()).toEqual(['cloud.img']);
  });

  test.for([
    [{ image: 'absent.img' }, 'absent.img'],
    [{ disk: '1Gi' }, 'has 2Gi, and the parameter disk only 1Gi'],
    [{ storagePool: 'absent' }, 'absent'],
  ] as const)('makes nothing for wrong parameters: %o', async ([wrong, message]) => {
    await expect(program().ask('CreateRequest', { order: 'wrong', parameters: wrong })).rejects.toThrow(message);
    expect(await listAll()).toEqual(['cloud.img']);
  });

  test("leaves alone a user's domain or volume that has the name of an order", async () => {
    await hypervisor.run(`echo '<domain type="qemu"><name>mine</name><memory>1024</memory><os><type>hvm</type></os></domain>' | virsh define /dev/stdin
virsh vol-create-as default data.qcow2 1M`);
    await expect(program().ask('CreateRequest', { order: 'mine' })).rejects.toThrow('already exists');
    await expect(program().ask('CreateRequest', { order: 'data' })).rejects.toThrow('already has a volume data.qcow2');
    for (const order of ['mine', 'data']) await program().ask('DeleteRequest', { order });
    expect(await listAll()).toEqual(['mine', 'cloud.img', 'data.qcow2']);
    await hypervisor.run('virsh undefine mine; virsh vol-delete --pool default data.qcow2');
  });

  test('switches a domain, also a paused or saved one, and calls it gone only if its disk is gone and the pool has another', async () => {
    const { power } = program();
    const define = (order: string) => {
      const tags = { 'slipway-installation': 'test', 'slipway-pool': 'cloud', 'slipway-order': order };
      const record = JSON.stringify({ tags, createdAt: '', storagePool: 'default', disk: `${order}.qcow2`, seed: '' });
      const metadata = `<metadata><slipway:machine xmlns:slipway="https://slipway.dev/libvirt/v1">${record}</slipway:machine></metadata>`;
      const xml = `<domain type="qemu"><name>${order}</name>${metadata}<memory>32768</memory><os><type>hvm</type></os></domain>`;
      return hypervisor.run(`echo '${xml}' | virsh --quiet define /dev/stdin; virsh domuuid ${order}`);
    };
    const a = { order: 'a', id: (await define('a')).trim() };
    await expect(power('on', { ...a, order: 'b' })).rejects.toThrow('lacks the tags of order b');
    expect([await power('read', a), await power('on', a), await power('on', a)]).toEqual(['off', 'on', 'on']);
    await hypervisor.run('virsh suspend a');
    expect([await power('read', a), await power('off', a), await power('on', a)]).toEqual(['on', 'off', 'on']);
    await hypervisor.run('virsh managedsave a');
    expect([await power('read', a), await power('off', a)]).toEqual(['unknown', 'off']);
    await hypervisor.run('virsh undefine a; virsh vol-create-as default a.qcow2 1M');
    await expect(power('read', a)).rejects.toThrow('may be of another hypervisor');
    await define('b');
    await expect(power('read', a)).rejects.toThrow('its disk a.qcow2 is left');
    await hypervisor.run('virsh vol-delete --pool default a.qcow2');
    expect(await power('read', a)).toBe('gone');
    await hypervisor.run('virsh undefine b');
  });

  test('makes one machine with the pinned host key on a bridge, although a request is killed, then lists and deletes it', async () => {
    const { ask, start } = program();
    const hostKey = createSshKey('first');
    const userData = renderUserData({ user: 'ann', loginKey: hypervisor.key.publicKey, hostKey });
    const order = { order: 'first', userData, shared: (await ask('PrepareRequest')).shared, parameters: { network: 'bridged' } };
    const killed = start('CreateRequest', order);
    await expect.poll(listAll).toContain('first.qcow2');
    await killed.kill();
    const made = await ask('CreateRequest', order);
    expect(await ask('CreateRequest', order)).toEqual(made);
    expect(await listAll()).toEqual(['first', 'cloud.img', 'first-seed.iso', 'first.qcow2']);
    expect(await hypervisor.run('stat -c %a /var/lib/libvirt/images/first-seed.iso')).toBe('600');

    const shown = await until('sshd', () => readHostKey({ host: made.address, port: 22, timeoutMs: 60_000 }), { everyMs: 3000 });
    expect(shown.fingerprint).toBe(parsePinnedHostKey(hostKey.publicKey).fingerprint);
    expect((await ask('ListRequest')).machines).toMatchObject([{ order: 'first', id: made.id }]);
    expect((await ask('ListRequest', { pool: 'other' })).machines).toEqual([]);
    await ask('DeleteRequest', { order: 'first', pool: 'other' });
    expect(await listAll()).toContain('first');

    await ask('DeleteRequest', { order: 'first' });
    await ask('DeleteRequest', { order: 'first' });
    expect([(await ask('ListRequest')).machines, await listAll()]).toEqual([[], ['cloud.img']]);
  });
});
