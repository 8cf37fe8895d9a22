import { mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readCloud } from '../../api/read/clouds-yaml.ts';
import { OPENSTACK_VARIABLES } from '../../api/openstack-parameters.ts';

/**
 * Returns the environment for the `openstack` program. If OS_CLOUDS_YAML is set, the program gets only the chosen cloud from it, and none
 * of the OS_ variables that the worker may have for another cloud.
 */
export function prepareEnvironment(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const { [OPENSTACK_VARIABLES.clouds]: clouds, [OPENSTACK_VARIABLES.authority]: authority, ...rest } = env;
  const cacert = authority ? writeSecretFile(authority) : undefined;
  if (!clouds) return cacert === undefined ? rest : { ...rest, OS_CACERT: cacert };
  const { cloud, wrong } = readCloud(clouds, env['OS_CLOUD'] ?? '');
  if (cloud === undefined) throw new Error(`${OPENSTACK_VARIABLES.clouds} ${wrong.message}; ${wrong.expected} (OS_CLOUD names the cloud)`);
  const settings = {
    // Adds auth_type for an application credential. Cluster API infers it from the fields, but the `openstack` program does not.
    ...('application_credential_secret' in cloud.auth ? { auth_type: 'v3applicationcredential' } : {}),
    ...cloud,
    ...(cacert === undefined ? {} : { cacert }),
    ...(env['OS_REGION_NAME'] ? { region_name: env['OS_REGION_NAME'] } : {}),
  };
  return {
    ...Object.fromEntries(Object.entries(rest).filter(([name]) => !name.startsWith('OS_'))),
    OS_CLOUD: 'slipway',
    OS_CLIENT_CONFIG_FILE: writeSecretFile(JSON.stringify({ clouds: { slipway: settings } })),
  };
}

/**
 * Writes a file that exists until this process ends, and returns its path. On Linux the file is only an open descriptor, so that
 * nothing stays on the disk if the process is killed.
 */
export function writeSecretFile(content: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'slipway-openstack-'));
  const removeFolder = (): void => rmSync(folder, { recursive: true, force: true });
  const path = join(folder, 'secret');
  const descriptor = openSync(path, 'w', 0o600);
  const isLinux = process.platform === 'linux';
  if (isLinux) removeFolder();
  else process.once('exit', removeFolder);
  writeFileSync(descriptor, content);
  return isLinux ? `/proc/${process.pid}/fd/${descriptor}` : path;
}
