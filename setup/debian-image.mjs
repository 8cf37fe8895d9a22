// @ts-check
/**
 * Builds Docker images with Debian packages, based on Docker Hub's Debian image if it can be pulled, else with
 * mmdebstrap on this host.
 */
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { removeManuals } from './debian-packages.mjs';
import { cacheDir } from '../config/tool-paths.mjs';
import { versions } from '../api/versions.mjs';
import { installDebianPackages } from './apt.mjs';
import { containerName, contentLabel, docker, whyNotPulled } from './docker-cli.mjs';
import { again, exitCodes, registryProblem, SetupProblem } from './problems.mjs';
import { proxyVariables } from '../config/proxy.mjs';
import { proxyForContainer } from './container-proxy.mjs';
import { CommandError, runCommand, tryCommand } from './run-command.mjs';

/**
 * @typedef {object} DebianImage
 * @property {string} reference name and tag of the new image
 * @property {string} content label that shows a later set-up whether the image is up to date
 * @property {readonly string[]} packages
 * @property {string} log
 * @property {(text: string) => void} detail
 */

/**
 * @param {DebianImage} wanted
 */
export async function makeDebianImage(wanted) {
  const base = `debian:${versions.debian}-slim`;
  wanted.detail(`looking for ${base}`);
  const why = await whyNotPulled(base, { log: wanted.log });
  if (why === undefined) return await installInto({ ...wanted, base });
  if (process.getuid?.() !== 0 || !existsSync('/usr/bin/apt-get')) throw noWay(base, why);
  return await bootstrap(wanted);
}

/**
 * @param {DebianImage & {base: string}} wanted
 */
async function installInto({ reference, content, packages, log, detail, base }) {
  detail(`installing ${packages.length} packages on ${base}`);
  const proxy = proxyForContainer();
  const script = [
    proxy.firstLine,
    'set -eu',
    'apt-get --error-on=any update',
    `DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends --option Dpkg::Options::=--force-unsafe-io ${packages.join(' ')}`,
    'rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin',
    `cd / && ${removeManuals}`,
  ].join('\n');
  const id = (await docker(['create', '--name', containerName('debian'), ...proxy.flags, base, 'sh', '-c', script], { log })).trim();
  try {
    await docker(['start', '--attach', '--interactive', id], { log, input: proxy.input });
    await docker(['commit', ...labels(content), id, reference], { log });
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    throw registryProblem({
      registry: `the Debian package archive, asked from inside a container ${proxyVariables().http_proxy ? 'through' : 'without'} http_proxy,`,
      evidence: error.tail.slice(-3).join(' / ') || error.status,
    });
  } finally {
    await docker(['rm', '--force', '--volumes', id]);
  }
}

/** @param {DebianImage} wanted */
async function bootstrap({ reference, content, packages, log, detail }) {
  if ((await tryCommand('mmdebstrap', ['--version'])) === undefined) {
    await installDebianPackages({ packages: ['mmdebstrap'], log, detail });
  }
  const work = await mkdtemp(join(cacheDir(), '.work-'));
  try {
    const archive = join(work, 'root.tar');
    const options = [
      '--variant=minbase',
      '--aptopt=APT::Install-Recommends "false"',
      ...(await proxyOptions()),
      // Skips syncing to disk, because the result is packed again anyway.
      '--dpkgopt=force-unsafe-io',
      `--include=${packages.join(',')}`,
      // Removes this host's apt proxy settings from the image, because they do not apply inside a Machine.
      '--customize-hook=rm -f "$1/etc/apt/apt.conf.d/99mmdebstrap" "$1/etc/dpkg/dpkg.cfg.d/99mmdebstrap"',
      // Deletes manual pages at the end, because filtering them with dpkg would take a fifth of the installation's time.
      `--customize-hook=cd "$1" && ${removeManuals}`,
    ];
    await runCommand('mmdebstrap', [...options, versions.debian, archive, ...(await sourcesOfHost())], {
      log,
      env: proxyVariables(),
      onLine: (line) => detail(line.replace(/^I: /, '')),
    });
    detail('importing into Docker');
    await docker(['import', ...labels(content), archive, reference], { log });
  } catch (error) {
    const refused = /Failed to fetch|Could not resolve|Unable to|Connection/i;
    if (!(error instanceof CommandError) || !refused.test(error.message)) throw error;
    throw registryProblem({ registry: 'the Debian package archive', evidence: error.tail.slice(-3).join(' / ') });
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

/** @param {string} content */
function labels(content) {
  return ['--change', 'CMD ["/bin/sh"]', '--change', `LABEL ${contentLabel}=${content}`];
}

/** Returns this host's apt sources if it runs the same Debian release as the image. Otherwise mmdebstrap uses its default mirror. */
export async function sourcesOfHost() {
  const release = await readFile('/etc/os-release', 'utf8').catch(() => '');
  if (!release.includes(`VERSION_CODENAME=${versions.debian}`) || !/^ID=debian$/m.test(release)) return [];
  const found = ['/etc/apt/sources.list.d/debian.sources', '/etc/apt/sources.list'].find((path) => existsSync(path));
  return found === undefined ? [] : [found];
}

async function proxyOptions() {
  const settings = (await tryCommand('apt-config', ['dump'])) ?? '';
  return settings
    .split('\n')
    .filter((line) => /^Acquire::.*Proxy\b/i.test(line))
    .map((line) => `--aptopt=${line}`);
}

/**
 * @param {string} base
 * @param {string} why
 */
function noWay(base, why) {
  return new SetupProblem({
    code: exitCodes.registry,
    what: `${base} cannot be pulled, and only root on Debian or Ubuntu can make such a file system without it: ${why}`,
    unchanged: 'finished parts are kept; no image was made',
    next: [
      `let Docker pull it (check: docker pull ${base}); the engine ignores your shell's proxy, and has "proxies" in its daemon.json, or`,
      'load that image from elsewhere (docker load), or run set-up as root on Debian',
      `then run: ${again}`,
    ],
  });
}
