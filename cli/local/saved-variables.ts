import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { variables as documented } from '../../api/environment.mjs';
import { ConflictError, SetupError } from '../../client/errors.ts';
import { localHome, type LocalHome } from '../../client/local/home.ts';
import { processEnvironment } from '../../config/process-identity.mjs';
import { readRecord, runningRecord } from '../../client/local/process-record.ts';
import { readJsonFields } from '../../client/local/read-files.ts';
import { loopback } from '../../config/proxy.mjs';
import { cacheDir } from '../../config/tool-paths.mjs';
import { writePrivateFile } from '../kubeconfig/private-file.ts';
import { isInstalled } from '../service/service-manager.ts';
import { settingsFile } from '../service/service-settings.ts';
import { writeStory, writeWarning } from '../terminal.ts';

export type Variables = Readonly<Record<string, string>>;

const proxies = /^(https?|grpc|no|no_grpc)_proxy$/i;

/** Variables that Slipway and the programs that it runs read. Saving all would write the shell's unrelated secrets to disk. */
const savedNames = [
  /^(SLIPWAY|TEMPORAL|DOCKER|AWS|OS|LIBVIRT|ALIBABA_CLOUD|SSL_CERT|MALLOC)_/,
  /^(PG[A-Z_]+|PATH|XDG_CONFIG_HOME|NODE_EXTRA_CA_CERTS|GOPROXY)$/,
  proxies,
];

/** Alternative ways to give one setting. A value for one of them drops the saved rest, which would contradict or outrank it. */
const alternatives = [
  ['SLIPWAY_STORE_KEY', 'SLIPWAY_STORE_KEY_FILE', 'SLIPWAY_STORE_KEY_COMMAND'],
  ['TEMPORAL_API_KEY', 'SLIPWAY_TEMPORAL_TOKEN_FILE'],
  ['TEMPORAL_ADDRESS', 'TEMPORAL_PROFILE'],
  ['AWS_ACCESS_KEY_ID', 'AWS_SESSION_TOKEN', 'AWS_PROFILE'],
];

const workersOwn = Object.entries(documented)
  .filter(([name, variable]) => variable.for.endsWith('the worker') && name !== 'SLIPWAY_REPLACE_ENGINE')
  .map(([name]) => name);

export function variablesFile(home: LocalHome): string {
  return join(home.root, 'variables.json');
}

/**
 * Returns the variables to save: the saved ones, overridden by those of the shell. An empty value removes a variable. A missing one stays,
 * because otherwise a start from a fresh shell would switch to another store or backup destination.
 */
export function mergeVariables(saved: Variables, shell: NodeJS.ProcessEnv): Variables {
  const absolute: Variables = { SLIPWAY_STORE: localHome(shell).store, SLIPWAY_CACHE: cacheDir(shell) };
  const given = Object.entries(shell)
    .filter(([name]) => name !== 'SLIPWAY_HOME' && savedNames.some((pattern) => pattern.test(name)))
    // The CLI sets no_proxy to this value if the user has not set it.
    .filter(([, value]) => value !== loopback.join(','))
    .map(([name, value = '']) => [name, value && (absolute[name] ?? value)] as const);
  const dropped = alternatives.filter((names) => names.some((name) => shell[name] && shell[name] !== saved[name])).flat();
  const kept = Object.entries(saved).filter(([name]) => !dropped.includes(name));
  return Object.fromEntries([...new Map([...kept, ...given])].filter(([, value]) => value !== ''));
}

/**
 * Returns the variables that stay set without a service: the worker's own, and those that they need. The others, such as PATH or AWS
 * credentials without a bucket, belong to the shell.
 */
export function lastingVariables(all: Variables): Variables {
  const hasBucket = all['SLIPWAY_BACKUPS']?.startsWith('s3:') === true;
  const hasServer = 'TEMPORAL_ADDRESS' in all || 'TEMPORAL_PROFILE' in all;
  const callsOut = hasBucket || hasServer || 'SLIPWAY_WEBHOOK_URL' in all || 'SLIPWAY_MIRROR' in all;
  const needed = [
    /^(OS|LIBVIRT|ALIBABA_CLOUD)_|^SLIPWAY_MIRROR$/,
    ...(hasBucket ? [/^AWS_/] : []),
    ...(hasServer ? [/^TEMPORAL_/] : []),
    ...(all['SLIPWAY_STORE']?.startsWith('postgres') === true ? [/^PG/] : []),
    ...(callsOut ? [proxies, /^(SSL_CERT_|NODE_EXTRA_CA_CERTS$)/] : []),
  ];
  return Object.fromEntries(Object.entries(all).filter(([name]) => workersOwn.includes(name) || needed.some((names) => names.test(name))));
}

/**
 * Returns the names of the variables that differ from the saved ones. `conflicts` are meant for Slipway; the shell may have set `others`
 * for another program.
 */
export function compareVariables(saved: Variables, wanted: Variables): Readonly<Record<'conflicts' | 'others', readonly string[]>> {
  const changed = Object.keys({ ...saved, ...wanted }).filter((name) => name !== 'PATH' && wanted[name] !== saved[name]);
  const conflicts = changed.filter((name) => /^(SLIPWAY_|TEMPORAL_(ADDRESS|NAMESPACE|PROFILE)$)/.test(name));
  return { conflicts, others: changed.filter((name) => !conflicts.includes(name)) };
}

