import { Readable, type Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import type { ClientChannel } from 'ssh2';
import { readVariable } from '../../api/environment.mjs';
import { SetupError } from '../../client/errors.ts';
import { logIn } from '../../client/moved/host-link.ts';
import type { Moved } from '../../client/moved/move-record.ts';
import { shellWord } from '../../client/shell-word.ts';
import { hostedHome, inOwnFolder } from '../../domain/move/move-scripts.ts';
import type { HostLogin } from '../../domain/move/move.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import { writeProblem, writeStory } from '../terminal.ts';

export type Reached = Pick<Moved, 'id' | 'host' | 'login'>;
type Streams = { readonly input?: string | Readable; readonly output?: Writable };
/** `code` is undefined if the connection was lost. */
type Result = { readonly code: number | undefined; readonly stdout: string; readonly stderr: string };

/** Runs a script as root. The script is in the host's list of processes, so secrets belong in `input`. */
export async function attempt(
  at: { readonly host: string; readonly login: HostLogin },
  script: string,
  streams: Streams = {},
): Promise<Result> {
  const { input = '', output } = streams;
  // A login shell such as tcsh refuses a line end between quotes.
  const command = `sh -c 'eval "$(echo ${Buffer.from(script).toString('base64')} | base64 -d)"'`;
  const client = await logIn(at);
  // Listens within ssh2's callback, because a short script may have ended before a promise resolves.
  const converse = async (channel: ClientChannel): Promise<Result> => {
    let code: number | undefined;
    channel.once('exit', (status: number | null) => (code = status ?? undefined));
    // A script that fails may not read its input, so only its exit code counts.
    (typeof input === 'string' ? Readable.from([input]) : input).pipe(channel).on('error', () => undefined);
    const [read, closed] = [channel.iterator({ destroyOnReturn: false }), new Promise((resolve) => channel.once('close', resolve))];
    const [stdout, stderr] = await Promise.all([output ? pipeline(read, output).then(() => '') : text(read), text(channel.stderr), closed]);
    return { code, stdout, stderr };
  };
  try {
    return await new Promise<Result>((resolve, reject) => {
      client.exec(`${at.login.user === 'root' ? '' : 'sudo -n '}${command}`, (error, channel) =>
        error ? reject(error) : resolve(converse(channel)),
      );
    });
  } finally {
    client.end();
  }
}

/** Returns the output of a command that has succeeded. `what` is, for example, "installing Node.js". @throws SetupError */
export function requireSuccess({ host }: Pick<Reached, 'host'>, what: string, { code, stdout, stderr }: Result): string {
  if (code === 0) return stdout;
  throw new SetupError({
    what: `${what} on host ${host} has failed${code === undefined ? ': the connection was lost' : ''}`,
    evidence: scrub(stderr.trim().split('\n').slice(-25).join('\n')),
    unchanged: 'clusters keep running, and the installation is whole',
    next: ['fix that, then run the command again', 'to have the installation on this computer: slipway move'],
  });
}

/** Runs a script in the installation's folder on the host, and returns its output. @throws SetupError */
export async function runThere(move: Reached, what: string, script: string, streams?: Streams): Promise<string> {
  return requireSuccess(move, what, await attempt(move, inOwnFolder(move, script), streams));
}

/** Runs a command of the host's `slipway`, prints its messages, and takes its exit code. Returns its output; undefined if it has failed. */
export async function passOn(move: Reached, words: readonly string[]): Promise<string | undefined> {
  const keys = readVariable('SLIPWAY_PAYLOAD_KEYS_FILE') ? `SLIPWAY_PAYLOAD_KEYS_FILE=${hostedHome}/SLIPWAY_PAYLOAD_KEYS_FILE ` : '';
  const result = await attempt(move, inOwnFolder(move, `${keys}./slipway ${words.map(shellWord).join(' ')}`));
  const { code, stdout, stderr } = result;
  if (code === undefined) requireSuccess(move, `slipway ${words[0]}`, result);
  if (stderr !== '') (code === 0 ? writeStory : writeProblem)(stderr);
  if (code === 0) return stdout;
  process.exitCode = code;
  return undefined;
}
