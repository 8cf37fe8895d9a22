import { spawn } from 'node:child_process';
import { Writable } from 'node:stream';
import type { Provisioner } from '../../api/host-pool.ts';
import { writeSeconds } from '../../api/validation/durations.ts';

/** Largest answer in bytes; enough to list two thousand machines. */
const answerBytes = 512 * 1024;
/** Number of characters that are kept of the end of standard error. */
const stderrLength = 16 * 1024;

/**
 * Shell wrapper that kills a provisioner's process group if file descriptor 3 closes without a line, as when the provisioner fails or the
 * worker dies. Otherwise an orphaned provisioner could create a machine while the next worker repeats the request.
 */
const guardScript = '(read -r _ <&3 || kill -9 0) </dev/null >/dev/null 2>&1 & exec "$@" 3<&-';

type Program = Pick<Provisioner, 'env' | 'timeoutMs'> & { readonly words: readonly string[]; readonly dropsOutput?: true };

type Ran = { readonly stdout: string; readonly stderr: string; /** Why the program has failed. */ readonly problem?: string | undefined };

/** Runs a user's program with `input` on standard input. With `dropsOutput`, its standard output may have any length and is not kept. */
export async function runProgram({ words, env, timeoutMs, dropsOutput }: Program, input: string, signal: AbortSignal): Promise<Ran> {
  signal.throwIfAborted();
  // Keeps these environment variables from the program, because they hold the store's key and password, and Temporal's tokens.
  const inherited = Object.entries(process.env).filter(([name]) => !/^(?:SLIPWAY_|TEMPORAL_|PGPASSWORD$)/.test(name));
  const child = spawn('/bin/sh', ['-c', guardScript, 'sh', ...words], {
    env: Object.fromEntries([...inherited, ...env.map(({ name, value }) => [name, value] as const)]),
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
    detached: true,
  });
  const guard = child.stdio[3];
  if (!(guard instanceof Writable)) return { stdout: '', stderr: '', problem: 'cannot be run: the worker has no free file descriptors' };
  const chunks: Buffer[] = [];
  let [bytes, stderr] = [0, ''];
  let problem: string | undefined;
  const stop = (why: string): void => {
    problem ??= why;
    for (const stream of [guard, child.stdout, child.stderr]) stream.destroy();
    child.kill('SIGKILL');
  };
  const onAbort = (): void => stop('was stopped');
  const timer = setTimeout(() => stop(`did not answer within ${writeSeconds(timeoutMs / 1000)} (timeout), and was stopped`), timeoutMs);
  signal.addEventListener('abort', onAbort);
  child.stdout.on('data', (chunk: Buffer) => {
    if (dropsOutput === true) return;
    bytes += chunk.length;
    if (bytes <= answerBytes) chunks.push(chunk);
    else stop(`printed more than ${answerBytes / 1024} KiB to standard output, and was stopped`);
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-stderrLength);
  });
  // A program may end without reading its request. Its exit status then explains more than the broken pipe.
  for (const stream of [child.stdin, guard]) stream.on('error', () => undefined);
  child.stdin.end(`${input}\n`);
  child.once('error', (error) => stop(`cannot be run: ${error.message}`));
  child.once('exit', (status, killedBy) => {
    // After a successful exit, processes that the program started, such as a VM, must keep running and are not killed.
    if (status === 0) return void guard.end('\n');
    problem ??= killedBy === null ? explainStatus(status) : `was killed by ${killedBy}`;
    guard.destroy();
  });
  await new Promise((resolve) => child.once('close', resolve));
  clearTimeout(timer);
  signal.removeEventListener('abort', onAbort);
  return { stdout: Buffer.concat(chunks).toString('utf8'), stderr, problem };
}

function explainStatus(status: number | null): string {
  const hint = status === 126 || status === 127 ? " (it or a program that it needs cannot be run on the worker's host)" : '';
  return `ended with status ${status}${hint}`;
}
