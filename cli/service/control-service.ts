import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { readVariable } from '../../api/environment.mjs';
import { ConflictError, messageOf, SetupError, UsageError } from '../../client/errors.ts';
import { isTemporary, localHome, shownStore, type LocalHome } from '../../client/local/home.ts';
import { productRoot } from '../../client/local/own-program.ts';
import { readRecord, runningRecord } from '../../client/local/process-record.ts';
import { lastLogLines, readJsonFields } from '../../client/local/read-files.ts';
import { isConfigured } from '../../client/temporal/target.ts';
import { writePrivateFile } from '../kubeconfig/private-file.ts';
import { compareVariables, knownVariables, mergeVariables, saveLasting, saveVariables, variablesFile } from '../local/saved-variables.ts';
import { stopProcesses } from '../local/stop-process.ts';
import { refuseDowngrade } from '../local/worker.ts';
import { writeStory, writeSuccess, writeWarning } from '../terminal.ts';
import { isInstalled, serviceManager as manager, serviceName } from './service-manager.ts';
import { readSettings, settingsFile, type ServiceSettings } from './service-settings.ts';
import { resultFile, serviceLog } from './supervise.ts';

/** Total time for which the service's main process may be missing while the CLI waits for a start. */
const ABSENT_LIMIT_MS = 60_000;
const POLL_MS = 200;

const program = join(productRoot, 'cli', 'bin.mjs');
const unchanged = 'nothing was installed, started or stopped';

/**
 * Installs or updates the service with the known variables and those of `shell`, and waits until Temporal and the worker answer. Restarts running
 * processes, so that a missing setting shows now and not at the next boot.
 * @param keepsProcesses lets the service take over the running processes, because a command is using them
 * @throws UsageError, ConflictError or SetupError
 */
export async function installService(home: LocalHome, shell: NodeJS.ProcessEnv, { keepsProcesses = false } = {}): Promise<void> {
  const [name, isUpdate] = [serviceName(home), isInstalled(home)];
  const known = knownVariables(home);
  const variables = mergeVariables(known, shell);
  if ('SLIPWAY_STORE_KEY' in variables) {
    throw new UsageError({
      what: 'the service does not take SLIPWAY_STORE_KEY, because it would have to write that key to disk',
      unchanged,
      next: ['set SLIPWAY_STORE_KEY_COMMAND or SLIPWAY_STORE_KEY_FILE instead, then run the command again'],
    });
  }
  refuseDowngrade(runningRecord(home, 'worker'));
  refuseOtherWorker(home, variables, isUpdate);
  await manager.prepare();
  const settings: ServiceSettings = { version: 1, node: process.execPath, program };
  writeManagerFile(manager.file(name), manager.render(name, [settings.node, program, 'up', '--supervise', home.root]));
  saveVariables(home, variables, known);
  writePrivateFile(settingsFile(home), `${JSON.stringify(settings, undefined, 2)}\n`);
  manager.enable(name);
  writeSuccess(`service ${name} ${isUpdate ? 'updated' : 'installed'}: ${manager.name} starts it ${manager.starts} and after a crash`);
  if (!keepsProcesses) {
    await manager.stop(name);
    if ((runningRecord(home, 'worker') ?? runningRecord(home, 'temporal')) !== undefined) await stopProcesses(home);
  }
  await requestStart(home);
}

/** Returns why only `up --service` may install the service, and what follows for backups. Undefined: another command may too. */
export function findServiceObstacle(home: LocalHome): string | undefined {
  if (runningRecord(home, 'worker') === undefined) {
    return 'the worker was not started by "slipway up" here. Backups go on after a reboot only if it starts at boot where it runs';
  }
  const ends = 'Backups end at the next reboot, unless something runs "slipway up" then';
  if (readVariable('SLIPWAY_NO_SERVICE') === '1') return `SLIPWAY_NO_SERVICE is set. ${ends}`;
  if (isTemporary(home)) return `${home.root} is a temporary folder. ${ends}`;
  return manager.isPresent() ? undefined : `${manager.name} does not run on this computer. ${ends}`;
}

