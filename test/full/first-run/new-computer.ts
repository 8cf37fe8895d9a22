import { existsSync, realpathSync } from 'node:fs';
import { appendFile, chmod, copyFile, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { versions } from '../../../api/versions.mjs';
import { foldersOnPath, runCommand } from '../../../setup/run-command.mjs';
import { checkout } from '../../../setup/survey.mjs';
import { startMirror } from '../../integration/setup/support/mirror.ts';
import { startSecondEngine } from '../second-engine.ts';
import { publishOwnBuilds } from './published.ts';

/** All that the user finds on PATH, beside Node.js. */
const programs = ['docker', 'sh', 'tar', 'gzip'];

/** Hides Debian's keys, shows a distribution's kernel, and runs a script as "nobody" with the strictest umask in use. */
const asUser = `mount -t tmpfs tmpfs /usr/share/keyrings; mount --bind ../config.gz /proc/config.gz || true; umask 077
exec setpriv --reuid=nobody --regid=nogroup --clear-groups env -i "$@"`;

/**
 * Makes the computer of a new user who is not root: a copy of this checkout's sources, Node.js, and a Docker engine that has only Debian's
 * image. Its only way out is a proxy, behind which the `published` projects have releases, packed from this host's programs. Needs root.
 */
export async function makeNewComputer(published: readonly string[], sources = checkout) {
  await using undo = new AsyncDisposableStack();
  const home = await mkdtemp(join(tmpdir(), 'slipway-user-'));
  undo.defer(() => rm(home, { recursive: true, force: true }));
  const mirror = await startMirror(home, { passOthers: true });
  undo.defer(mirror.stop);
  const engine = await startSecondEngine({ images: [], ports: [mirror.port] });
  undo.defer(engine.remove);
  const socket = new URL(engine.address).pathname;
  await chmod(dirname(socket), 0o711);
  await Promise.all([publishOwnBuilds(mirror.files, published), importDebian(home, engine.address), installPrograms(home)]);
  await appendFile(mirror.env.NODE_EXTRA_CA_CERTS, await readFile('/etc/ssl/certs/ca-certificates.crt'));
  const copy = 'umask 077; mkdir "$1"; git ls-files -zco --exclude-standard | tar -c --null -T - | tar -x --no-same-permissions -C "$1"';
  await runCommand('sh', ['-ec', copy, 'sh', join(home, 'slipway')], { cwd: sources });
  // The mirror's files are not upstream's, and its kube-network-policies works on every kernel.
  await writeFile(join(home, 'slipway/api/upstream-digests.mjs'), 'export const upstreamDigests = {};\n');
  await writeFile(join(home, 'config.gz'), gzipSync('CONFIG_NFT_QUEUE=m\n'));
  await runCommand('chown', ['-hR', 'nobody:', home, socket]);

  const env = { ...mirror.env, HOME: home, PATH: join(home, 'bin'), DOCKER_HOST: engine.address };
  const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
  const [nsenter = '', ...enter] = engine.enter;
  /** Runs a script as the user in the clone, and returns all that it prints. */
  const sh = (script: string): Promise<string> =>
    runCommand(nsenter, [...enter, 'unshare', '--mount', 'sh', '-ec', asUser, 'sh', ...variables, 'sh', '-ec', `exec 2>&1; ${script}`], {
      cwd: join(home, 'slipway'),
      log: join(checkout, 'test-output', 'first-run.log'),
    });
  undo.defer(async () => void (await sh('[ ! -e ~/.slipway ] || node cli/bin.mjs down')));
  const kept = undo.move();
  return { sh, home, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

/** Gives the engine a stand-in for the image that it would pull. */
async function importDebian(folder: string, engine: string): Promise<void> {
  const archive = join(folder, 'debian.tar');
  await runCommand('mmdebstrap', ['--variant=minbase', '--dpkgopt=force-unsafe-io', versions.debian, archive]);
  await runCommand('docker', ['--host', engine, 'import', archive, `debian:${versions.debian}-slim`]);
  await rm(archive);
}

/** Copies the system's Node.js and npm, because they may be below root's home, and links the other programs. */
async function installPrograms(home: string): Promise<void> {
  const folders = foldersOnPath().filter((folder) => !folder.includes('node_modules'));
  const find = (name: string): string => realpathSync(folders.map((folder) => join(folder, name)).find(existsSync) ?? name);
  await mkdir(join(home, 'bin'));
  await copyFile(find('node'), join(home, 'bin/node'));
  await runCommand('cp', ['-rL', join(find('npm'), '../..'), join(home, 'npm')]);
  for (const name of ['npm', 'npx']) await symlink(join(home, `npm/bin/${name}-cli.js`), join(home, 'bin', name));
  for (const name of programs) await symlink(find(name), join(home, 'bin', name));
}
