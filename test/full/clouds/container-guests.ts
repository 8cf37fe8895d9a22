import { execFile } from 'node:child_process';
import { lookup } from 'node:dns/promises';
import { promisify } from 'node:util';
import { z } from 'zod';
import { docker } from '../../e2e/harness/docker.ts';
import { createProvisioner, image } from '../hosts/container-cloud.ts';
import type { Guests } from './stand-in.ts';

const execute = promisify(execFile);

/** Runs a stand-in's machines as hosts in containers, which can install packages. The test's file must call `useContainerCloud`. */
export async function containerGuests(folder: string, privateNetwork?: string): Promise<Guests> {
  const { command, args } = await createProvisioner(folder);
  const sources = await execute('docker', ['run', '--rm', '--entrypoint=sh', image, '-c', 'cat /etc/apt/sources.list.d/*']);
  const mirror = new URL(/^URIs: (\S+)/m.exec(sources.stdout)?.[1] ?? '').hostname;
  const options = [...args, `--add-host=${mirror}:${(await lookup(mirror, 4)).address}`];
  async function ask(kind: string, order: string, userData = ''): Promise<unknown> {
    const asking = execute(command, options, { env: { ...process.env, TOKEN: 'canary-of-the-cloud' } });
    asking.child.stdin?.end(JSON.stringify({ kind, order, userData, tags: { 'test-guest': order }, parameters: { image } }));
    return JSON.parse((await asking).stdout);
  }
  return {
    async start(name, userData) {
      const { address } = z.object({ address: z.string() }).parse(await ask('CreateRequest', name, userData));
      if (privateNetwork === undefined) return { address };
      await docker.getNetwork(privateNetwork).connect({ Container: name });
      const { NetworkSettings } = await docker.getContainer(name).inspect();
      return { address, privateAddress: NetworkSettings.Networks[privateNetwork]?.IPAddress ?? '' };
    },
    remove: async (name) => void (await ask('DeleteRequest', name)),
  };
}
