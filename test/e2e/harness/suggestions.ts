import { execFile } from 'node:child_process';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import type { CliOptions, CliResult } from './cli.ts';
import type { Installation } from './installation.ts';

/** Matches a command after "next:", on the lines below it, or at the end of a sentence such as "Run: …". */
const suggestion = /(?:^ {13}|: +|, then )(?:npx slipway|slipway|node \S+) (.*?)(?= {3}\(|, then |$)/gm;

/**
 * Returns the follow-up commands that a failed command suggests. Leaves out commands that contain a placeholder, `slipway adopt`, which
 * works only after Temporal's database was lost, and `slipway up --close`, which a warning suggests wherever Temporal's server is not built.
 */
export function suggestionsOf({ code, stdout, stderr }: CliResult): readonly string[] {
  expect(code).not.toBe(0);
  const commands = [...`${stdout}${stderr}`.matchAll(suggestion)].map(([, command = '']) => command);
  return [...new Set(commands)].filter((command) => !/[A-Z]{3}|^adopt |^up --close$/.test(command));
}

/** Splits a command line into words as a shell does, for lines whose only quoting is double quotes. */
export function wordsOf(line: string): readonly string[] {
  return (line.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replaceAll('"', ''));
}

/** Runs a command that fails, and then each command that it suggests, which must succeed. Returns those commands. */
export async function followSuggestions(installation: Installation, line: string, options?: CliOptions): Promise<readonly string[]> {
  const commands = suggestionsOf(await installation.run(wordsOf(line), options));
  expect(commands).not.toEqual([]);
  for (const command of commands) await installation.succeed(wordsOf(command), options);
  return commands;
}

/**
 * Finds a suggested command in the CLI's output with `pattern`, and runs it in a shell as a user would paste it. Expects the command to
 * succeed, and returns its standard output.
 */
export async function paste(installation: Installation, printed: CliResult, pattern: RegExp, env: NodeJS.ProcessEnv = {}): Promise<string> {
  const output = `${printed.stdout}${printed.stderr}`;
  expect(output).toMatch(pattern);
  const command = pattern.exec(output)?.[0].replace(/^(npx slipway|node \S+) /, 'slipway ');
  const bin = join(import.meta.dirname, '../../../cli/bin.mjs');
  const { stdout } = await promisify(execFile)('sh', ['-c', `slipway() { node '${bin}' "$@"; }; ${command}`], {
    cwd: installation.home.root,
    env: { ...installation.env, PATH: `${dirname(process.execPath)}:${installation.env['PATH']}`, ...env },
  });
  return stdout;
}

/** Returns a pattern that finds, in the CLI's output, a suggested `slipway` command that begins with these words. */
export const slipway = (words: string): RegExp => new RegExp(`(npx slipway|slipway|node \\S+) ${words}.*?(?= {3}|$)`, 'm');
