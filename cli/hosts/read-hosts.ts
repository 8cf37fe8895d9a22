import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { defined } from '../../api/defined.ts';
import type { ProvisionedPool } from '../../api/host-pool.ts';
import type { PoolProbes } from '../../api/probe.ts';
import { parseHostPools } from '../../api/read/parse-host-pools.ts';
import type { ManifestText } from '../../api/read/yaml-documents.ts';
import { InvalidManifestError, UsageError } from '../../client/errors.ts';
import type { PlacedProblem } from '../../client/hosts/host-dialog.ts';
import { type HostWithKey, describeWanted, unlockHosts } from '../../client/hosts/host-with-key.ts';
import { shellWord } from '../../client/shell-word.ts';
import type { ListedHost, ListProblem } from '../../domain/hosts/import/listed-host.ts';
import { parseHostList } from '../../domain/hosts/import/parse-host-list.ts';
import { explainProblems, tellWarnings, renderTemplates } from '../change/manifest-input.ts';
import { referencesOf } from '../change/manifest-references.ts';
import { counted } from '../render/text.ts';
import { colorsFor, writeProblem, writeStory } from '../terminal.ts';
import { passphrasePrompt } from './passphrase-prompt.ts';
import { readPrivateKey, type PrivateKey } from './private-key.ts';
import { readDocuments } from '../../api/read/yaml-documents.ts';
import { expandTopologies } from '../../api/topology/expand-topology.ts';

/** Settings for hosts that the user lists without them. */
type HostDefaults = Pick<ListedHost, 'user' | 'keyFile' | 'pool' | 'jumpHost' | 'jumpKeyFile' | 'jumpHostKey'>;

/** With `ownLogin`, no key is read: a host's key is "", and so is a user that the file leaves out. */
type Choice = { readonly ownLogin?: true; readonly group?: string };

type ReadHosts = {
  readonly hosts: readonly HostWithKey[];
  readonly pools: readonly ProvisionedPool[];
  readonly probes: readonly PoolProbes[];
};

/**
 * Reads hosts and their SSH keys from a file, which may be a plain host list or a manifest with SSHHostPools.
 * @throws InvalidManifestError after printing all problems
 */
export async function readHosts(file: ManifestText, defaults: HostDefaults, choice: Choice = {}): Promise<ReadHosts> {
  return /["']?\bkind["']?\s*:\s*["']?SSHHostPool\b/.test(file.text)
    ? readPools(file, defaults, choice)
    : { hosts: await readList(file, defaults, choice), pools: [], probes: [] };
}

async function readPools(
  { text, source }: ManifestText,
  { keyFile, jumpHost, jumpKeyFile, jumpHostKey }: HostDefaults,
  { ownLogin, group }: Choice,
): Promise<ReadHosts> {
  if ((ownLogin ?? group) !== undefined) {
    throw new UsageError({ what: '--own-login and --group do not apply to an SSHHostPool', unchanged: 'no host was added' });
  }
  const documents = await expandTopologies(readDocuments(text, source), renderTemplates);
  const result = parseHostPools(documents, { source, readReference: referencesOf([{ source }]) });
  if (!result.ok) throw explainProblems([{ source }], result.problems);
  tellWarnings(result.warnings);
  const common =
    keyFile === undefined || result.hosts.every(({ privateKey }) => privateKey !== undefined) ? undefined : await readPrivateKey(keyFile);
  const problems: PlacedProblem[] = [];
  const ofJump = jumpKeyFile === undefined ? undefined : await readPrivateKey(jumpKeyFile);
  const commonJumpKey = takeKey(ofJump, (problem) => problems.push({ place: source, ...problem }));
  const hosts = result.hosts.flatMap((host): readonly HostWithKey[] => {
    const { described: wanted, key, jumpKey = commonJumpKey } = describeWanted(host);
    const described = { ...defined({ jumpHost, jumpHostKey }), ...wanted };
    const own = key === undefined ? common : { key };
    const place = `${source}, host ${host.name}`;
    if (own !== undefined && 'key' in own) return [{ described, key: own.key, ...defined({ jumpKey }), place }];
    problems.push({
      place: source,
      message: own?.problem ?? `host ${host.name} has no key`,
      expected: own?.next ?? 'name a Secret with sshKeySecretRef, or give --key-file',
    });
    return [];
  });
  if (problems.length > 0) throw explainPlaced(source, problems);
  return { hosts: await unlockHosts(hosts, passphrasePrompt()), pools: result.pools, probes: result.probes };
}

