import { Option, type Command } from 'commander';
import { defined } from '../../api/defined.ts';
import { readVariable, variables } from '../../api/environment.mjs';
import { ConflictError, UsageError } from '../../client/errors.ts';
import { localHome, prepareHome, requireStoreAddress, type LocalHome } from '../../client/local/home.ts';
import { withHomeLock } from '../../client/local/lock.ts';
import { readRecord, type ProcessRecord } from '../../client/local/process-record.ts';
import { defaultSimulatorSpeed, ensureSimulator, hasSavedClusters } from '../../client/local/simulator.ts';
import { findMoved, readMove } from '../../client/moved/move-record.ts';
import { prepareNamespace } from '../../client/temporal/prepare-namespace.ts';
import { isConfigured, resolveTarget } from '../../client/temporal/target.ts';
import { slipwayVersion } from '../../client/version.ts';
import { listStoreCopies } from '../../config/store-copies.mjs';
import { decideMove } from '../../domain/move/move.ts';
import type { InstallationDescription } from '../../workflows/contracts/request-contracts.ts';
import { otherEngineHere } from '../local/other-engine.ts';
import { parsePort, rememberedPorts } from '../local/ports.ts';
import { useSavedVariables } from '../local/saved-variables.ts';
import { ensureTemporalServer } from '../local/temporal-server.ts';
import { ensureWorker } from '../local/worker.ts';
import { renderNext } from '../render/next.ts';
import { installService, startService } from '../service/control-service.ts';
import { isInstalled } from '../service/service-manager.ts';
import { supervise } from '../service/supervise.ts';
import { colorsFor, writeStory, writeSuccess, writeWarning } from '../terminal.ts';
import { withAnyVersion } from '../with-temporal.ts';
import { continueAll } from '../../client/temporal/installation.ts';
import { chooseClosing, warnIfOpen, type ClosingFlags } from '../local/closing.ts';
import { describeEntrances, ensureWebUi, serveGate } from '../local/web-ui.ts';
import { ensureCredentials } from '../local/credentials.ts';

type UpFlags = ClosingFlags & {
  readonly port?: string;
  readonly uiPort?: string;
  readonly simulator?: boolean;
  readonly simulatorSpeed?: string;
  readonly service?: true;
};

type HiddenFlags = {
  readonly supervise?: string;
  readonly supervised?: true;
  readonly webUiGate?: string[];
  readonly writeCredentials?: true;
  readonly forCommand?: true;
};

export function register(command: Command): void {
  command
    .description(
      "Starts Temporal's server (with its Web UI) and a worker on this host, and waits until both answer.\n" +
        'Running processes are kept, except a worker of another version, which is replaced. Every stored cluster and fleet is continued.\n' +
        "The worker's variables, such as SLIPWAY_BACKUPS, stay set until you change them; an empty value removes one.\n" +
        'Closes the installation unless you have chosen --open: only who can read SLIPWAY_HOME can use it (docs/security.md).\n' +
        'If TEMPORAL_ADDRESS or a profile names a server, only the worker is started.\n' +
        "After `slipway move`, does all this on that host, which gets this computer's variables and version of Slipway.",
    )
    .option('--port <port>', `port of Temporal's server (SLIPWAY_TEMPORAL_PORT, default ${variables.SLIPWAY_TEMPORAL_PORT.default})`)
    .option('--ui-port <port>', `port of its Web UI (SLIPWAY_UI_PORT, default ${variables.SLIPWAY_UI_PORT.default})`)
    .option('--simulator', 'also start the simulator, for clusters with backend.inMemory; apply starts it when it is needed')
    .option('--simulator-speed <factor>', `how many times faster time passes in the simulator (default ${defaultSimulatorSpeed})`)
    .option('--service', 'install or update a service of your user (systemd, launchd) that starts them at boot and after a crash')
    .addOption(new Option('--close', 'take an earlier --open back; clusters and histories stay').conflicts('open'))
    .option('--open', "use Temporal's development server, which lets every user of this computer in, until --close (SLIPWAY_OPEN)")
    .addOption(new Option('--web-ui-gate <urls...>', 'be the gate at the first URL for the Web UI at the second').hideHelp())
    .addOption(new Option('--write-credentials', 'create the credentials for the server at TEMPORAL_ADDRESS').hideHelp())
    .addOption(new Option('--for-command', 'print no next commands, because another command goes on').hideHelp())
    // Installed services call these two flags, so later versions must keep them.
    .addOption(new Option('--supervise <home>', 'be the main process of the service').hideHelp())
    .addOption(new Option('--supervised', 'start the processes for the service').hideHelp())
    .action(async (flags: UpFlags & HiddenFlags) => {
      if (flags.supervise !== undefined) await supervise(localHome({ SLIPWAY_HOME: flags.supervise }));
      else if (flags.webUiGate !== undefined) await serveGate(localHome(), flags.webUiGate);
      else if (flags.writeCredentials === true) await ensureCredentials(localHome(), resolveTarget());
      else if (flags.supervised === true) await startForService(localHome(), flags);
      else if (flags.forCommand === true) await bringUp(flags, { usesDocker: false });
      else tellNext(await bringUp(flags));
    });
}

