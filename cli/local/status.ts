import { defined } from '../../api/defined.ts';
import { messageOf, NoWorkerError } from '../../client/errors.ts';
import { findFullDisk } from '../../client/local/full-disk.ts';
import { shownStore, type LocalHome } from '../../client/local/home.ts';
import { isRunning, readRecord, runningRecord, type LocalProcessName, type ProcessRecord } from '../../client/local/process-record.ts';
import { findMoved } from '../../client/moved/move-record.ts';
import { describeInstallation, listUnmanaged, fetchTemporalVersion } from '../../client/temporal/installation.ts';
import { requireSameVersion } from '../../client/temporal/same-version.ts';
import { openSession, type TemporalSession, closeSession } from '../../client/temporal/session.ts';
import { hasStuckDatabase } from '../../client/temporal/stuck-database.ts';
import { resolveTarget } from '../../client/temporal/target.ts';
import type { InstallationDescription } from '../../workflows/contracts/request-contracts.ts';
import { observeCloudStatus } from '../describe/observe-clouds.ts';
import { counted } from '../render/text.ts';
import { isInstalled, serviceManager, serviceName } from '../service/service-manager.ts';
import { terminalReporter } from '../terminal.ts';
import { observeBackupStatus } from './backup-status.ts';
import type { ComponentStatus } from './component-status.ts';
import { otherEngineHere } from './other-engine.ts';
import { observeClusterStatus } from './cluster-status.ts';

/** Timeout for a worker's status report. It includes the time that the worker may spend waiting for workers on other hosts. */
const WORKER_TIMEOUT_MS = 12_000;

export type LocalStatus = {
  readonly healthy: boolean;
  readonly home: string;
  readonly store: string;
  /** The host that has the installation since `slipway move`. `store` is then the older copy on this computer. */
  readonly movedTo?: string;
  /** The program that starts Slipway again after a reboot or a crash. */
  readonly service: 'systemd' | 'launchd' | 'none';
  /** Whether the server of `slipway up` asks for credentials; undefined if none runs. */
  readonly closed?: boolean;
  /** Address of the Web UI that the worker names in its notices. */
  readonly webUi?: string;
  readonly components: readonly ComponentStatus[];
};

/** Checks which of Slipway's components, such as Temporal and the worker, are running and answering. */
export async function observeStatus(home: LocalHome): Promise<LocalStatus> {
  const server = processFacts(home, 'temporal');
  const movedTo = findMoved(home)?.host;
  const record = readRecord(home, 'temporal');
  const webUi = record?.webUi;
  const components: ComponentStatus[] = [];
  let address = record?.address;
  let installation: InstallationDescription | undefined;
  try {
    const target = resolveTarget();
    ({ address } = target);
    const session = await openSession(target, { patienceMs: 5_000, reporter: terminalReporter });
    try {
      const version = await fetchTemporalVersion(session);
      const isStuck = target.origin === 'local' && (await hasStuckDatabase(target.connection));
      const state = isStuck ? 'cannot use its database any more; run: slipway up' : 'answers';
      components.push({ ...server, name: 'temporal', healthy: !isStuck, state, address: target.address, version });
      if (target.origin === 'local' && webUi !== undefined) {
        components.push({ ...processFacts(home, 'web-ui'), ...(await webUiStatus(webUi)) });
      }
      const worker = await workerStatus(home, session);
      components.push(...worker.components);
      ({ installation } = worker);
    } finally {
      await closeSession(session);
    }
  } catch (error) {
    components.push({ ...server, name: 'temporal', healthy: false, state: messageOf(error), ...defined({ address }) });
    components.push({ ...processFacts(home, 'worker'), name: 'worker', healthy: false, state: 'cannot work without Temporal' });
  }
  const simulator = readRecord(home, 'simulator');
  if (simulator !== undefined) components.push(simulatorStatus(home, simulator));
  const service = movedTo !== undefined ? 'systemd' : isInstalled(home) ? serviceManager.name : 'none';
  if (service !== 'none' && movedTo === undefined) components.push(serviceStatus(home));
  const full = findFullDisk(home);
  if (full !== undefined) components.push({ name: 'disk', healthy: false, state: `no room is left at ${full.disk}`, address: full.folder });
  const store = runningRecord(home, 'worker')?.store ?? shownStore(home);
  const closed = server.pid === undefined ? undefined : record?.isClosed === true;
  return {
    healthy: components.every(({ healthy }) => healthy),
    home: home.root,
    store,
    service,
    ...defined({ movedTo, closed, webUi: installation?.webUi }),
    components,
  };
}