async function readList(
  { text, source }: ManifestText,
  defaults: HostDefaults,
  { ownLogin, group }: Choice,
): Promise<readonly HostWithKey[]> {
  const list = parseHostList(text);
  if ('problems' in list) throw explainList(source, list.problems);
  if (list.unused !== undefined && list.unused.length > 0) writeStory(`ignored in ${source}: ${list.unused.join(', ')}`);
  const beside = ['group_vars', 'host_vars'].map((name) => join(dirname(source), name)).filter((path) => existsSync(path));
  if (beside.length > 0 && existsSync(source) && !/\.(csv|json)$/i.test(source)) {
    writeStory(
      `ignored: ${beside.join(', ')}; to use these variables, import the output of: ansible-inventory -i ${shellWord(source)} --list`,
    );
  }
  const hosts = list.hosts
    .filter(({ labels }) => group === undefined || group === 'all' || labels?.[`group.${group}`] === 'true')
    .map((host): ListedHost & { readonly line: number } => ({ ...defaults, ...host }));
  if (hosts.length === 0 && group !== undefined) {
    throw new UsageError({ what: `${source} has no host in the group ${group}`, unchanged: 'no host was added' });
  }
  const paths = [...new Set(hosts.flatMap(({ keyFile, jumpKeyFile }) => [ownLogin ? [] : (keyFile ?? []), jumpKeyFile ?? []].flat()))];
  const keys = new Map(await Promise.all(paths.map(async (path): Promise<[string, PrivateKey]> => [path, await readPrivateKey(path)])));
  const problems: ListProblem[] = [];
  const ready = hosts.flatMap(({ line, keyFile: path, jumpKeyFile, user: login = ownLogin && '', ...host }): readonly HostWithKey[] => {
    if (login === undefined) {
      problems.push({ line, message: `${host.address} has no user`, expected: 'add it to the list, or set it for all hosts with --user' });
    }
    const ofJump = jumpKeyFile === undefined ? undefined : keys.get(jumpKeyFile);
    const jumpKey = takeKey(ofJump, (problem) => problems.push({ line, ...problem }));
    const key = ownLogin ? { key: '' } : keys.get(path ?? '');
    if (key === undefined) {
      problems.push({
        line,
        message: `${host.address} has no key file`,
        expected: 'add it to the list, or set it for all hosts with --key-file, or let your ssh install a login with --own-login',
      });
    } else if ('problem' in key) problems.push({ line, message: key.problem, expected: key.next });
    else if (login !== undefined) {
      return [{ described: { ...host, user: login }, key: key.key, ...defined({ jumpKey }), place: `${source}:${line}` }];
    }
    return [];
  });
  if (problems.length > 0) throw explainList(source, problems);
  for (const key of keys.values()) if ('warning' in key && key.warning !== undefined) writeStory(key.warning);
  return ready;
}

/** Returns the text of an optional key file, or reports why it cannot be used. */
function takeKey(read: PrivateKey | undefined, report: (problem: Omit<ListProblem, 'line'>) => void): string | undefined {
  if (read === undefined || 'key' in read) return read?.key;
  report({ message: read.problem, expected: read.next });
  return undefined;
}

function explainList(source: string, problems: readonly ListProblem[]): InvalidManifestError {
  const placed = problems.map(({ line, ...problem }) => ({ ...problem, place: `${source}:${line}` }));
  return explainPlaced(source, placed);
}

export function writePlaced(problems: readonly PlacedProblem[]): void {
  const colors = colorsFor(process.stderr);
  for (const { place, message, expected } of problems) {
    writeProblem(`  ${colors.cyan(place)}  ${message}\n    ${colors.dim('expected:')} ${expected}`);
  }
}

/** Prints all problems of a host list, and returns an error with their number. */
function explainPlaced(source: string, problems: readonly PlacedProblem[]): InvalidManifestError {
  writePlaced(problems);
  return new InvalidManifestError({
    what: `${source} has ${counted(problems.length, 'error')}`,
    unchanged: 'no host was added',
    next: ['fix the problems listed above, then run the command again'],
  });
}