const loadMove = () => import('../move/settle-move.ts');

/** Compiles nothing, because clusters would go without backups and remediation meanwhile. */
async function startForService(home: LocalHome, flags: UpFlags & HiddenFlags): Promise<void> {
  if (readMove(home) !== undefined && (await (await loadMove()).settleMove(home, 'boot'))) return;
  await chooseClosing(home, {}, { mayCompile: false });
  await startProcesses(home, flags, { usesDocker: true });
}

function tellNext({ hasOwnServer, installation }: RunningInstallation): void {
  const moved = findMoved(localHome());
  if (moved !== undefined) return writeStory(`\nSlipway runs on ${moved.host}.\n${renderNext(['slipway status'])}`);
  writeStory(
    `\n${describeEntrances(localHome(), hasOwnServer, installation?.webUi) ?? 'Web UI:   use the Web UI of your own Temporal server'}`,
  );
  const first = installation?.kubernetesVersions.length === 0 ? 'slipway host add HOST' : 'slipway create cluster NAME';
  writeStory(renderNext([...(installation === undefined ? [] : [first]), 'slipway status']));
}

/** `installation` is missing if the service started the worker, because this shell may lack the service's credentials for Temporal. */
export type RunningInstallation = { readonly installation?: InstallationDescription; readonly hasOwnServer: boolean };

/** Starts Temporal and a worker, through the service if there is one. Waits until both answer, and prints to stderr what it started. */
export async function bringUp(flags: UpFlags, { usesDocker = true, mayCompile = true } = {}): Promise<RunningInstallation> {
  const home = useSavedVariables();
  requireStoreAddress(home.store, 'SLIPWAY_STORE');
  choosePorts(home, flags);
  parseSpeed(flags.simulatorSpeed ?? defaultSimulatorSpeed);
  prepareHome(home);
  if (readMove(home) !== undefined && (await (await loadMove()).settleMove(home, 'up', flags))) return { hasOwnServer: false };
  await chooseClosing(home, flags, { mayCompile });
  const isService = flags.service === true || isInstalled(home);
  const copies = listStoreCopies(home.root);
  const starting = isService ? startThroughService(home, flags) : startProcesses(home, flags, { usesDocker });
  // Also after a failed start, when the user needs the copy most.
  const running = await starting.finally(() => {
    for (const copy of listStoreCopies(home.root).filter((each) => !copies.includes(each))) {
      writeSuccess(`the store from before this version's migration is kept in ${copy}`);
    }
  });
  warnIfOpen(home);
  return running;
}

async function startThroughService(home: LocalHome, flags: UpFlags): Promise<RunningInstallation> {
  const { port, uiPort } = choosePorts(home, flags);
  const speed = parseSpeed(flags.simulatorSpeed ?? defaultSimulatorSpeed);
  const ports = defined({ SLIPWAY_TEMPORAL_PORT: flags.port && String(port), SLIPWAY_UI_PORT: flags.uiPort && String(uiPort) });
  await (flags.service === true ? installService : startService)(home, { ...process.env, ...ports });
  if (asksForSimulator(flags)) tell('simulator', await withHomeLock(home, () => ensureSimulator(home, speed)));
  return { hasOwnServer: readRecord(home, 'temporal') !== undefined };
}

function asksForSimulator(flags: UpFlags): boolean {
  return flags.simulator === true || flags.simulatorSpeed !== undefined;
}

