import { existsSync } from 'node:fs';
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { runCommand } from '../../../setup/run-command.mjs';
import { partDir } from '../../../config/tool-paths.mjs';
import { installPythonPackages } from '../../contract/backup/moto-server.ts';

const PACKAGES = [
  ...['keystone', 'nova', 'neutron', 'glance', 'placement', 'cinder', 'openstackclient'].map((name) => `python3-${name}`),
  // The -common packages contain each OpenStack service's api-paste.ini.
  ...['nova', 'neutron', 'glance', 'cinder'].map((name) => `${name}-common`),
];

/** Runs the host's Python with the unpacked packages. */
const PYTHON = `#!/bin/sh
root="\${0%/bin/*}/root"
export PYTHONPATH="$root/usr/lib/python3/dist-packages" LD_LIBRARY_PATH="$root/usr/lib/$(uname -m)-linux-gnu"
exec /usr/bin/python3 "$@"
`;
const CLIENT = `#!/bin/sh
exec "\${0%/*}/python" "\${0%/bin/*}/root/usr/bin/openstack" "$@"
`;

/**
 * Unpacks Debian's OpenStack packages into the cache, and returns the folder. Its `bin` has `python` and `openstack`. The
 * packages are not installed, because they would start services on the host.
 */
export async function unpackOpenStack(): Promise<string> {
  const folder = partDir({ part: 'openstack', version: 'debian' });
  if (existsSync(join(folder, 'bin', 'openstack'))) return folder;
  await rm(folder, { recursive: true, force: true });
  const archives = join(folder, 'archives');
  for (const made of [join(archives, 'partial'), join(folder, 'bin')]) await mkdir(made, { recursive: true });
  const options = ['-o', `Dir::Cache::archives=${archives}`, '-o', 'Debug::NoLocking=1', '-o', 'Acquire::Retries=3'];
  await runCommand('apt-get', [...options, 'install', '--download-only', '--yes', '--no-install-recommends', ...PACKAGES]);
  for (const file of (await readdir(archives)).filter((name) => name.endsWith('.deb'))) {
    await runCommand('dpkg', ['--extract', join(archives, file), join(folder, 'root')]);
  }
  await rm(archives, { recursive: true });
  await writeFile(join(folder, 'bin', 'python'), PYTHON, { mode: 0o755 });
  await writeFile(join(folder, 'bin', 'openstack'), CLIENT, { mode: 0o755 });
  return folder;
}

/** A version of python-openstackclient. `libraries` and `python` pin what a distribution ships with it; Debian's own package has neither. */
export type ClientRelease = { readonly version: string; readonly libraries?: readonly string[]; readonly python?: string };

/** Returns a cloud's environment in which `openstack` is the given client. Installs the client when it is first used. */
export async function withClient(env: Readonly<Record<string, string>>, client: ClientRelease): Promise<Readonly<Record<string, string>>> {
  if (client.libraries === undefined) return env;
  const programs = await installPythonPackages({ part: 'openstackclient', requirement: 'python-openstackclient', ...client });
  return { ...env, PATH: `${programs}${delimiter}${env['PATH']}` };
}
