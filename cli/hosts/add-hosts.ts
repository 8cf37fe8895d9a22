import { defined } from '../../api/defined.ts';
import { ConflictError, HostUnfitError, PartialError, UsageError } from '../../client/errors.ts';
import { askInventory } from '../../client/hosts/ask-inventory.ts';
import { savePools, saveProbes, sealForInventory, sendHosts } from '../../client/hosts/send-hosts.ts';
import type { ListProblem, WrittenHost } from '../../domain/hosts/import/listed-host.ts';
import { readHost, readHostFields } from '../../domain/hosts/import/read-host.ts';
import { nameFiles, readManifests } from '../change/manifest-input.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { readPrivateKey } from './private-key.ts';
import { readHosts } from './read-hosts.ts';
import { tellAdded, terminalDialog } from './terminal-dialog.ts';
import { warnIfOpen } from '../local/closing.ts';
import { localHome } from '../../client/local/home.ts';

type JumpFlags = { readonly jump?: string; readonly jumpKeyFile?: string; readonly jumpFingerprint?: string };

export type AddFlags = JumpFlags & {
  readonly user: string;
  readonly port?: string;
  readonly nodeAddress?: string;
  readonly keyFile: string;
  readonly name?: string;
  readonly pool?: string;
  readonly label?: readonly string[];
  readonly failureDomain?: string;
  readonly fingerprint?: string;
  readonly trustOnFirstUse?: true;
};

/**
 * Adds a host to the inventory.
 * @throws UsageError before anything is sent; ConflictError or HostUnfitError if the host is refused
 */
export async function addHost(address: string, flags: AddFlags): Promise<void> {
  warnIfOpen(localHome());
  const { keyFile: _path, jumpKeyFile, ...described } = orRefuse(readHost(toFields({ ...flags, address }), 1));
  if (typeof described.jumpHost !== 'object' && (jumpKeyFile ?? described.jumpHostKey) !== undefined) {
    throw new UsageError({ what: '--jump-key-file and --jump-fingerprint need a jump host in --jump', unchanged: 'nothing was sent' });
  }
  const keys = await Promise.all([flags.keyFile, ...(jumpKeyFile === undefined ? [] : [jumpKeyFile])].map(requireKey));
  const answers = await withTemporal(async (session) => {
    const [key = '', jumpKey] = await sealForInventory(session, keys);
    return askInventory(session, 'addHosts', {
      hosts: [{ ...described, user: flags.user, key, ...defined({ jumpKey }), trustOnFirstUse: flags.trustOnFirstUse === true }],
    });
  });
  for (const answer of answers) {
    if ('refused' in answer) {
      const { kind, what, next } = answer.refused;
      throw new (kind === 'conflict' ? ConflictError : HostUnfitError)({ what, unchanged: 'the inventory is unchanged', next });
    }
    if (!tellAdded(answer, { whole: true })) process.exitCode = exitCodeOf('differs');
  }
}

/** @throws UsageError */
async function requireKey(path: string): Promise<string> {
  const read = await readPrivateKey(path);
  if ('problem' in read) throw new UsageError({ what: read.problem, unchanged: 'nothing was sent', next: [read.next] });
  if (read.warning !== undefined) writeStory(read.warning);
  return read.key;
}

/** Converts flags to the fields of a host, so that the rules for a line of a host list apply to them. */
function toFields(flags: Partial<AddFlags> & { readonly address?: string }): WrittenHost {
  const { address, user, port, keyFile, name, pool, label, failureDomain, fingerprint, jump, jumpKeyFile, jumpFingerprint } = flags;
  const ofJump = { jumpHost: jump, jumpKeyFile, jumpHostKey: jumpFingerprint };
  const texts = {
    address,
    nodeAddress: flags.nodeAddress,
    user,
    port,
    keyFile,
    name,
    pool,
    labels: label?.join(';'),
    failureDomain,
    hostKey: fingerprint,
    ...ofJump,
  };
  return Object.fromEntries(Object.entries(texts).flatMap(([field, text]) => (text === undefined ? [] : [[field, { text, line: 1 }]])));
}

/** @throws UsageError */
function orRefuse<Host>({ host, problems }: { readonly host: Host; readonly problems: readonly ListProblem[] }): Host {
  const [first] = problems;
  if (first !== undefined) throw new UsageError({ what: first.message, unchanged: 'nothing was sent', next: [first.expected] });
  return host;
}

export type ImportFlags = JumpFlags &
  Partial<Pick<AddFlags, 'user' | 'keyFile' | 'pool'>> & { readonly filename: readonly string[]; readonly trustOnFirstUse?: true };

/**
 * Adds the hosts of host list files and SSHHostPools to the inventory.
 * @throws InvalidManifestError before anything is sent; PartialError if hosts are refused
 */
export async function importHosts(flags: ImportFlags): Promise<void> {
  warnIfOpen(localHome());
  const { user, keyFile, pool, jump, jumpKeyFile, jumpFingerprint } = flags;
  const ofJump = orRefuse(readHostFields(toFields(defined({ jump, jumpKeyFile, jumpFingerprint })), 1));
  const defaults = { ...defined({ user, keyFile, pool }), ...ofJump };
  const files = await readManifests({ paths: flags.filename, what: 'the list of hosts' });
  const read = await Promise.all(files.map(async (file) => readHosts(file, defaults)));
  const [hosts, pools] = [read.flatMap((each) => each.hosts), read.flatMap((each) => each.pools)];
  const { refusals, areFit } = await withTemporal(async (session) => {
    const dialog = terminalDialog();
    const changed = await savePools(session, pools, { dryRun: false, dialog });
    for (const { name } of pools) writeStory(`the provisioner of pool ${name} is ${changed.includes(name) ? 'stored' : 'unchanged'}`);
    const probes = read.flatMap((each) => each.probes);
    for (const change of await saveProbes(session, probes, { dryRun: false })) writeStory(`the ${change}`);
    return sendHosts(session, hosts, { trustOnFirstUse: flags.trustOnFirstUse === true, dialog });
  });
  if (!areFit) process.exitCode = exitCodeOf('differs');
  if (refusals.length === 0) return;
  throw new PartialError({
    what: `${refusals.length} of ${hosts.length} hosts ${refusals.length === 1 ? 'was' : 'were'} not added`,
    where: nameFiles(files),
    unchanged: refusals.length === hosts.length ? 'the inventory is unchanged' : 'the other hosts are in the inventory',
    next: [
      ...(refusals.some(({ kind }) => kind === 'unknown')
        ? [
            'compare the host keys on the hosts (ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub), and put them into the file',
            'in a network that you trust, repeat the command with --trust-on-first-use',
          ]
        : []),
      'fix the problems listed above, then run the command again: hosts that were already added stay',
    ],
  });
}
