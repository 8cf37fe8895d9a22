import { writeFile } from 'node:fs/promises';
import { cpus, release, totalmem } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import Docker from 'dockerode';
import { renderTable } from '../cli/render/table.ts';
import { versions } from '../api/versions.mjs';

/**
 * Reads a benchmark's flags. A flag whose default is a number takes a whole number.
 * @throws RangeError for any other value
 */
export function readFlags<Flags extends Record<string, number | string>>(defaults: Flags): Flags {
  const { values } = parseArgs({ options: Object.fromEntries(Object.keys(defaults).map((flag) => [flag, { type: 'string' } as const])) });
  const given = Object.entries(values).map(([flag, text = '']) => [
    flag,
    typeof defaults[flag] === 'number' ? parseWhole(flag, text) : text,
  ]);
  return { ...defaults, ...Object.fromEntries(given) };
}

export function parseWhole(flag: string, text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  throw new RangeError(`--${flag} takes a whole number, not ${JSON.stringify(text)}`);
}

/** Prints a progress line to standard error. Standard output has only the results. */
export function say(line: string): void {
  process.stderr.write(`${line}\n`);
}

export function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

export function printTable(header: readonly string[], rows: readonly (readonly string[])[]): void {
  print(renderTable({ header, rows }));
}

/** Keeps the benchmark alive after SIGINT or SIGTERM. Ctrl-C also stops the running command, whose failure triggers the cleanup. */
export function removeOnSignals(): void {
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.on(signal, () => say(`${signal}: stopping when the command that runs has ended`));
  }
}

/** Runs the rounds one after the other, and prints the numbers of each as progress. */
export async function inRounds<Round extends object>(rounds: number, measure: () => Promise<Round>): Promise<readonly Round[]> {
  const measured: Round[] = [];
  while (measured.length < rounds) {
    const result = await measure();
    measured.push(result);
    say(
      `round ${measured.length}: ${JSON.stringify(result, (_key, value: unknown) => (typeof value === 'number' ? Number(value.toFixed(2)) : value))}`,
    );
  }
  return measured;
}

export type BenchRun = Awaited<ReturnType<typeof describeRun>>;

/** Returns the date and the machine of a benchmark run. Results record them, because times from different machines are not comparable. */
export async function describeRun() {
  const { Version: docker } = await new Docker().version();
  const machine = { cores: cpus().length, memoryGiB: Math.round(totalmem() / 2 ** 30), kernel: release(), docker };
  const kubernetes: string = versions.kubernetes;
  return { date: new Date().toISOString(), machine, kubernetes };
}

/** Writes the results to bench/results/NAME.json, replacing those of the previous run. */
export async function writeResults(results: Readonly<Record<string, unknown>> & { readonly date: string }, name: string): Promise<void> {
  const file = join(import.meta.dirname, 'results', `${name}.json`);
  await writeFile(file, `${JSON.stringify(results, undefined, 2)}\n`);
  say(`written: ${file}`);
}
