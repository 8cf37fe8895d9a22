import { readCloud, type Cloud } from '../../api/read/clouds-yaml.ts';
import { valueIn } from '../../api/read/manifest-document.ts';
import { OPENSTACK_VARIABLES } from '../../api/openstack-parameters.ts';
import { writeSecretFile } from '../secret-file.ts';
import { adaptAuth } from './auth.ts';

/**
 * Returns the environment for the `openstack` program. If OS_CLOUDS_YAML is set, the program gets only the chosen cloud from it, and none
 * of the OS_ variables that the worker may have for another cloud.
 */
export function prepareEnvironment(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const { [OPENSTACK_VARIABLES.clouds]: clouds, [OPENSTACK_VARIABLES.authority]: authority, ...rest } = env;
  const cacert = authority ? writeSecretFile(authority) : undefined;
  if (!clouds) return cacert === undefined ? rest : { ...rest, OS_CACERT: cacert };
  const { cloud, wrong } = readCloud(clouds, env['OS_CLOUD'] ?? '');
  if (cloud === undefined) throw new Error(`${OPENSTACK_VARIABLES.clouds}: ${wrong.message}; ${wrong.expected} (OS_CLOUD names the cloud)`);
  const settings = {
    ...adaptAuth(cloud),
    ...(cacert === undefined ? {} : { cacert }),
    ...chooseRegion(cloud, env['OS_REGION_NAME'] || cloud['region_name']),
  };
  return {
    ...Object.fromEntries(Object.entries(rest).filter(([name]) => !name.startsWith('OS_'))),
    OS_CLOUD: 'slipway',
    OS_CLIENT_CONFIG_FILE: writeSecretFile(JSON.stringify({ clouds: { slipway: settings } })),
  };
}

/** Returns the settings that select a region. The `openstack` program ignores region_name if there is a list "regions", and takes its first. */
function chooseRegion({ regions }: Cloud, name: unknown): object {
  if (!name) return {};
  // An entry of the list is a name, or a map with the name and the region's own settings.
  const own: unknown = Array.isArray(regions) ? regions.find((region) => valueIn(region, ['name']) === name) : undefined;
  return { region_name: name, regions: own === undefined ? undefined : [own] };
}