/** Refuses to replace a worker whose store or Temporal server the service would not use, because its clusters would seem to be gone. */
function refuseOtherWorker(home: LocalHome, variables: NodeJS.ProcessEnv, isUpdate: boolean): void {
  const worker = runningRecord(home, 'worker');
  if (worker === undefined) return;
  const losesStore = worker.store !== undefined && worker.store !== shownStore(localHome({ ...variables, SLIPWAY_HOME: home.root }));
  const losesServer =
    !isUpdate && !isConfigured() && !('TEMPORAL_ADDRESS' in variables) && worker.address !== readRecord(home, 'temporal')?.address;
  if (!losesStore && !losesServer) return;
  const used = losesStore ? `the store in ${worker.store}` : `Temporal at ${worker.address}`;
  throw new ConflictError({
    what: `the running worker (process ${worker.pid}) uses ${used}, and the service would not`,
    unchanged,
    next: ['set the variables with which that worker was started, or', 'slipway down, then slipway up --service'],
  });
}

function writeManagerFile(path: string, content: string): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writePrivateFile(path, content);
  } catch (cause) {
    const next = ['make that folder writable, then run the command again'];
    throw new SetupError({ what: `the service cannot be installed: ${messageOf(cause)}`, where: dirname(path), unchanged, next, cause });
  }
}

/**
 * Lets the installed service do the work of `slipway up`, so that the processes get its variables and outlive the user's session.
 * @throws ConflictError if the service has another program or other settings than this command; SetupError
 */
export async function startService(home: LocalHome, shell: NodeJS.ProcessEnv): Promise<void> {
  const settings = readSettings(home);
  const saved = knownVariables(home);
  const { conflicts, others } = compareVariables(saved, mergeVariables(saved, shell));
  const conflict = (what: string): ConflictError =>
    new ConflictError({
      what,
      where: `${settingsFile(home)}, ${variablesFile(home)}`,
      unchanged,
      next: ['slipway up --service   (with the same variables and flags; updates the service)'],
    });
  if (settings.program !== program) throw conflict(`the service runs another copy of Slipway: ${settings.program}`);
  if (!existsSync(settings.node)) throw conflict(`the service's Node.js no longer exists: ${settings.node}`);
  if (conflicts.length > 0) throw conflict(`the service has other settings than this command: ${conflicts.join(', ')}`);
  if (others.length > 0) writeWarning(`the service does not use this shell's ${others.join(', ')}. To change that: slipway up --service`);
  await requestStart(home);
}

/** Asks the service to start what is missing, waits for the result, and prints the service's output. */
async function requestStart(home: LocalHome): Promise<void> {
  const name = serviceName(home);
  writeStory(`waiting for service ${name}`);
  rmSync(resultFile(home), { force: true });
  manager.start(name);
  for (let absentMs = 0; absentMs < ABSENT_LIMIT_MS; await delay(POLL_MS)) {
    const { succeeded } = readJsonFields(resultFile(home));
    if (succeeded === true) return writeStory(lastLogLines(serviceLog(home)));
    if (succeeded === false) {
      throw new SetupError({
        what: `service ${name} could not start Slipway`,
        where: `log: ${serviceLog(home)}`,
        evidence: lastLogLines(serviceLog(home)),
        unchanged: 'the service stays installed and keeps trying',
        next: ['fix that, then: slipway up --service   (an empty variable removes a saved one)', 'or: slipway down --remove-service'],
      });
    }
    if (runningRecord(home, 'service') === undefined) absentMs += POLL_MS;
  }
  throw new SetupError({
    what: `service ${name} does not run`,
    where: manager.file(name),
    unchanged: 'clusters keep running',
    next: [manager.inspect(name), 'slipway up --service   (installs it again)'],
  });
}

/**
 * Stops the service, if there is one. With `remove`, also deletes it and the saved variables that only a service needs.
 * @throws SetupError
 */
export async function stopService(home: LocalHome, { remove }: { readonly remove: boolean }): Promise<void> {
  const name = serviceName(home);
  if (isInstalled(home)) {
    await manager.stop(name);
    if (remove) manager.remove(name);
    const stays = `; it starts again ${manager.starts}. To remove it: slipway down --remove-service`;
    writeSuccess(`service ${name} stopped${remove ? ' and removed' : stays}`);
  } else if (remove) writeSuccess(`no service is installed for ${home.root}`);
  if (!remove || !existsSync(settingsFile(home))) return;
  saveLasting(home);
  for (const path of [settingsFile(home), resultFile(home)]) rmSync(path, { force: true });
}
