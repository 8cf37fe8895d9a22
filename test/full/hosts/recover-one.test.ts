import { afterAll, beforeAll, expect, test } from 'vitest';
import { newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { readInside } from '../../e2e/harness/docker.ts';
import { expectSentinels, writeTooLate } from '../../e2e/harness/sentinels.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { type FullHouse, createFullHouse } from './full-house.ts';
import { type TestHosts, startTestHosts } from './test-hosts.ts';

/** Recovers the cluster of the first guide: one control plane whose address is the endpoint, one worker, and no free host. */

const installed = useInstallation('recover-one');
let lent: TestHosts;
let house: FullHouse;
let wayBack = '';
let nodes: readonly string[];
beforeAll(async () => {
  lent = await startTestHosts({ count: 2, label: 'recover-one' });
  house = await createFullHouse(installed(), lent, { version: releaseBefore });
  nodes = await house.nodes();
}, 15 * 60_000);
afterAll(() => lent.remove());

test('a backup is restored in place, and no Pod restarts', async () => {
  const processes = await house.untilVolumesRead();
  await installed().succeed(['backup', 'create', house.cluster]);
  await writeTooLate(house.kubectl);
  const said = await house.recover(['resetForReuse']);
  [, wayBack = ''] = /to take this recovery back: .* --backup (\S+)/.exec(said) ?? [];
  await expectSentinels(house.kubectl);
  expect(await house.nodes()).toEqual(nodes);
  expect(await house.untilVolumesRead()).toEqual(processes);
  expect(await readInside(house.controlPlanes[0]?.host ?? '', 'ls /var/lib/slipway')).not.toMatch(/former|restore/);
});

test('the backup that an upgrade in place has taken brings the whole cluster back to its version', async () => {
  await house.apply(newestRelease);
  expect(await house.recover(['installSoftware'])).toContain(`goes from ${newestRelease} to ${releaseBefore}`);
  expect(await house.nodes()).toEqual(nodes);
  expect(await house.kubectl('get', '--raw', '/version')).toContain(releaseBefore);
  await expectSentinels(house.kubectl);
  await house.untilVolumesRead();
  await house.kubectl('--namespace=kube-system', 'rollout', 'status', 'daemonset/kube-proxy', '--timeout=50s');
});

test('a control plane whose disk is new is recovered at its address, once its new key is confirmed', async () => {
  const { host = '', address = '' } = house.controlPlanes[0] ?? {};
  await lent.reinstall(host);
  expect(await installed().succeed(['describe', 'cluster', house.cluster])).toContain('NotRecoverable');
  expect((await installed().run(['backup', 'verify', house.cluster])).stderr).toContain('its host shows another host key');
  const refused = await installed().run(['recover', house.cluster, '--yes']);
  expect([refused.code, refused.stderr]).toEqual([12, expect.stringContaining(`host add ${address}`)]);
  expect((await installed().run(house.addHost(address, '--trust-on-first-use'))).code).not.toBe(0);
  const [, fingerprint = ''] = (await readInside(host, 'ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub')).split(' ');
  await installed().succeed(house.addHost(address, '--fingerprint', fingerprint));
  await house.recover(['runKubeadm']);
  await expectSentinels(house.kubectl);
  await untilTrue('the same Nodes to be Ready', async () => (await house.nodes()).join() === nodes.join());
  await house.untilVolumesRead(house.holders.slice(1));
});

test('the first recovery is taken back by the command that it has printed', async () => {
  await house.recover([], '--backup', wayBack);
  expect(await house.kubectl('get', 'configmap', 'too-late', '-o', 'name')).toContain('too-late');
});
