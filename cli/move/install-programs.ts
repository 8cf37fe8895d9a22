import { createReadStream, existsSync, readdirSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { createGzip } from 'node:zlib';
import { readVariable } from '../../api/environment.mjs';
import { messageOf, SetupError } from '../../client/errors.ts';
import type { LocalHome } from '../../client/local/home.ts';
import { DownloadError } from '../../config/download.mjs';
import { cacheDir, platformOf, softwareDir, toolPath } from '../../config/tool-paths.mjs';
import { downloadFile, locate, resolveFile } from '../../config/upstream.mjs';
import { quote } from '../../domain/kubeadm/quote.ts';
import { readRoom } from '../../domain/move/judge-move.ts';
import * as scripts from '../../domain/move/move-scripts.ts';
import type { MoveSurvey, Need } from '../../domain/move/move.ts';
import { counted } from '../render/text.ts';
import { writeStory, writeSuccess } from '../terminal.ts';
import { attempt, requireSuccess, runThere, type Reached } from './on-host.ts';
import { bundleWorkflows, findOwnPackage } from './own-package.ts';
import { listChanged, listFiles, listThere, send, type Listing } from './transfer.ts';

const node = `node-${process.version}`;

export async function lookAtRoom(at: Pick<Reached, 'host' | 'login'>, needs: readonly Need[] = []) {
  const script = scripts.lookScript(needs.map(({ name }) => name));
  return readRoom(requireSuccess(at, 'looking at its size', await attempt(at, script)), needs);
}

/** Returns the makers' release of this Node.js for a platform, with its digest; undefined if their site does not answer. */
export async function findNodeRelease(platform: string) {
  const [site, name] = [`https://nodejs.org/dist/${process.version}`, `${node}-${platform.replace('amd64', 'x64')}`];
  const url = `${site}/${name}.tar.gz`;
  try {
    return { url, digest: await resolveFile({ url, checksumUrl: `${site}/SHASUMS256.txt` }), member: `${name}/bin/node` };
  } catch (error) {
    if (error instanceof DownloadError) return undefined;
    throw error;
  }
}

/** Returns this program's folder on the host, after installing it and Node.js if they are missing there. */
export async function installPrograms(home: LocalHome, move: Reached, ofPlatform?: string) {
  const own = findOwnPackage();
  const folder = `program-${own.id}`;
  const present = (await runThere(move, 'listing programs', `ls -d ${node} ${folder}/slipway 2>/dev/null || true`)).split('\n');
  if (!present.includes(`${folder}/slipway`)) {
    const platform = ofPlatform ?? (await lookAtRoom(move)).platform;
    if (!present.includes(node)) await installNode(home, move, platform);
    writeStory(`sending Slipway to ${move.host}`);
    await send(move, 'Slipway', { from: own.base, to: folder }, own.list(platform));
    const [bundle, path] = [await bundleWorkflows(), quote(join(folder, own.product, 'workflow-bundle.js'))];
    if (bundle !== undefined) await runThere(move, 'receiving Slipway', `cat >${path}`, { input: bundle });
    await runThere(move, 'trying Slipway', scripts.finishProgramScript({ folder, node, product: own.product }));
  }
  return { folder, node };
}

/** The host's own download comes first, then this computer's, then the Node.js that runs this command. */
async function installNode(home: LocalHome, move: Reached, platform: string): Promise<void> {
  const [release, what] = [await findNodeRelease(platform), 'installing Node.js'];
  const done = (how: string): void => writeSuccess(`Node.js ${process.version} is on ${move.host}, ${how}`);
  if (release !== undefined) {
    const unpack = scripts.unpackNodeScript({ ...release, to: node });
    const input = `url = ${JSON.stringify(locate(release.url).href)}\n`;
    const { code } = await attempt(move, scripts.inOwnFolder(move, `${scripts.downloadNodeScript}\n${unpack}\ntouch online`), { input });
    if (code === 0) return done('which has downloaded it');
    const path = join(home.run, 'node.tgz');
    try {
      await downloadFile(release, path).catch((cause: unknown) => {
        throw new SetupError({ what: `Node.js cannot be downloaded: ${messageOf(cause)}`, next: ['run the command again'], cause });
      });
      await runThere(move, what, `cat >node.tgz\n${unpack}`, { input: createReadStream(path) });
      return done('as this computer has downloaded it');
    } finally {
      rmSync(path, { force: true });
    }
  }
  if (platform !== platformOf()) {
    throw new SetupError({
      what: `nodejs.org does not answer, and ${move.host} needs Node.js for ${platform}`,
      next: ['set SLIPWAY_MIRROR'],
    });
  }
  const input = createReadStream(process.execPath).pipe(createGzip({ level: 1 }));
  await runThere(move, what, `gzip -d >node.new\n${scripts.keepNodeScript(node)}`, { input });
  done('as a copy of the one here, because nodejs.org does not answer');
}

/** Lists the software files that the clusters use, by their paths in the cache. */
export function listSoftware({ software }: Pick<MoveSurvey, 'software'>): Listing {
  const names = existsSync(softwareDir()) ? readdirSync(softwareDir()) : [];
  const used = names.filter((name) => name.endsWith('.tgz') && software.some((prefix) => name.startsWith(prefix)));
  return listFiles(
    cacheDir(),
    used.map((name) => relative(cacheDir(), join(softwareDir(), name))),
  );
}

/** Gives the host Temporal's programs and the clusters' software files. A host that cannot download gets the tools of this computer's cache. */
export async function fillCache(move: Reached, { folder, platform }: Readonly<Record<'folder' | 'platform', string>>, survey: MoveSurvey) {
  const inCache = (path: string): string => relative(cacheDir(), path).replace(platformOf(), platform);
  const temporal = (['temporal', 'temporal-server', 'ui-server'] as const).map((name) => inCache(toolPath(name)));
  const ofBackups = survey.versions.flatMap((kubernetesVersion) =>
    (['etcd', 'etcdctl', 'etcdutl', 'kube-apiserver'] as const).map((name) => toolPath(name, { kubernetesVersion })),
  );
  const hasTemporal = temporal.map((path) => `[ -x ${quote(join(scripts.hostedCache, path))} ]`).join(' && ');
  const setUp = `read -r SLIPWAY_MIRROR; export SLIPWAY_MIRROR\n${hasTemporal} || ${folder}/slipway setup --only temporal --only server`;
  const input = `${readVariable('SLIPWAY_MIRROR') ?? ''}\n`;
  // With --for-demo, set-up only downloads the server.
  const download = await attempt(move, scripts.inOwnFolder(move, `[ -e online ]\n${setUp} --for-demo\n${hasTemporal}`), { input });
  const tools = listFiles(cacheDir(), download.code === 0 ? [] : [...temporal, ...[toolPath('helm'), ...ofBackups].map(inCache)]);
  await sendCached(move, new Map([...tools, ...listSoftware(survey)]));
  await runThere(move, "installing Temporal's server", `${setUp} >&2`, { input });
}

/** Gives a host that cannot download all software files, because set-up on this computer writes those for later versions. */
export async function sendNewSoftware(move: Reached, isFileOnly: boolean): Promise<void> {
  const isOnline = (await runThere(move, 'listing programs', 'ls online 2>/dev/null || true')) !== '';
  if (isFileOnly || !isOnline) await sendCached(move, listSoftware({ software: ['slipway-'] }));
}

async function sendCached(move: Reached, files: Listing): Promise<void> {
  const missing = listChanged(files, await listThere(move, scripts.hostedCache));
  if (missing.length > 0) writeStory(`sending ${counted(missing.length, 'file')} of this computer's cache`);
  await send(move, "the cache's files", { from: cacheDir(), to: scripts.hostedCache }, missing);
}
