import { afterAll, beforeAll, expect, test } from 'vitest';
import { newestRelease } from '../../../api/kubernetes-releases.mjs';
import { docker } from '../../e2e/harness/docker.ts';
import { expectSentinels, writeTooLate } from '../../e2e/harness/sentinels.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { type FullHouse, createFullHouse } from './full-house.ts';
import { type OwnersEndpoint, startOwnersEndpoint } from './owners-endpoint.ts';
import { type TestHosts, startTestHosts } from './test-hosts.ts';

/** Recovers three control planes and a worker on four hosts, behind their owner's load balancer. */

const installed = useInstallation('recover-three');
let lent: TestHosts;
let endpoint: OwnersEndpoint;
let house: FullHouse;
let nodes: readonly string[];
beforeAll(async () => {
  lent = await startTestHosts({ count: 4, label: 'recover-three' });
  endpoint = await startOwnersEndpoint(lent);
  house = await createFullHouse(installed(), lent, { version: newestRelease, endpoint });
  nodes = await house.nodes();
}, 15 * 60_000);
afterAll(async () => {
  await endpoint.close();
  await lent.remove();
});

test('a backup is restored on the three control planes, which keep their Nodes and Pods', async () => {
  const processes = await house.untilVolumesRead();
  await installed().succeed(['backup', 'create', house.cluster]);
  await writeTooLate(house.kubectl);
  await house.recover(['markNodeNotReady']);
  await expectSentinels(house.kubectl);
  expect(await house.nodes()).toEqual(nodes);
  expect(await house.untilVolumesRead()).toEqual(processes);
});

test("after two control planes are lost, the API comes back with the survivor's data, and they follow once hosts are free", async () => {
  const { cluster, kubectl, controlPlanes, holders } = house;
  await kubectl('create', 'configmap', 'after-the-backup');
  const lost = controlPlanes.slice(1);
  await Promise.all(lost.map(({ host }) => docker.getContainer(host).stop({ t: 0 })));
  expect(await house.recover(['deliverSnapshot'])).toContain('has hosts for 1 of its replicas');
  expect(await house.nodes()).toEqual(nodes.filter((line) => holders.some(({ name }) => line.startsWith(name))));
  await house.untilVolumesRead();
  await installed().succeed(['backup', 'create', cluster]);

  for (const { host, address } of lost) {
    await lent.reinstall(host);
    await installed().succeed(['host', 'remove', address]);
    await installed().succeed(house.addHost(address, '--trust-on-first-use'));
  }
  const isWhole = async () => (await getMachines(installed(), cluster)).filter(({ phase }) => phase === 'Running').length === 4;
  await untilTrue('three control planes', isWhole, { timeoutMs: 8 * 60_000, everyMs: 5000 });
  expect(await kubectl('get', 'configmap', 'after-the-backup', '-o', 'name')).toBe('configmap/after-the-backup\n');
});
