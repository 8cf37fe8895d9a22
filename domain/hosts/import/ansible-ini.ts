import { HIDDEN, showValue } from '../../../api/validation/hidden.ts';
import type { AnsibleStatement, AnsibleText, Variables } from './ansible-statement.ts';
import type { ListProblem } from './listed-host.ts';

type Section = { readonly group: string; readonly kind: 'hosts' | 'children' | 'vars' };

/** Parses an Ansible inventory in INI format: lines with hosts in sections [GROUP], [GROUP:children] and [GROUP:vars]. */
export function readAnsibleIni(text: string): AnsibleText {
  const problems: ListProblem[] = [];
  let section: Section | undefined = { group: 'ungrouped', kind: 'hosts' };
  const statements: AnsibleStatement[] = [];
  for (const [index, whole] of text.split('\n').entries()) {
    const [content, line] = [whole.trim(), index + 1];
    if (content === '' || /^[#;]/.test(content)) continue;
    if (content.startsWith('[') && !/^\[[^\]]*:[^\]]*\]\S/.test(content)) {
      section = readSection(content);
      const expected = 'write [GROUP], [GROUP:children] or [GROUP:vars]';
      if (section === undefined) problems.push({ line, message: `${showValue([], content)} is not a valid section heading`, expected });
      else statements.push({ kind: 'group', group: section.group });
      continue;
    }
    // Skips the lines below an invalid section heading of the Ansible inventory, because their meaning is unknown.
    if (section === undefined) continue;
    const read = readLine(section, content, line);
    if ('expected' in read) problems.push({ line, ...read });
    else statements.push(read);
  }
  return { statements, problems };
}

function readSection(content: string): Section | undefined {
  const [, group, kind = 'hosts'] = /^\[([^\]:\s]+)(?::(hosts|children|vars))?\]\s*(?:[#;].*)?$/.exec(content) ?? [];
  return group === undefined || (kind !== 'hosts' && kind !== 'children' && kind !== 'vars') ? undefined : { group, kind };
}

function readLine({ group, kind }: Section, content: string, line: number): AnsibleStatement | Omit<ListProblem, 'line'> {
  if (kind === 'vars') {
    const [, name, value = ''] = /^([^=\s]+)\s*=\s*(.*)$/.exec(content) ?? [];
    if (name === undefined) return { message: 'a variable without a value', expected: 'write NAME=VALUE' };
    return { kind: 'variables', group, variables: { [name.toLowerCase()]: { text: splitWords(value).join(' '), line } } };
  }
  const [first = '', ...rest] = splitWords(content);
  if (kind === 'children') return { kind: 'child', group, child: first, line };
  const wrong = rest.find((word) => !/^[^=]+=/.test(word));
  if (wrong !== undefined) {
    // The word may be a part of a password that lacks its quotes or its "=".
    const mayBeSecret =
      [first, ...rest.slice(0, rest.indexOf(wrong))].some((word) => /pass|secret|token|key/i.test(word)) ||
      /(pass|secret|token)\w*\W/i.test(wrong);
    return {
      message: `${mayBeSecret ? HIDDEN : showValue([], wrong)} follows a host, but is not a variable`,
      expected: 'write NAME=VALUE without spaces around "=", and one host per line',
    };
  }
  return { kind: 'host', group, pattern: first, variables: toVariables(rest, line), line };
}

function toVariables(words: readonly string[], line: number): Variables {
  return Object.fromEntries(
    words.map((word) => [word.slice(0, word.indexOf('=')).toLowerCase(), { text: word.slice(word.indexOf('=') + 1), line }]),
  );
}

/** Splits a line into words as a shell does, up to a comment. Quotes keep spaces together and are removed. */
export function splitWords(text: string): readonly string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote = '';
  for (const character of text) {
    if (quote === '' && character === '#') break;
    if (character === quote) quote = '';
    else if (quote === '' && (character === '"' || character === "'")) [quote, word] = [character, word ?? ''];
    else if (quote !== '' || /\S/.test(character)) word = `${word ?? ''}${character}`;
    else if (word !== undefined) [word] = [undefined, words.push(word)];
  }
  return word === undefined ? words : [...words, word];
}
