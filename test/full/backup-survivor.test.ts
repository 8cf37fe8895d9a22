import { expect, test } from 'vitest';
import { readInside } from '../e2e/harness/docker.ts';
import { kubectlFor } from '../e2e/harness/kubectl.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { removeMachines } from '../e2e/harness/remove-machines.ts';
import { expectSentinels, writeSentinels } from '../e2e/harness/sentinels.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';

const installed = useInstallation('backup-survivor');

test('the last of three control planes is backed up running, restarted and stopped, and saves a cluster that has no backup', async () => {
  const installation = installed();
  const cluster = installation.clusterName('sur');
  await installation.succeed(['apply', '-f', await writeManifest(installation, { cluster, controlPlanes: 3, workers: 0 }), '--yes']);
  // The pause keeps Slipway from restarting the survivor's services.
  await installation.succeed(['pause', 'cluster', cluster]);
  const kubectl = await kubectlFor(installation, cluster);
  const [survivor = '', ...others] = (await getMachines(installation, cluster)).map(({ name }) => name);
  const backUp = async (state: string): Promise<string> => {
    const { stdout, stderr } = await installation.run(['backup', 'create', cluster]);
    note(`${state}: ${stderr}`);
    await installation.succeed(['backup', 'verify', cluster, '--restore']);
    await installation.succeed(['backup', 'delete', cluster, stdout.trim(), '--yes', '--allow-data-loss']);
    expect.soft(stderr).not.toContain('log could not be applied');
    return stderr;
  };
  expect(await backUp('with a majority')).not.toContain('no majority');
  await writeSentinels(kubectl);
  await removeMachines(others);
  const said = `the survivor with the newest data, Machine ${survivor}`;
  expect(await backUp('just after the loss')).toContain(said);
  expect(await backUp('running')).toContain(said);
  await readInside(survivor, 'pkill -KILL -x etcd; sleep 1; until pgrep -x etcd; do sleep 0.5; done');
  expect(await backUp('restarted')).toContain(said);
  await readInside(survivor, 'systemctl stop kubelet; pkill -KILL -x etcd; sleep 1');
  expect(await backUp('stopped')).toContain(said);
  expect(
    await readInside(survivor, 'ls /var/lib/slipway/snapshots; ctr -n k8s.io snapshots list | grep slipway; pgrep -x etcd; true'),
  ).toBe('');

  const recovered = await installation.run(['recover', cluster, '--yes']);
  expect([recovered.code, recovered.stderr]).toEqual([0, expect.stringContaining(said)]);
  await expectSentinels(kubectl);
});
