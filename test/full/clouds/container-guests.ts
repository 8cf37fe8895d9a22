import { execFile } from 'node:child_process';
import { lookup } from 'node:dns/promises';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { docker } from '../../e2e/harness/docker.ts';
import { createProvisioner, gateway, image } from '../hosts/container-cloud.ts';
import type { Guests } from './stand-in.ts';
import { sharedFolder } from '../hosts/single-writer.ts';

const execute = promisify(execFile);

/** Returns the folder that all guests mount at `sharedFolder`. */
export const sharedOfGuests = (folder: string): string => join(folder, 'shared');

/**
 * Runs a stand-in's machines as hosts in containers, which can install packages. The test's file must call `useContainerCloud`, and make
 * `privateNetwork` with `createNetwork` of test-hosts.ts.
 */
export async function containerGuests(folder: string, privateNetwork?: string): Promise<Guests> {
  const { command, args } = await createProvisioner(folder);
  const sources = await execute('docker', ['run', '--rm', '--entrypoint=sh', image, '-c', 'cat /etc/apt/sources.list.d/*']);
  const mirror = new URL(/^URIs: (\S+)/m.exec(sources.stdout)?.[1] ?? '').hostname;
  await mkdir(sharedOfGuests(folder), { recursive: true });
  const options = [
    ...args,
    `--add-host=${mirror}:${(await lookup(mirror, 4)).address}`,
    `--volume=${sharedOfGuests(folder)}:${sharedFolder}`,
  ];
  async function ask(kind: string, order: string, userData = '', own: readonly string[] = []): Promise<void> {
    const asking = execute(command, [...options, ...own], { env: { ...process.env, TOKEN: 'canary-of-the-cloud' } });
    asking.child.stdin?.end(JSON.stringify({ kind, order, userData, tags: { 'test-guest': order }, parameters: { image } }));
    await asking;
  }
  let count = 0;
  return {
    async start(name, userData) {
      // Fixes the addresses, because Docker would give those of a killed machine to the next one. Tests use .200 and above themselves.
      const last = String(10 + count++);
      const address = (await gateway()).replace(/\d+$/, last);
      await ask('CreateRequest', name, userData, [`--ip=${address}`]);
      if (privateNetwork === undefined) return { address };
      const network = docker.getNetwork(privateNetwork);
      const privateAddress = (await network.inspect()).IPAM?.Config?.[0]?.Gateway?.replace(/\d+$/, last) ?? '';
      await network.connect({ Container: name, EndpointConfig: { IPAMConfig: { IPv4Address: privateAddress } } });
      return { address, privateAddress };
    },
    async kill(name) {
      const container = docker.getContainer(name);
      if ((await container.inspect()).State.Running) await container.kill();
      await container.wait();
    },
    startAgain: async (name) => void (await execute('docker', ['start', name])),
    remove: (name) => ask('DeleteRequest', name),
  };
}
