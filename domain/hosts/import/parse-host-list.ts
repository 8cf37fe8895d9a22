import { DEFAULT_HOST } from '../../../api/defaults.ts';
import { LIMITS } from '../../../api/limits.ts';
import { findEncryption } from '../../../api/validation/foreign-text.ts';
import { readAnsibleHosts } from './ansible-hosts.ts';
import { readAnsibleIni } from './ansible-ini.ts';
import { readAnsibleYaml } from './ansible-yaml.ts';
import { findCsvTable, readCsvHosts } from './csv-hosts.ts';
import type { HostList, ListedHost, ListProblem } from './listed-host.ts';
import { nameOtherFormat } from './other-formats.ts';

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
