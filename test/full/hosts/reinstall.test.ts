import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { readHostKey } from '../../../activities/hosts/read-host-key.ts';
import { createSshKey } from '../../../activities/pki/ssh-keys.ts';
import { renderUserData } from '../../../domain/hosts/first-contact.ts';
import { until } from '../../e2e/harness/until.ts';
import { askProvisioner } from '../ask-provisioner.ts';
import { ensureHostImage } from './hypervisor.ts';
import { slowly, useLab } from './lab-cluster.ts';

const lab = useLab('reinstall');
const libvirt = fileURLToPath(new URL('../../../provisioners/slipway-libvirt.mjs', import.meta.url));

/** Writes an image and a new cloud-init seed to the disks of a virtual machine. Arguments: libvirt's URI, the domain, the image. */
const program = `#!/bin/sh -e
export LIBVIRT_DEFAULT_URI="$1"
cd "$(dirname "$0")"
cat >user-data
echo "{instance-id: again, local-hostname: $2}" >meta-data
xorriso -as mkisofs -quiet -volid cidata -joliet -rock -output seed.iso user-data meta-data
virsh destroy "$2" || true
virsh vol-upload --pool default "$2-seed.iso" seed.iso
virsh vol-upload --pool default "$2.qcow2" "$3"
virsh pool-refresh default
virsh vol-resize --pool default "$2.qcow2" 16G
virsh start "$2"
`;

test('a reprovision gives a listed virtual machine a fresh system with a new host key, and its new Machine joins', async () => {
  const { run, succeed } = lab.installed();
  const { key, uri } = lab.hypervisor();
  const hostKey = createSshKey('server');
  const { ask } = askProvisioner({ command: libvirt, env: process.env, parameters: lab.parameters() });
  const userData = renderUserData({ user: 'ann', loginKey: key.publicKey, hostKey });
  const { address } = await ask('CreateRequest', { order: 'server', userData, shared: (await ask('PrepareRequest')).shared });
  await until('sshd', () => readHostKey({ host: address, port: 22, timeoutMs: 60_000 }), { everyMs: 3000 });
  const command = [join(lab.folder, 'reinstall'), uri, '{name}', join(await ensureHostImage(), 'disk.qcow2')];
  await writeFile(join(lab.folder, 'reinstall'), program, { mode: 0o700 });
  const apply = await lab.write(
    {
      user: 'ann',
      sshKeySecretRef: { name: 'key' },
      reinstall: { command },
      hosts: [{ name: 'server', address, hostKey: hostKey.publicKey }],
    },
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'key' },
      type: 'kubernetes.io/ssh-auth',
      stringData: { 'ssh-privatekey': key.privateKey },
    },
  );
  await succeed(apply, slowly);
  const before = await lab.worker();
  await succeed(['ssh', before.name, '--', 'sudo', 'touch', '/etc/broken']);

  // The pool has no other host, so the operation is Blocked until this one is free again.
  const { stderr } = await run(['remediate', before.name, '--action', 'reprovision'], slowly);
  expect(stderr).toContain('the operation continues by itself once a host is free');
  await expect.poll(() => succeed(['get', 'remediations']), { interval: 15_000, timeout: slowly.silenceMs }).toContain('Replaced');
  const after = await lab.worker();
  expect(after.name).not.toBe(before.name);
  expect(after.line).toMatch(/ Ready /);
  expect(await succeed(['ssh', after.name, '--', 'ls', '/etc'])).not.toContain('broken');
  const { publicLine } = await readHostKey({ host: address, port: 22, timeoutMs: 60_000 });
  expect(hostKey.publicKey).not.toContain(publicLine);
  expect(await succeed(['host', 'describe', 'server'])).toContain(publicLine);
  // The manifest still names the former host key.
  expect(await run(apply)).toMatchObject({ code: 0, stderr: expect.stringContaining('is unchanged') });
});
