/** A thread that runs one `slipway` command after the other. A process for each command would cost more than the rest of a story. */
import { parentPort } from 'node:worker_threads';
import { runCommand } from '../../../cli/run-command.ts';

export type Ended = { readonly code: number; readonly stdout: string; readonly stderr: string };

async function run(words: readonly string[]): Promise<Ended> {
  const written = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const) {
    process[stream].write = (text) => {
      written[stream] += String(text);
      return true;
    };
  }
  process.exitCode = 0;
  await runCommand(words);
  return { code: process.exitCode, ...written };
}

parentPort?.on('message', (words: readonly string[]) => void run(words).then((ended) => parentPort?.postMessage(ended, [])));
