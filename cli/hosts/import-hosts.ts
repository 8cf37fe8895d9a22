import { PartialError } from '../errors.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { nameFiles, readManifests } from '../change/manifest-input.ts';
import { withTemporal } from '../temporal/session.ts';
import { readHosts, type HostDefaults } from './read-hosts.ts';
import { sendHosts } from './send-hosts.ts';
import { savePools } from './save-pools.ts';
import { writeStory } from '../terminal.ts';

export type ImportFlags = HostDefaults & { readonly filename: readonly string[]; readonly trustOnFirstUse?: true };

/**
 * Adds the hosts of host list files and SSHHostPools to the inventory.
 * @throws InvalidManifestError before anything is sent; PartialError if hosts are refused
 */
export async function importHosts(flags: ImportFlags): Promise<void> {
  const files = await readManifests({ paths: flags.filename, what: 'the list of hosts' });
  const read = await Promise.all(files.map(async (file) => readHosts(file, flags)));
  const [hosts, pools] = [read.flatMap((each) => each.hosts), read.flatMap((each) => each.pools)];
  const { refusals, areFit } = await withTemporal(async (session) => {
    const changed = await savePools(session, pools, { dryRun: false });
    for (const { name } of pools) writeStory(`the provisioner of pool ${name} is ${changed.includes(name) ? 'stored' : 'unchanged'}`);
    return sendHosts(session, hosts, { trustOnFirstUse: flags.trustOnFirstUse === true });
  });
  if (!areFit) process.exitCode = exitCodeOf('differs');
  if (refusals.length === 0) return;
  throw new PartialError({
    what: `${refusals.length} of ${hosts.length} hosts ${refusals.length === 1 ? 'was' : 'were'} not added`,
    where: nameFiles(files),
    unchanged: refusals.length === hosts.length ? 'the inventory is unchanged' : 'the others are in the inventory',
    next: [
      ...(refusals.some(({ kind }) => kind === 'unknown')
        ? [
            'compare the host keys on the hosts (ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub), and put them into the file',
            'in a network that you trust: the same command with --trust-on-first-use',
          ]
        : []),
      'fix the problems listed above, then run the command again: hosts that were already added stay',
    ],
  });
}
