import { expect, test } from 'vitest';
import { killProcess, requireProcess } from '../../e2e/harness/local-processes.ts';
import { useImageLab } from './image-lab.ts';
import { slowly } from './lab-cluster.ts';

/** A virtual machine with the image of examples/host-image gets a new image. Each test goes on from the one before. */

const lab = useImageLab('immutable');

test('a workflow makes a virtual machine from the image, and it joins', async () => {
  await lab.installed().succeed(await lab.withImage(lab.first()), slowly);
  expect(await (await lab.installed().temporal()).workflow.getHandle('pool/lab').describe()).toMatchObject({ type: 'poolWorkflow' });
  await lab.expectRunning(lab.first());
});

test('a good image is kept although the worker is killed during its boot, and an undo brings back the former one', async () => {
  const installation = lab.installed();
  const commit = await lab.commitWith('good', 'usr/share/good', 'good\n');
  const applying = installation.start(await lab.withImage(commit), slowly);
  await expect.poll(applying.story).toContain('boot image once');
  await killProcess(requireProcess(installation.home, 'worker'));
  await installation.up();
  expect(await applying.ended).toMatchObject({ code: 0 });
  await lab.expectRunning(commit);

  await installation.succeed(['rollout', 'undo', 'cluster/lab', '--yes'], slowly);
  await lab.expectRunning(lab.first());
});

test('deleting the cluster removes the virtual machine', async () => {
  await lab.installed().succeed(['delete', 'cluster', 'lab', '--yes'], slowly);
  expect(await lab.hypervisor().run('virsh list --all --name; ls /var/lib/libvirt/images')).toBe('cloud.img');
});
