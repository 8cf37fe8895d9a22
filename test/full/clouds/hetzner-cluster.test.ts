import { randomBytes } from 'node:crypto';
import { afterAll, expect, test } from 'vitest';
import { docker } from '../../e2e/harness/docker.ts';
import { describeOwner, ownerLabel } from '../../e2e/harness/owner.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { gateway, useContainerCloud } from '../hosts/container-cloud.ts';
import { createNetwork } from '../hosts/test-hosts.ts';
import { containerGuests } from './container-guests.ts';
import { startHetzner } from './hetzner-api.ts';
import { liveInCloud } from './life.ts';

const privateNetwork = `private-${randomBytes(3).toString('hex')}`;
afterAll(() => docker.getNetwork(privateNetwork).remove());
useContainerCloud();
const installed = useInstallation('hetzner');

test('a cluster lives in a private network behind the load balancer of the cloud', { timeout: 40 * 60_000 }, async ({ onTestFinished }) => {
  const { network } = await createNetwork({ Name: privateNetwork, Internal: true, Labels: { [ownerLabel]: describeOwner() } });
  const range = (await network.inspect()).IPAM?.Config?.[0]?.Subnet;
  const cloud = await startHetzner({
    guests: await containerGuests(installed().home.root, privateNetwork),
    balancerAddress: await gateway(),
  });
  onTestFinished(() => cloud.close());
  await liveInCloud(installed(), {
    ...cloud,
    flags: ['-i', 'hetzner', '--parameter', `network=${range}`],
    paidFor: 'You will pay for: 3 servers of type cx23, a load balancer',
  });
  expect(cloud.listEverything()).toEqual([]);
});