function serviceStatus(home: LocalHome): ComponentStatus {
  const facts = processFacts(home, 'service');
  const problem =
    serviceManager.findProblem?.(serviceName(home)) ?? (facts.pid === undefined ? 'is installed, but not running' : undefined);
  const state = problem ?? `${serviceManager.name} starts it ${serviceManager.starts} and after a crash`;
  return { ...facts, name: 'service', healthy: problem === undefined, state, address: serviceName(home) };
}

async function webUiStatus(address: string): Promise<ComponentStatus> {
  try {
    const answer = await fetch(address, { signal: AbortSignal.timeout(3_000) });
    await answer.body?.cancel();
    return { name: 'web ui', healthy: answer.ok, state: answer.ok ? 'answers' : `HTTP status ${answer.status}`, address };
  } catch (error) {
    return { name: 'web ui', healthy: false, state: messageOf(error), address };
  }
}

async function workerStatus(
  home: LocalHome,
  session: TemporalSession,
): Promise<{ components: readonly ComponentStatus[]; installation?: InstallationDescription }> {
  const facts = processFacts(home, 'worker');
  try {
    await requireSameVersion(session);
    const [installation, unmanaged, backups, clouds, clusters] = await Promise.all([
      describeInstallation(session, WORKER_TIMEOUT_MS, readRecord(home, 'worker')?.host),
      listUnmanaged(session, WORKER_TIMEOUT_MS),
      observeBackupStatus(home, session),
      observeCloudStatus(session),
      observeClusterStatus(session),
    ]);
    const components = [
      { ...facts, name: 'worker', healthy: true, state: 'answers', version: installation.workerVersion },
      dockerStatus(installation, facts.pid === undefined ? undefined : otherEngineHere(installation)),
      ...(await Promise.all((installation.hosts ?? []).map((host) => hostStatus(session, host)))).flat(),
      ...unmanaged.map(({ subject: name, reason: state }) => ({ name, healthy: false, state })),
      ...clusters,
      ...clouds,
      ...backups,
    ];
    return { components, installation };
  } catch (error) {
    return { components: [{ ...facts, name: 'worker', healthy: false, state: messageOf(error) }] };
  }
}

/**
 * Returns the row of `slipway status` for one Docker host. Omits a host that has no Docker clusters and no responding worker, so that a
 * retired host is not reported forever.
 */
async function hostStatus(
  session: TemporalSession,
  { name: host, clusters }: NonNullable<InstallationDescription['hosts']>[number],
): Promise<readonly ComponentStatus[]> {
  const [name, carries] = [`host/${host}`, counted(clusters, 'Docker cluster')];
  try {
    const described = await describeInstallation(session, WORKER_TIMEOUT_MS, host);
    const docker = dockerStatus(described, undefined);
    return [
      { name, healthy: docker.healthy || clusters === 0, state: `${carries}; Docker: ${docker.state}`, version: described.workerVersion },
    ];
  } catch (error) {
    if (!(error instanceof NoWorkerError)) throw error;
    return clusters === 0 ? [] : [{ name, healthy: false, state: `${carries}; away: none of its workers answers` }];
  }
}

/** Returns the status of the simulator. Simulated clusters exist only while it runs. */
function simulatorStatus(home: LocalHome, record: ProcessRecord): ComponentStatus {
  const runs = isRunning(record);
  return {
    ...processFacts(home, 'simulator'),
    name: 'simulator',
    healthy: runs,
    state: runs ? 'runs' : 'has ended; run: slipway up --simulator',
    address: record.address,
  };
}

function dockerStatus(
  { dockerVersion, dockerEndpoint: address, kubernetesVersions, needsNoDocker = false }: InstallationDescription,
  otherEngine: string | undefined,
): ComponentStatus {
  const engine = { name: 'docker', ...defined({ address }) };
  const note = otherEngine === undefined ? '' : `; your docker command uses another engine: ${otherEngine}`;
  if (dockerVersion === undefined) {
    return { ...engine, healthy: needsNoDocker, state: `does not answer; only clusters in Docker need it${note}` };
  }
  const state = kubernetesVersions.length === 0 ? 'answers, without machine images' : `images for ${kubernetesVersions.join(', ')}`;
  return { ...engine, healthy: true, state: `${state}${note}`, version: dockerVersion };
}

function processFacts(home: LocalHome, name: LocalProcessName): Pick<ComponentStatus, 'pid' | 'startedAt' | 'log' | 'version'> {
  const record = runningRecord(home, name);
  if (record === undefined) return {};
  const { pid, log, version } = record;
  return { pid, log, version, startedAt: new Date(record.startedAt).toISOString() };
}
