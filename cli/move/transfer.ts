import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { createGzip } from 'node:zlib';
import { messageOf, SetupError } from '../../client/errors.ts';
import { quote } from '../../domain/kubeadm/quote.ts';
import { runThere, type Reached } from './on-host.ts';

/** Files by their path in a folder. `stamp` is their size and the second of their last change. */
export type Listing = ReadonlyMap<string, { readonly bytes: number; readonly stamp: string }>;

/** Lists the files at or below `paths` of a folder, also behind links. Leaves out missing paths, and unfinished backups. */
export function listFiles(folder: string, paths: readonly string[] = ['']): Listing {
  const walk = (path: string): readonly (readonly [string, { bytes: number; stamp: string }])[] => {
    const found = statSync(join(folder, path), { throwIfNoEntry: false });
    if (found?.isFile() === true) return [[path, { bytes: found.size, stamp: `${found.size} ${Math.floor(found.mtimeMs / 1000)}` }]];
    const names = found?.isDirectory() === true ? readdirSync(join(folder, path)) : [];
    return names.filter((name) => !['.incomplete', '.arriving', 'lost+found'].includes(name)).flatMap((name) => walk(join(path, name)));
  };
  return new Map(paths.flatMap(walk));
}

/** Lists a folder of the host, as `listFiles` does. */
export async function listThere(move: Reached, folder: string): Promise<Listing> {
  const script = `mkdir -p ${quote(folder)}; find ${quote(folder)} -name .incomplete -prune -o -type f -printf '%s %Ts %P\\0'`;
  const lines = (await runThere(move, 'listing files', script)).matchAll(/((\d+) \d+) ([^\0]+)\0/g);
  return new Map([...lines].map(([, stamp = '', bytes, path = '']) => [path, { bytes: Number(bytes), stamp }]));
}

/** Returns the files of `from` that `to` lacks, or has in another state. */
export function listChanged(from: Listing, to: Listing): readonly string[] {
  return [...from].flatMap(([path, { stamp }]) => (to.get(path)?.stamp === stamp ? [] : path));
}

export const asList = (paths: readonly string[]): string => paths.map((path) => `./${path}\0`).join('');

/** Sends files, with their times. Returns after the host has them on its disk. @throws SetupError */
export async function send(
  move: Reached,
  what: string,
  at: Readonly<Record<'from' | 'to', string>>,
  paths: readonly string[],
): Promise<void> {
  if (paths.length === 0) return;
  await withTar(['-chf', '-', '--no-xattrs', '-C', at.from, '--null', '-T', '-'], async ({ stdin, stdout }) => {
    stdin.end(asList(paths));
    const script = `mkdir -p ${quote(at.to)}; tar -xzf - --no-same-owner --no-same-permissions -C ${quote(at.to)}; sync -f .`;
    await runThere(move, `receiving ${what}`, script, { input: stdout.pipe(createGzip({ level: 1 })) });
  });
}

/** Fetches files of the host, with their times. @throws SetupError */
export async function receive(
  move: Reached,
  what: string,
  at: Readonly<Record<'from' | 'to', string>>,
  paths: readonly string[],
): Promise<void> {
  if (paths.length === 0) return;
  mkdirSync(at.to, { recursive: true, mode: 0o700 });
  await withTar(['-xzf', '-', '-C', at.to], async ({ stdin }) => {
    await runThere(move, `sending ${what}`, `tar -czf - -C ${quote(at.from)} --null -T -`, { input: asList(paths), output: stdin });
  });
}

async function withTar(args: readonly string[], use: (tar: ReturnType<typeof startTar>) => Promise<void>): Promise<void> {
  const tar = startTar(args);
  tar.stdin.on('error', () => undefined);
  const ended = Promise.all([text(tar.stderr), once(tar, 'close')]).then(([said]) => said, messageOf);
  const failure = await use(tar).then(
    () => undefined,
    (error: unknown) => (tar.kill(), tar.stdout.destroy(), error),
  );
  const evidence = await ended;
  // The host's error is only a consequence if this computer's tar has failed by itself.
  if (failure !== undefined && (tar.exitCode ?? 0) === 0) throw failure;
  if (tar.exitCode === 0) return;
  throw new SetupError({
    what: `this computer's tar has failed${failure === undefined ? '' : `; ${messageOf(failure)}`}`,
    evidence,
    unchanged: 'clusters keep running, and the installation is whole',
    next: ['fix that, then run the command again'],
  });
}

/** Without COPYFILE_DISABLE, the tar of macOS adds a file for each one's attributes, which the store would take for a value. */
const startTar = (args: readonly string[]) => spawn('tar', args, { env: { ...process.env, COPYFILE_DISABLE: '1', TAR_OPTIONS: '' } });
