import { expect, test } from 'vitest';
import { probeApi } from '../e2e/harness/api-probe.ts';
import { docker } from '../e2e/harness/docker.ts';
import { expectMembers, expectSound } from '../e2e/harness/expect-sound.ts';
import { countServersUp } from '../e2e/harness/haproxy.ts';
import { findEtcdLeader } from '../e2e/harness/inside-machine.ts';
import { getNodes, isReady } from '../e2e/harness/kubectl.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { until, untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';

const installed = useInstallation('stopped-leader');

test('the API answers while the machine of the etcd leader is stopped, and the machine is started again automatically', async () => {
  const installation = installed();
  const cluster = installation.clusterName('sl');
  await installation.succeed(['apply', '--yes', '-f', await writeManifest(installation, { cluster, controlPlanes: 3 })]);
  const { machines, kubectl } = await expectSound(installation, cluster);
  await untilTrue('three API servers behind HAProxy', async () => (await countServersUp(cluster)) === 3);
  const leader = await findEtcdLeader(machines[0]?.name ?? '');
  const others = machines.filter(({ name, role }) => role === 'control-plane' && name !== leader);
  const probe = probeApi(kubectl);
  await until('the first answer', () => probe.answers() > 0 || undefined);

  // Pauses the cluster, because otherwise Slipway would restart the stopped machine before the test can check anything.
  await installation.succeed(['pause', `cluster/${cluster}`, '--reason', 'the machine of the etcd leader is to be off']);
  note(`stopping ${leader}, which leads etcd`);
  await docker.getContainer(leader).stop({ t: 20 });
  // HAProxy may still forward the request to the stopped server, so it is repeated as a client would do.
  await until('a write with two of three', () => kubectl('label', 'namespace', 'default', 'written-with=two-of-three', '--overwrite'));
  await untilTrue('HAProxy to use the other two', async () => (await countServersUp(cluster)) === 2);
  expect((await installation.run(['describe', 'cluster', cluster])).stdout).toMatch(new RegExp(`Machine/${leader} +0/1 +Ready: False`));
  note(`longest gap so far: ${Math.round(probe.longestGapMs())} ms`);

  await installation.succeed(['resume', `cluster/${cluster}`]);
  await untilTrue('three servers again', async () => (await countServersUp(cluster)) === 3);
  await untilTrue('all Nodes Ready', async () => (await getNodes(kubectl)).every(isReady));
  await probe.stop();
  note(`${probe.answers()} answers, longest gap ${Math.round(probe.longestGapMs())} ms`);
  await expectMembers(machines);
  expect(await findEtcdLeader(others[0]?.name ?? '')).not.toBe(leader);
  expect(await kubectl('get', 'namespace', 'default', '-o', 'jsonpath={.metadata.labels.written-with}')).toBe('two-of-three');
});