async function startProcesses(
  home: LocalHome,
  flags: UpFlags & HiddenFlags,
  { usesDocker }: { readonly usesDocker: boolean },
): Promise<RunningInstallation> {
  const { port, uiPort } = choosePorts(home, flags);
  return withHomeLock(home, async () => {
    if (decideMove(readMove(home)?.phase, 'up').action !== 'here') {
      throw new ConflictError({ what: 'the installation has just moved', unchanged: 'nothing was started', next: ['slipway up'] });
    }
    const server = isConfigured() ? undefined : await ensureTemporalServer({ home, port, uiPort });
    if (server !== undefined) tell("Temporal's server", server);
    const untilWebUi = server?.record.isClosed === true ? await ensureWebUi(home, server.record) : undefined;
    return withAnyVersion(async (session) => {
      await prepareNamespace(session, { retain: server !== undefined });
      const startSimulator = async () =>
        tell('simulator', await ensureSimulator(home, parseSpeed(flags.simulatorSpeed ?? defaultSimulatorSpeed)));
      // A starting worker compares the clusters with the store, so the simulated ones must be there by then.
      const hasClusters = hasSavedClusters(home);
      if (hasClusters) await startSimulator();
      const worker = await ensureWorker(home, session, flags.supervised === true);
      tell('worker', worker);
      if (worker.replaced !== undefined) {
        writeStory(
          `  it replaces a worker ${worker.replaced === slipwayVersion() ? 'that ran older code' : `of version ${worker.replaced}`}`,
        );
      }
      tellContinued(await continueAll(session));
      if (asksForSimulator(flags) && !hasClusters) await startSimulator();
      const { installation } = worker;
      if (usesDocker) tellDocker(installation);
      if (installation.hosts !== undefined) {
        writeStory(`  provider host ${installation.host}, one of ${installation.hosts.map(({ name }) => name).join(', ')}`);
      }
      await untilWebUi?.();
      return { installation, hasOwnServer: server !== undefined };
    });
  });
}

/**
 * Returns the ports for the local Temporal server. A restarted server reuses its previous ports, because workers and users still connect to
 * them.
 */
function choosePorts(home: LocalHome, flags: UpFlags): { readonly port: number; readonly uiPort: number } {
  // Prefers the ports in the Temporal server's process record to the saved ones, because an older Slipway may have started the server.
  const record = readRecord(home, 'temporal');
  const last = rememberedPorts(home);
  const port =
    flags.port ??
    readVariable('SLIPWAY_TEMPORAL_PORT') ??
    record?.address.split(':').at(-1) ??
    last?.port ??
    variables.SLIPWAY_TEMPORAL_PORT.default;
  const uiPort =
    flags.uiPort ??
    readVariable('SLIPWAY_UI_PORT') ??
    record?.webUi?.split(':').at(-1) ??
    last?.uiPort ??
    variables.SLIPWAY_UI_PORT.default;
  return { port: parsePort(String(port), '--port'), uiPort: parsePort(String(uiPort), '--ui-port') };
}

function parseSpeed(text: string): string {
  if (/^\d{1,4}(\.\d{1,3})?$/.test(text) && Number(text) > 0) return text;
  throw new UsageError({ what: `--simulator-speed: "${text}" is not a valid factor; use a number above 0 and below 10000` });
}

function tellDocker(installation: InstallationDescription): void {
  const { dockerVersion, dockerProblem, dockerEndpoint, kubernetesVersions } = installation;
  const versions = kubernetesVersions.join(', ');
  const other = otherEngineHere(installation);
  if (other !== undefined) {
    writeWarning(
      `the worker uses Docker at ${dockerEndpoint}, but your docker command uses another engine: ${other}. To switch the worker to it: slipway down, slipway up`,
    );
  }
  if (dockerVersion !== undefined) {
    writeStory(
      `  Docker ${dockerVersion}${dockerEndpoint === undefined ? '' : ` at ${dockerEndpoint}`}, ${versions === '' ? 'no machine images yet: slipway setup' : `machine images for ${versions}`}`,
    );
  } else if (installation.needsNoDocker === true) {
    writeStory('  no Docker engine answers; only clusters in Docker need one');
  } else {
    writeWarning(
      `${dockerProblem ?? 'Docker does not answer'}\n  Without Docker, clusters can be created only on hosts, in clouds, or simulated (backend.inMemory).`,
    );
  }
}

function tellContinued({ continued, unmanaged }: Awaited<ReturnType<typeof continueAll>>): void {
  const going = continued.filter(({ subject }) => !unmanaged.some((other) => other.subject === subject));
  const headOf = ({ wasOlder, reason }: (typeof going)[number]) =>
    wasOlder ? 'taken over from an older version' : `continued from the store, because ${reason}`;
  for (const [head, group] of Map.groupBy(going, headOf)) {
    const subjects = group.map(({ subject }) => subject.replace('/', ' '));
    writeSuccess(`${head}: ${subjects.toSorted().join(', ')}`);
  }
  for (const { subject, reason, hasMovedOn, isDamaged } of unmanaged) {
    const advice = hasMovedOn ? `Slipway changes nothing there until: slipway adopt ${subject}` : 'The worker keeps trying.';
    writeWarning(`${subject.replace('/', ' ')} ${reason}${isDamaged === true ? '' : `\n  ${advice}`}`);
  }
}

function tell(what: string, { record, started }: { readonly record: ProcessRecord; readonly started: boolean }): void {
  const colors = colorsFor(process.stderr);
  const state = started ? 'started' : 'is already running';
  writeSuccess(`${what} ${state}: ${record.address}, process ${record.pid} ${colors.dim(`(log: ${record.log})`)}`);
}
