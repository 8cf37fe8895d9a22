import { join } from 'node:path';
import { SetupError } from '../../client/errors.ts';
import { localHome, type LocalHome } from '../../client/local/home.ts';
import { readJsonFields } from '../../client/local/read-files.ts';
import { loopback } from '../../client/temporal/proxies.ts';
import { cacheDir } from '../../config/tool-paths.mjs';

type Variables = Readonly<Record<string, string>>;

/** Content of `$SLIPWAY_HOME/service.json`. `node` and `program` are the paths of Node.js and of the CLI that the service runs. */
export type ServiceSettings = { readonly version: 1; readonly node: string; readonly program: string; readonly variables: Variables };

/** Variables that Slipway and the programs that it runs read. Saving all would write the shell's unrelated secrets to disk. */
const savedNames = [
  /^(SLIPWAY|TEMPORAL|DOCKER|AWS|OS|LIBVIRT|ALIBABA_CLOUD|SSL_CERT|MALLOC)_/,
  /^(PG[A-Z_]+|PATH|XDG_CONFIG_HOME|NODE_EXTRA_CA_CERTS|GOPROXY)$/,
  /^(https?|grpc|no|no_grpc)_proxy$/i,
];

/**
 * Returns the variables to save: the saved ones, overridden by those of the shell. An empty value removes a variable. A missing one stays,
 * because otherwise an update from a fresh shell would switch to another store or backup destination.
 */
export function mergeVariables(saved: Variables, shell: NodeJS.ProcessEnv): Variables {
  const absolute: Variables = { SLIPWAY_STORE: localHome(shell).store, SLIPWAY_CACHE: cacheDir(shell) };
  const given = Object.entries(shell)
    .filter(([name]) => name !== 'SLIPWAY_HOME' && savedNames.some((pattern) => pattern.test(name)))
    // The CLI sets no_proxy to this value if the user has not set it.
    .filter(([, value]) => value !== loopback.join(','))
    .map(([name, value = '']) => [name, value && (absolute[name] ?? value)] as const);
  return Object.fromEntries([...new Map([...Object.entries(saved), ...given])].filter(([, value]) => value !== ''));
}

/**
 * Returns the names of the variables that the shell sets differently than the service. `conflicts` are meant for Slipway; the shell may
 * have set `others` for another program.
 */
export function compareVariables(saved: Variables, shell: NodeJS.ProcessEnv): Readonly<Record<'conflicts' | 'others', readonly string[]>> {
  const merged = mergeVariables(saved, shell);
  const changed = Object.keys({ ...saved, ...merged }).filter((name) => name !== 'PATH' && merged[name] !== saved[name]);
  const conflicts = changed.filter((name) => /^(SLIPWAY_|TEMPORAL_(ADDRESS|NAMESPACE|PROFILE)$)/.test(name));
  return { conflicts, others: changed.filter((name) => !conflicts.includes(name)) };
}

export function settingsFile(home: LocalHome): string {
  return join(home.root, 'service.json');
}

/** @throws SetupError if the file is missing or invalid */
export function readSettings(home: LocalHome): ServiceSettings {
  const { version, node, program, variables } = readJsonFields(settingsFile(home));
  if (version === 1 && typeof node === 'string' && typeof program === 'string' && areVariables(variables)) {
    return { version, node, program, variables };
  }
  throw new SetupError({
    what: "the service's settings are missing, damaged, or from a newer version of Slipway",
    where: settingsFile(home),
    unchanged: 'nothing was started',
    next: ['slipway down --remove-service', 'slipway up --service   (with your variables set)'],
  });
}

function areVariables(value: unknown): value is Variables {
  return typeof value === 'object' && value !== null && Object.values(value).every((each) => typeof each === 'string');
}
