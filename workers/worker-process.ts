import { join } from 'node:path';
import { Client } from '@temporalio/client';
import type { UntypedActivities } from '@temporalio/common';
import { Runtime, type Worker, type WorkerOptions } from '@temporalio/worker';
import { receiveAlerts } from '../activities/alerts/alert-receiver.ts';
import { cancelCallsOn } from '../activities/temporal/cancel-calls.ts';
import { keepWatching, listenForEnds } from '../activities/watch/watch-control-planes.ts';
import { payloadConverter } from '../api/encrypted-payloads.ts';
import { workflowGeneration } from '../workflows/contracts/contracts.ts';
import { ActivityGuard } from './activity-interceptor.ts';
import { findWorkflows } from './bundle-workflows.ts';
import { claimNamespace } from './claim-namespace.ts';
import { closedOnly } from './closed-only.ts';
import { readWorkerConfig, type WorkerConfig } from './config.ts';
import type { composeActivities } from './dependencies.ts';
import { createControlWorker, createHostWorkers } from './host-workers.ts';
import { createLogger } from './logger.ts';
import { countClusters, gaugeLosses } from './metrics.ts';
import { readerSinks } from './readers.ts';
import { keepRotatingLogs } from './rotate-logs.ts';
import { isOpenUnasked } from '../config/closing-choice.mjs';
import { slipwayHome } from '../config/tool-paths.mjs';
import { runWorkers, stopWorkers } from './run-workers.ts';
import { connectTemporal } from './temporal-link.ts';
import { untilGone } from './until-gone.ts';
import { createDrillRecords } from '../activities/store/drill-records.ts';
import { claimStore } from '../activities/store/store-identity.ts';
import { removeLeftScratch } from '../activities/backup/scratch.ts';
import { repeatEarlyQueries } from '../workflows/contracts/early-queries.ts';

type Composed = Awaited<ReturnType<typeof composeActivities>>;

/** The activities and services of a worker process. `control` and `host` hold each task queue's activities, which tests may wrap. */
type HostedActivities = Omit<Composed, 'control' | 'host'> & Readonly<Record<'control' | 'host', UntypedActivities>>;

type ComposeActivities = (...request: Parameters<typeof composeActivities>) => Promise<HostedActivities>;

/**
 * Runs Slipway's worker process until it stops. The control task queue handles cluster workflows, user requests and the store; the host
 * task queue handles the work on this host's machines.
 */
