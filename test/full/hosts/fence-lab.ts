import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { docker, execInside, readInside } from '../../e2e/harness/docker.ts';
import { startHomeLab } from './home-lab.ts';
import { sharedFolder } from './single-writer.ts';

/** Drops packets before any other table sees them. An empty address stands for all. */
const dropRules = (address: string): string => `nft -f - <<'END'
table ip cut-off {
  chain in { type filter hook prerouting priority -500; iifname "eth0" ${address && `ip saddr ${address}`} drop; }
  chain out { type filter hook postrouting priority 500; oifname "eth0" ${address && `ip daddr ${address}`} drop; }
}
${address === '' ? 'table arp cut-off { chain out { type filter hook output priority 0; oifname "eth0" drop; }; }' : ''}
END`;

/** Makes a host lose its network, or only its way to one address. */
export const cutOff = (container: string, address = ''): Promise<string> => readInside(container, dropRules(address));

export const reconnect = (container: string): Promise<unknown> =>
  execInside(container, 'nft delete table ip cut-off; nft delete table arp cut-off');

/** Starts three hosts that share a folder, and can be given power commands. `root` gets all files. */
export async function startFenceLab(root: string, label: string) {
  const [folder, poolFile, unplugged] = [join(root, 'shared'), join(root, 'pool.yaml'), join(root, 'unplugged')];
  await mkdir(folder);
  const lab = await startHomeLab(root, { count: 3, label, writable: { [sharedFolder]: folder } });
  const power = {
    on: ['sh', '-c', '[ -e "$0" ] || docker start "$1"', unplugged, '{name}'],
    off: ['docker', 'kill', '{name}'],
    status: ['docker', 'inspect', '--format', '{{.State.Running}}', '{name}'],
  };
  const hosts = lab.hosts.map(({ name, address }) => ({ name, address }));
  const pool = {
    apiVersion: 'slipway.dev/v1alpha1',
    kind: 'SSHHostPool',
    metadata: { name: 'default' },
    spec: { user: 'lender', power, hosts },
  };
  await writeFile(poolFile, stringify(pool));
  return {
    ...lab,
    folder,
    importPower: ['host', 'import', '-f', poolFile, '--key-file', join(root, 'owner-key'), '--trust-on-first-use'],
    /** Cuts a host's power. No command switches it on until `plugIn`. */
    pullPlug: async (container: string): Promise<void> => {
      await writeFile(unplugged, '');
      await docker.getContainer(container).kill();
    },
    plugIn: async (container: string): Promise<void> => {
      await rm(unplugged, { force: true });
      if (!(await docker.getContainer(container).inspect()).State.Running) await docker.getContainer(container).start();
    },
  };
}
