import { DEFAULT_HOST } from '../../../api/defaults.ts';
import { LIMITS } from '../../../api/limits.ts';
import { findEncryption } from '../../../api/validation/foreign-text.ts';
import { readAnsibleHosts } from './ansible-hosts.ts';
import { readAnsibleIni } from './ansible-ini.ts';
import { readAnsibleYaml } from './ansible-yaml.ts';
import { findCsvTable, readCsvHosts } from './csv-hosts.ts';
import type { HostList, ListedHost, ListProblem } from './listed-host.ts';
import { isMap, valueIn } from '../../../api/read/manifest-document.ts';
import { readEmbeddedYaml } from '../../../api/read/embedded-yaml.ts';
import { findNearest } from '../../../api/validation/suggestions.ts';

const KNOWN_FORMATS = 'give a CSV file with a column "address", an Ansible inventory, or an SSHHostPool';

/** Parses a CSV file or an Ansible inventory, and detects the format itself. Any problem refuses the whole file. */
export function parseHostList(written: string): HostList {
  const text = written.replace(/^\uFEFF/, '').replaceAll(/\r\n?/g, '\n');
  const foreign = findForeign(text);
  if (foreign !== undefined) return { problems: [foreign] };
  const table = findCsvTable(text);
  const list = table === undefined ? readAnsibleHosts(isYaml(text) ? readAnsibleYaml(text) : readAnsibleIni(text)) : readCsvHosts(table);
  const problems = 'problems' in list ? list.problems : [...findClashes(list.hosts)];
  if (problems.length === 0) return list;
  const other = table === undefined ? (nameOtherFormat(text) ?? nameUnreadable(text, problems)) : undefined;
  return {
    problems: other === undefined ? withoutRepeated(problems) : [{ line: 1, message: `the file is ${other}`, expected: KNOWN_FORMATS }],
  };
}

/** Describes a file of several lines that all have a problem, such as a table without a column "address"; else returns undefined. */
function nameUnreadable(text: string, problems: readonly ListProblem[]): string | undefined {
  const wrong = new Set(problems.map(({ line }) => line));
  const lines = text.split('\n').flatMap((line, index) => (/^\s*[^\s#;]/.test(line) ? [index + 1] : []));
  const isUnreadable = lines.length > 1 && lines.every((line) => wrong.has(line)) && !text.includes('ansible_');
  return isUnreadable ? 'in no format that Slipway reads' : undefined;
}

/** Returns a problem if a host list is encrypted or contains a Markdown code fence, because such lines could be misread as hosts. */
function findForeign(text: string): ListProblem | undefined {
  const encrypted = findEncryption(text);
  if (encrypted !== undefined) return { line: 1, message: encrypted.message, expected: encrypted.expected };
  const lines = text.split('\n');
  const sops = lines.findIndex((line) => line.includes('ENC[AES256_GCM,'));
  const expected = 'decrypt it first: sops -d FILE | slipway host import -f -';
  if (sops !== -1) return { line: sops + 1, message: 'the file is encrypted with SOPS', expected };
  const fence = lines.findIndex((line) => line.startsWith('```'));
  return fence === -1 ? undefined : { line: fence + 1, message: 'this line is a Markdown fence', expected: 'remove the line' };
}

/** Returns whether the text is YAML or JSON: its first line with content is a map key or starts a document. */
function isYaml(text: string): boolean {
  const first = text.split('\n').find((line) => /^\s*[^\s#;]/.test(line)) ?? '';
  return /^(---|%YAML|\{|\s*(["']?)[\w.-]+\2\s*:(\s|$))/.test(first);
}

function* findClashes(hosts: readonly (ListedHost & { readonly line: number })[]): Iterable<ListProblem> {
  if (hosts.length === 0) {
    yield { line: 1, message: 'the file names no host', expected: KNOWN_FORMATS };
  }
  const surplus = hosts[LIMITS.hosts];
  if (surplus !== undefined) {
    yield { line: surplus.line, message: `there are ${hosts.length} hosts`, expected: `import at most ${LIMITS.hosts} at a time` };
    return;
  }
  const seen = new Map<string, number>();
  for (const { name, address, port = DEFAULT_HOST.port, line } of hosts) {
    for (const what of [`${address} port ${port}`, ...(name === undefined ? [] : [`the name ${name}`])]) {
      const before = seen.get(what);
      if (before === undefined) seen.set(what, line);
      else yield { line, message: `${what} is already listed in line ${before}`, expected: 'list each host once' };
    }
  }
}

/** Removes repeated problems, because a problem of a group is found again for each of its hosts. */
function withoutRepeated(problems: readonly ListProblem[]): readonly ListProblem[] {
  const byText = new Map(problems.map((problem) => [JSON.stringify(problem), problem]));
  return [...byText.values()].toSorted((a, b) => a.line - b.line);
}

const GROUP_KEYS = ['hosts', 'children', 'vars'];

/** Formats that list hosts and are not YAML, each with a line that only it has. */
const FORMATS: readonly (readonly [line: RegExp, name: string])[] = [
  [/^\s*Host(Name)?\s+[^\s=]+\s*$/im, 'an SSH client configuration'],
  [/^\S+ (ssh-(rsa|ed25519)|ecdsa-sha2-\S+) AAAA/m, 'a known_hosts file'],
  [/^(127\.0\.0\.1|::1)\s+localhost\b/m, 'a hosts file like /etc/hosts'],
  [/^(resource|variable|module|provider) ".*\{\s*$/m, 'a Terraform configuration'],
];

/**
 * Names the format of a file that could not be read as a host list, for example "an Ansible playbook". Returns undefined if the file may
 * be a host list with mistakes.
 */
function nameOtherFormat(text: string): string | undefined {
  const [value] = readEmbeddedYaml(text).values;
  return nameYaml(value) ?? FORMATS.find(([line]) => line.test(text))?.[1];
}

function nameYaml(value: unknown): string | undefined {
  if (Array.isArray(value)) {
    if (value.some((item) => valueIn(item, ['hosts']) !== undefined)) return 'an Ansible playbook';
    // YAML also reads a lone [GROUP] of an INI file as a list.
    return value.length > 1 || value.some(isMap) ? 'a list in YAML or JSON' : undefined;
  }
  if (!isMap(value)) return undefined;
  const { apiVersion, kind, plugin } = value;
  if (isName(apiVersion) && isName(kind)) return `a manifest of kind ${kind} (${apiVersion})`;
  if (isName(plugin)) return `the configuration of Ansible's inventory plugin ${plugin}, not what ansible-inventory --list prints`;
  if ('terraform_version' in value) return 'a Terraform state';
  const parts = Object.values(value);
  if (parts.some((part) => isMap(part) && 'sensitive' in part && 'value' in part)) return 'the output of Terraform';
  return 'all' in value || parts.some(hasGroupKey) || parts.every(isListOfNames)
    ? undefined
    : "YAML or JSON without Ansible's groups of hosts";
}

const isName = (value: unknown): value is string => typeof value === 'string' && /^[\w./-]{1,100}$/.test(value);

/** True if a value has a key of an Ansible group, even a mistyped one. */
const hasGroupKey = (value: unknown): boolean =>
  isMap(value) && Object.keys(value).some((key) => GROUP_KEYS.includes(key) || findNearest(key, GROUP_KEYS) !== undefined);

const isListOfNames = (value: unknown): boolean => Array.isArray(value) && value.every((item) => typeof item === 'string');