export async function runWorkerProcess(env: NodeJS.ProcessEnv, compose: ComposeActivities): Promise<void> {
  const config = readWorkerConfig(env);
  // Programs that the worker starts inherit its environment, and must get neither the store's password nor its key.
  for (const name of ['SLIPWAY_STORE', 'SLIPWAY_STORE_KEY', 'SLIPWAY_STORE_KEY_COMMAND']) delete env[name];
  const { logger } = installRuntime(config);
  const warnOf = (message: string) => (reason: string) => logger.warn(message, { reason });
  const temporal = await connectTemporal();
  const { connection, namespace } = temporal;
  const dataConverter = payloadConverter(config.payloadKeys);
  const client = new Client({ connection, namespace, dataConverter, interceptors: { workflow: [repeatEarlyQueries] } });
  const activities = await compose({ config, client });
  const { store, clusterHosts, admitsHosts, watch } = activities;
  await claimNamespace({ connection, namespace, store, payloadKeys: config.payloadKeys, host: config.host, clusterHosts, admitsHosts });
  await activities.migrate(slipwayHome(env));
  await claimStore(store, { location: config.store.shown, generation: workflowGeneration });
  await activities.join();

  const alerts =
    config.alerts &&
    (await receiveAlerts(config.alerts, {
      take: activities.takeAlerts,
      failed: warnOf('alerts could not be forwarded to their clusters'),
    }));

  const door = { store, isOpenUnasked: () => isOpenUnasked(slipwayHome(env), env['TEMPORAL_ADDRESS']) };
  const common = {
    connection: temporal.native,
    namespace,
    identity: config.identity,
    dataConverter,
    // Time for running activities to stop when the worker shuts down. Commands on Machines continue without the worker.
    shutdownGraceTime: '5 seconds',
    // Holds heartbeats back for at most a second, because their replies deliver cancellations. The default delay is up to eight seconds.
    maxHeartbeatThrottleInterval: '1 second',
    defaultHeartbeatThrottleInterval: '1 second',
    interceptors: {
      activity: [(context) => ({ inbound: new ActivityGuard(context) }), (context) => ({ inbound: closedOnly(context, door) })],
    },
  } satisfies Partial<WorkerOptions>;
  // Both task queues run workflows: clusters and requests on the control queue, steps on the host queue.
  const workflows = {
    workflowBundle: await findWorkflows(logger),
    maxCachedWorkflows: 200,
    sinks: readerSinks(client.workflow),
    // Raises the SDK's five-second timeout for loading workflows, which a busy host can exceed, ending the process. The SDK's types lack
    // this option.
    isolateExecutionTimeout: '1 minute',
  };
  const control = await createControlWorker({ ...common, ...workflows }, activities);
  const host = await createHostWorkers(common, { ...workflows, host: config.host, activities: activities.host });

  // Before the first task is taken, because Temporal's database may be an older copy with steps that must not go on.
  const keepContinuing = await activities.keeper.start();

  const stopped = new AbortController();
  const { signal } = stopped;
  const counting = config.metricsAddress === undefined ? undefined : countClusters(client.workflow, createDrillRecords(store), signal);
  await removeLeftScratch().catch(warnOf('the data of backups that were open could not be removed'));
  // Aborts the health checks' workflow queries at shutdown, because the stopped Temporal workers would never answer them.
  const inRound = (work: () => Promise<void>) => cancelCallsOn(client, signal, work);
  const look = () => inRound(() => watch.look(signal));
  const watching = keepWatching({ look }, { signal, failed: warnOf('control planes could not be watched') });
  const listening = activities.ends.map((ends) =>
    listenForEnds(watch, { ends, signal, failed: warnOf('Docker events are unavailable; stopped machines are found by polling') }),
  );
  const continuing = keepContinuing(signal, inRound);
  const tending = activities.maintainHosts(signal);
  const recording = activities.recorders.run(signal);
  const gauging = config.metricsAddress === undefined ? undefined : gaugeLosses(activities.recorders.losses, signal);
  const rotating = keepRotatingLogs(join(slipwayHome(env), 'logs'), { signal, failed: warnOf('a log could not be rotated') });
  const workers = [control, ...host];
  const keeping = config.storeKey.kind === 'file' ? endWithoutKey(workers, { file: config.storeKey.path, signal }) : undefined;
  process.stdout.write(`worker ready: ${config.identity}, store ${store.id}, host ${config.host}\n`);
  const renewing = temporal.keepRenewing(workers, signal);
  // If a Temporal worker fails, the clean-up below is skipped, because it could hang while the server refuses calls.
  await runWorkers(workers).finally(() => stopped.abort());
  alerts?.close();
  alerts?.closeAllConnections();
  await Promise.all([counting, watching, continuing, tending, recording, gauging, rotating, keeping, renewing, ...listening]);
  await activities.close();
  await temporal.close();
}

/**
 * Stops the Temporal workers if the store's key file is deleted, because data written after that could never be decrypted. Usually the user
 * has deleted the whole installation.
 */
async function endWithoutKey(
  workers: readonly Worker[],
  { file, signal }: { readonly file: string; readonly signal: AbortSignal },
): Promise<void> {
  if (!(await untilGone(file, { signal }))) return;
  Runtime.instance().logger.error("the store's key has been removed, so this worker stops", { file });
  stopWorkers(workers);
}

function installRuntime(config: WorkerConfig): Runtime {
  const metrics = config.metricsAddress === undefined ? {} : { metrics: { prometheus: { bindAddress: config.metricsAddress } } };
  // Without `forward`, Temporal's native core would write its warnings as coloured text between the JSON lines.
  const logging = { forward: {} };
  return Runtime.install({ logger: createLogger(), telemetryOptions: { ...metrics, logging }, shutdownSignals: ['SIGINT', 'SIGTERM'] });
}
