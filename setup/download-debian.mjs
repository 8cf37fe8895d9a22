// @ts-check
/** Downloads Debian's packages of any architecture. Installs and runs none of them, so it needs no root and no emulator. */
import { existsSync } from 'node:fs';
import { copyFile, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { versions } from '../api/versions.mjs';
import { sourcesOfHost } from './debian-image.mjs';
import { containerName, docker, whyNotPulled } from './docker-cli.mjs';
import { again, exitCodes, registryProblem, SetupProblem } from './problems.mjs';
import { proxyVariables } from '../config/proxy.mjs';
import { proxyForContainer } from './container-proxy.mjs';
import { CommandError, runCommand } from './run-command.mjs';

const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';
const image = `debian:${versions.debian}-slim`;
const usualSources = `deb [signed-by=${keyring}] http://deb.debian.org/debian ${versions.debian} main
deb [signed-by=${keyring}] http://deb.debian.org/debian-security ${versions.debian}-security main
`;

/** Arguments: the architecture, then the packages. apt keeps its state in the current folder, and ignores the system's hooks. */
const script = `set -eu
trap 'chown -R --reference=. .' EXIT
mkdir -p lists/partial archives/partial tars records
cat >apt.conf <<END
#clear APT::Architectures; #clear APT::Update; #clear DPkg;
APT::Architecture "$1"; APT::Architectures { "$1"; }; APT::Sandbox::User "$(id -un)"; Acquire::Languages "none"; Acquire::Retries "3";
Dir::State "$PWD"; Dir::State::status "/dev/null"; Dir::Cache "$PWD"; Dir::Etc::SourceList "/dev/null"; Dir::Etc::SourceParts "$PWD/sources";
Debug::NoLocking "true";
END
shift
apt-get --config-file=apt.conf --error-on=any update
apt-get --config-file=apt.conf install --download-only --yes --no-install-recommends "$@"
for package in archives/*.deb; do
  dpkg-deb --fsys-tarfile "$package" >"tars/\${package##*/}"
  dpkg-deb --field "$package" >"records/\${package##*/}"
done`;

/**
 * Downloads packages and their dependencies, with this host's apt or else in a container.
 * @param {{packages: readonly string[], arch: string, work: string, log: string}} task `work` is a folder that does not exist yet
 * @returns {Promise<{tar: string, record: string}[]>} the path of each package's tar, and its record for dpkg.
 *   They stay packed, because iptables has files whose names differ only in
 *   letter case, which macOS would mix up
 */
export async function downloadDebian({ packages, arch, work, log }) {
  const sources = join(work, 'sources');
  await mkdir(sources, { recursive: true });
  const [own] = await sourcesOfHost();
  await (own === undefined ? writeFile(join(sources, 'debian.list'), usualSources) : copyFile(own, join(sources, basename(own))));
  const proxy = proxyForContainer();
  const inContainer = [
    'run',
    '--rm',
    '--name',
    containerName('apt'),
    '--security-opt=label=disable',
    ...proxy.flags,
    `--volume=${work}:/work`,
    '--workdir=/work',
    image,
  ];
  try {
    const args = ['sh', arch, ...packages];
    await ((await findApt()) === 'host'
      ? runCommand('sh', ['-c', script, ...args], { cwd: work, env: proxyVariables(), log })
      : docker([...inContainer, 'sh', '-c', `${proxy.firstLine}\n${script}`, ...args], { input: proxy.input, log }));
  } catch (error) {
    if (!(error instanceof CommandError) || !/Failed to fetch/.test(error.message)) throw error;
    throw registryProblem({ registry: 'the Debian package archive', evidence: error.tail.slice(-3).join(' / ') });
  }
  const names = (await readdir(join(work, 'tars'))).toSorted();
  return Promise.all(
    names.map(async (name) => ({ tar: join(work, 'tars', name), record: await readFile(join(work, 'records', name), 'utf8') })),
  );
}

/**
 * Returns where an apt with Debian's keys can run.
 * @returns {Promise<'host' | 'container'>}
 * @throws {SetupProblem} if nowhere
 */
export async function findApt() {
  if (existsSync('/usr/bin/apt-get') && existsSync(keyring)) return 'host';
  const why = await whyNotPulled(image, {});
  if (why === undefined) return 'container';
  throw new SetupProblem({
    code: exitCodes.registry,
    what: `the software for hosts needs Debian's packages, but this host has no apt with Debian's keys, and Docker cannot pull ${image}: ${why}`,
    unchanged: 'finished parts are kept; no software file was written',
    next: [
      'on Ubuntu: sudo apt-get install debian-archive-keyring; elsewhere let Docker pull that image,',
      `then run: ${again}; or copy the file from another host (docs/offline.md)`,
    ],
  });
}