/**
 * Returns the variables that the owner has set earlier. Asks the running worker too, because it has those of its shell, and Slipway up to
 * 0.4.0 saved none without a service.
 * @throws SetupError if the file is damaged
 */
export function knownVariables(home: LocalHome): Variables {
  const worker = isInstalled(home) ? undefined : runningRecord(home, 'worker');
  // `up` gives each worker these two, also if they come from a profile. The file has them if the owner has set them.
  const derived = existsSync(variablesFile(home)) ? { TEMPORAL_ADDRESS: '', TEMPORAL_NAMESPACE: '' } : {};
  const running = worker === undefined ? {} : mergeVariables({}, { ...processEnvironment(worker.pid), ...derived });
  return { ...withoutDefaults(home, running), ...readSaved(home) };
}

function readSaved(home: LocalHome): Variables {
  // Slipway up to 0.4.0 saved the variables with the service's settings.
  const isOwn = existsSync(variablesFile(home));
  const { version, variables } = readJsonFields(isOwn ? variablesFile(home) : settingsFile(home));
  if (version === 1 && areVariables(variables)) return variables;
  if (!isOwn) return {};
  throw new SetupError({
    what: 'the saved variables are damaged, or from a newer version of Slipway',
    where: variablesFile(home),
    unchanged: 'nothing was started or changed',
    next: ['repair that file, or delete it and run `slipway up` with your variables set'],
  });
}

function areVariables(value: unknown): value is Variables {
  return typeof value === 'object' && value !== null && Object.values(value).every((each) => typeof each === 'string');
}

/** Leaves out the addresses of the installation's own store, server and Web UI. Saved, they would outlast a move or a new port. */
function withoutDefaults(home: LocalHome, all: Variables): Variables {
  const server = readRecord(home, 'temporal');
  const own: NodeJS.ProcessEnv = {
    SLIPWAY_STORE: join(home.root, 'store'),
    TEMPORAL_ADDRESS: server?.address,
    SLIPWAY_WEB_UI: server?.webUi,
  };
  return Object.fromEntries(Object.entries(all).filter(([name, value]) => own[name] !== value.replace(/^localhost:/, '127.0.0.1:')));
}

/** Returns the lasting variables among `all` as the file holds them. The store's key never goes to disk. */
function toSave(home: LocalHome, all: Variables): Variables {
  const { SLIPWAY_STORE_KEY: _key, ...rest } = lastingVariables(withoutDefaults(home, all));
  return rest;
}

/**
 * Gives this process and its children the lasting variables that its shell lacks. Returns the installation with the store that they name.
 * @throws SetupError
 */
export function useSavedVariables(): LocalHome {
  Object.assign(process.env, lastingVariables(mergeVariables(knownVariables(localHome()), process.env)));
  return localHome();
}

function write(home: LocalHome, variables: Variables): void {
  writePrivateFile(variablesFile(home), `${JSON.stringify({ version: 1, variables }, undefined, 2)}\n`);
}

/** Saves the variables of a worker that is about to be stopped, if it alone has them, as one of Slipway 0.4.0 or earlier does. */
export function keepWorkersVariables(home: LocalHome): void {
  if (!isInstalled(home) && !existsSync(variablesFile(home))) write(home, toSave(home, knownVariables(home)));
}

/** Saves the variables, and says where the earlier backups stay if their destination changes. */
export function saveVariables(home: LocalHome, variables: Variables, before: Variables): void {
  write(home, variables);
  const names = Object.keys(variables).toSorted();
  if (names.length > 0) writeStory(`  variables saved in ${variablesFile(home)}: ${names.join(', ')}`);
  const usual = join(home.root, 'backups');
  const [from, to] = [before['SLIPWAY_BACKUPS'] ?? usual, variables['SLIPWAY_BACKUPS'] ?? usual];
  if (from === to || (from === usual && !existsSync(usual))) return;
  writeWarning(
    `the backups' destination has changed. Earlier backups stay in ${from.replaceAll(/(?<=\/\/)[^/]*@|\?.*/g, '')}; Slipway lists and recovers from them only if you copy its content to the new one`,
  );
}

/** Saves the lasting variables among `all`, by default those that are known. */
export function saveLasting(home: LocalHome, before = knownVariables(home), all = before): void {
  saveVariables(home, toSave(home, all), before);
}

/** @throws ConflictError if the shell sets one of Slipway's variables differently than the running worker, which would ignore it */
export function refuseOtherVariables(home: LocalHome, known: Variables, wanted: Variables): void {
  const changed = Object.values(compareVariables(toSave(home, known), toSave(home, wanted))).flat();
  // The command may log in to Temporal differently than the worker.
  const { conflicts = [], others = [] } = Object.groupBy(
    changed.filter((name) => !name.includes('TEMPORAL_')),
    (name) => (name.startsWith('SLIPWAY_') ? 'conflicts' : 'others'),
  );
  const again = 'slipway down, then this command again';
  if (conflicts.length > 0) {
    const what = `the running worker has other settings than this command: ${conflicts.join(', ')}`;
    throw new ConflictError({ what, unchanged: 'nothing was started or stopped', next: [again] });
  }
  if (others.length > 0) writeWarning(`the running worker does not use this shell's ${others.join(', ')}. To change that: ${again}`);
}
