import { spawn } from 'node:child_process';
import { extname } from 'node:path';
import { Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import type { ProvisionedPool, Provisioner } from '../../api/host-pool.ts';
import { PROVISIONER_API_VERSION, provisionerAnswerSchemas, provisionerRefusalSchema } from '../../api/provisioner-protocol.ts';
import type { ProvisionerAnswer, ProvisionerRefusal, ProvisionerRequest } from '../../api/provisioner-protocol.ts';
import { writeSeconds } from '../../api/validation/durations.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { parseJson } from '../store/store-json.ts';
import { ProvisionerError } from './errors.ts';

type Kind = ProvisionerRequest['kind'];
type Request<K extends Kind> = { readonly kind: K } & Omit<Extract<ProvisionerRequest, { kind: K }>, 'apiVersion' | 'pool'>;
type Answer<K extends Kind> = ProvisionerAnswer<K> | (K extends 'PrepareRequest' | 'CreateRequest' ? ProvisionerRefusal : never);

/** Largest answer in bytes; enough to list two thousand machines. */
const answerBytes = 512 * 1024;
/** Number of characters that are kept of the end of standard error. */
const stderrLength = 16 * 1024;

/**
 * Shell wrapper that kills a provisioner's process group if file descriptor 3 closes without a line, as when the provisioner fails or the
 * worker dies. Otherwise an orphaned provisioner could create a machine while the next worker repeats the request.
 */
const guardScript = '(read -r _ <&3 || kill -9 0) </dev/null >/dev/null 2>&1 & exec "$@" 3<&-';

/** Sends one request to a pool's provisioner and returns its answer. @throws ProvisionerError */
export function callProvisioner<K extends Kind>(pool: ProvisionedPool, request: Request<K>, signal: AbortSignal): Promise<Answer<K>>;
export async function callProvisioner(
  { name, provisioner }: ProvisionedPool,
  request: { readonly kind: Kind },
  signal: AbortSignal,
): Promise<ProvisionerAnswer | ProvisionerRefusal> {
  const { kind } = request;
  const quote = (text: string, lines: number): string => lastLines(hideSecrets(text, provisioner), lines).replaceAll('\n', ' | ');
  const { stdout, stderr, problem } = await run(
    provisioner,
    JSON.stringify({ apiVersion: PROVISIONER_API_VERSION, pool: name, ...request }),
    signal,
  );
  signal.throwIfAborted();
  const fail = (what: string): ProvisionerError => {
    const said = quote(stderr, 5);
    // Names only the command, because the arguments may contain a password.
    return new ProvisionerError(`pool ${name}: ${kind}: ${provisioner.command} ${what}${said === '' ? '' : `; it said: ${said}`}`);
  };
  if (problem !== undefined) throw fail(problem);
  if (stdout.trim() === '') throw fail('printed no answer');
  const value = parseJson(stdout);
  if (value === undefined) throw fail(`printed something other than one JSON value (${quote(stdout, 1)})`);
  const mayRefuse = kind === 'PrepareRequest' || kind === 'CreateRequest';
  const isRefusal = mayRefuse && provisionerRefusalSchema.pick({ kind: true }).safeParse(value).success;
  const read = (isRefusal ? provisionerRefusalSchema : provisionerAnswerSchemas[kind]).safeParse(value);
  if (read.success) return read.data.kind === 'Refusal' ? { ...read.data, message: quote(read.data.message, 5) } : read.data;
  const issues = read.error.issues.slice(0, 3).map(({ path, message }) => `${path.join('.') || 'the answer'}: ${message}`);
  throw fail(`gave an answer that is not valid (${issues.join('; ')})`);
}

type Ran = { readonly stdout: string; readonly stderr: string; /** Why the program has failed. */ readonly problem?: string | undefined };

async function run({ command, args, env, timeoutMs }: Provisioner, input: string, signal: AbortSignal): Promise<Ran> {
  signal.throwIfAborted();
  // Keeps these environment variables from the provisioner, because they hold the store's key and password, and Temporal's tokens.
  const inherited = Object.entries(process.env).filter(([name]) => !/^(?:SLIPWAY_|TEMPORAL_|PGPASSWORD$)/.test(name));
  const child = spawn('/bin/sh', ['-c', guardScript, 'sh', ...findProgram(command), ...args], {
    env: Object.fromEntries([...inherited, ...env.map(({ name, value }) => [name, value] as const)]),
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
    detached: true,
  });
  const guard = child.stdio[3];
  if (!(guard instanceof Writable)) throw new ProvisionerError(`${command} cannot be run: the worker has no free file descriptors`);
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
    // After a successful exit, processes that the provisioner started, such as a VM, must keep running and are not killed.
    if (status === 0) return void guard.end('\n');
    problem ??= killedBy === null ? explainStatus(status) : `was killed by ${killedBy}`;
    guard.destroy();
  });
  await new Promise((resolve) => child.once('close', resolve));
  clearTimeout(timer);
  signal.removeEventListener('abort', onAbort);
  return { stdout: Buffer.concat(chunks).toString('utf8'), stderr, problem };
}

/** Returns the command line of a provisioner. Slipway's own provisioners are run by their file paths, so they need not be on PATH. */
function findProgram(command: string): readonly string[] {
  const folder = ['libvirt', 'openstack'].find((name) => command === `slipway-${name}`);
  if (folder === undefined) return [command];
  return [process.execPath, fileURLToPath(new URL(`../../provisioners/${folder}/main${extname(import.meta.url)}`, import.meta.url))];
}

function explainStatus(status: number | null): string {
  const hint = status === 126 || status === 127 ? " (it or a program that it needs cannot be run on the worker's host)" : '';
  return `ended with status ${status}${hint}`;
}

/** Removes secret environment values, their single lines and private keys from a provisioner's output. Replaces control characters. */
function hideSecrets(text: string, { env }: Provisioner): string {
  const secrets = env
    .filter(({ isSecret }) => isSecret === true)
    .flatMap(({ value }) => [value.trim(), ...value.split('\n').flatMap((line) => (line.trim().length < 12 ? [] : line.trim()))]);
  const hidden = secrets.filter((secret) => secret !== '').reduce((rest, secret) => rest.replaceAll(secret, '[removed: secret]'), text);
  return scrub(hidden).replaceAll(/[^\P{Cc}\n]/gu, ' ');
}
