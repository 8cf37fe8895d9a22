import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { buildProgram } from '../../../cli/program.ts';

const root = join(import.meta.dirname, '../../..');

/** Returns every `slipway …` command that a message in the source code suggests to the user. */
function suggestions(): readonly string[] {
  const files = globSync('{activities,api,cli,client,domain,workers,workflows}/**/*.ts', { cwd: root });
  const lines = files
    .flatMap((file) => readFileSync(join(root, file), 'utf8').split('\n'))
    .filter((line) => !/^\s*(\/?\*|\/\/)/.test(line));
  const found = lines.flatMap((line) => [
    ...line.replaceAll(/\$\{[^}]*\}/g, 'X').matchAll(/(?<=[`'"]|[:;,|] )slipway ([a-z][^`'",;:()|\\]*)/g),
  ]);
  // Ignores `slipway setup`, whose flags a separate script parses, and cryptographic labels of the form "slipway … 1".
  return [...new Set(found.map(([, words = '']) => words.trim()))].filter((words) => !/^(setup |[a-z ]+ 1$)/.test(words));
}

/** Returns every `slipway …` command in the manual's code blocks and code spans. */
function documented(): readonly string[] {
  const pages = globSync(['{README,CHANGELOG}.md', 'docs/*.md'], { cwd: root }).map((file) => readFileSync(join(root, file), 'utf8'));
  const found = pages.flatMap((page) => [
    ...page.replaceAll('\\\n', ' ').matchAll(/(?<=^(?:\$ |npx |\w+=\S+ )?|&& )slipway ([a-z][^#>|&\n]*)/gm),
    ...page.matchAll(/`(?:npx )?slipway\s([a-z][^`>|&]*)/g),
  ]);
  return [...new Set(found.map(([, words = '']) => words.trim().replaceAll(/\s+/g, ' ')))].filter((words) => !words.startsWith('setup '));
}

/** Returns the words of a command line that name no command or flag. */
function unknownWords(command: Command, [first, ...rest]: readonly string[]): readonly string[] {
  if (first === undefined || first === 'help') return [];
  const inner = command.commands.find((each) => each.name() === first || each.aliases().includes(first));
  if (inner !== undefined) return unknownWords(inner, rest);
  if (command.commands.length > 0 && command.registeredArguments.length === 0 && /^[a-z]/.test(first)) return [first];
  return [first, ...rest].filter(
    (word) => /^--?[a-z]/.test(word) && !command.options.some(({ long, short }) => [long, short].includes(word.split('=')[0])),
  );
}

test.each([
  ['a message suggests', suggestions],
  ['the manual shows', documented],
])('each command that %s exists, with its flags', async (_, list) => {
  const all = list();
  expect(all.length).toBeGreaterThan(100);
  const programs = new Map<string, Command>();
  for (const [verb = ''] of all.map((line) => line.split(' '))) programs.set(verb, programs.get(verb) ?? (await buildProgram([verb])));
  const wrong = all.flatMap((line) => {
    const words = line.split(' ');
    const program = programs.get(words[0] ?? '');
    return (program === undefined ? words : unknownWords(program, words)).map((word) => `${line}: ${word}`);
  });
  expect(wrong).toEqual([]);
});
