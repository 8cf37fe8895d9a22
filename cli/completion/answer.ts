import { setTimeout as delay } from 'node:timers/promises';
import { buildProgram } from '../program.ts';
import { planCompletion, type Candidate, type Completion } from './plan-completion.ts';

/** Milliseconds to wait for object names during shell completion, because the shell does not react until the answer arrives. */
const NAMES_TIMEOUT_MS = 800;

/**
 * Answers a shell's completion request. Prints "files" or "words", then one candidate per line with its description
 * after a tab. Leaves out names that cannot be fetched in time, and never fails.
 */
export async function answerCompletion(words: readonly string[]): Promise<void> {
  process.stdout.write(await completeWords(words).catch(() => 'words\n'));
  // Ends the process at once, because an open connection attempt would delay it and the shell.
  process.exit(0);
}

async function completeWords(words: readonly string[]): Promise<string> {
  const completion = planCompletion(await buildProgram(words.slice(0, -1)), words);
  const current = words.at(-1) ?? '';
  const lines = [...completion.candidates, ...(await nameCandidates(completion))]
    .filter(({ value }) => value.startsWith(current === '=' ? '' : current))
    .map(({ value, description = '' }) => (description === '' ? value : `${value}\t${description}`));
  return [completion.files ? 'files' : 'words', ...lines].map((line) => `${line}\n`).join('');
}

async function nameCandidates({ names }: Completion): Promise<readonly Candidate[]> {
  if (names === undefined) return [];
  const fetched = import('./names.ts').then(({ fetchNames }) => fetchNames(names)).catch(() => []);
  const found = await Promise.race([fetched, delay(NAMES_TIMEOUT_MS, [])]);
  return found.map((name) => ({ value: names.prefix + name }));
}
