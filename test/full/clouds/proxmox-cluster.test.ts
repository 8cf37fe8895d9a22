import { expect, test } from 'vitest';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { gateway, useContainerCloud } from '../hosts/container-cloud.ts';
import { containerGuests } from './container-guests.ts';
import { liveInCloud } from './life.ts';
import { startProxmox } from './proxmox-api.ts';

useContainerCloud();
const installed = useInstallation('proxmox');

test('a cluster lives on virtual machines with leased addresses', { timeout: 40 * 60_000 }, async ({ onTestFinished }) => {
  const cloud = await startProxmox({ guests: await containerGuests(installed().home.root) });
  onTestFinished(() => cloud.close());
  const parameters = Object.entries(cloud.parameters).flatMap((parameter) => ['--parameter', parameter.join('=')]);
  const endpoint = (await gateway()).replace(/\d+$/, '200');
  await liveInCloud(installed(), { ...cloud, flags: ['-i', 'proxmox', '--virtual-address', endpoint, ...parameters] });
  expect(cloud.listEverything()).toEqual([]);
});
