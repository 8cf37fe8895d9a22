import { beforeAll, expect, test } from 'vitest';
import { useImageLab } from './image-lab.ts';
import { slowly } from './lab-cluster.ts';

const lab = useImageLab('bad-image');
beforeAll(async () => void (await lab.installed().succeed(await lab.withImage(lab.first()), slowly)));

const withBroken = (unit: string) =>
  lab.commitWith(unit, `usr/lib/systemd/system/${unit}.service.d/bad.conf`, '[Service]\nExecStartPre=/bin/false\n');

test.for([
  ['whose Node does not come back', 'kubelet', '5m', /still waited for/],
  ['that never answers', 'ssh', '3m', /has not answered in time/],
] as const)('a host %s goes back to its former image', async ([, unit, timeout, reason]) => {
  const { run, succeed } = lab.installed();
  // Without --force, the manifest may not change what an undo has set.
  const { code, stdout, stderr } = await run([...(await lab.withImage(await withBroken(unit), timeout)), '--force'], slowly);
  expect(code).not.toBe(0);
  expect(stdout + stderr).toMatch(reason);
  expect(stdout + stderr).toContain(`It runs image ${lab.first().slice(0, 12)} again`);
  await lab.expectRunning(lab.first());
  await succeed(['rollout', 'undo', 'cluster/lab', '--yes'], slowly);
});
