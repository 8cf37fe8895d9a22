import { Client, Connection } from '@temporalio/client';
import type { UntypedActivities } from '@temporalio/common';
import { NativeConnection, Runtime, Worker, type WorkerOptions, DefaultLogger, type LogEntry } from '@temporalio/worker';
import pino from 'pino';
import { receiveAlerts } from '../activities/alerts/alert-receiver.ts';
import type { AlertTaker } from '../activities/alerts/take-alerts.ts';
import { listenForEnds } from '../activities/watch/listen-for-ends.ts';
import { keepWatching, type ControlPlaneWatch } from '../activities/watch/watch-control-planes.ts';
import { compactPayloads } from '../api/compact-payloads.ts';
import { scrub } from '../domain/secrets/scrub.ts';
import type { ClusterIdentity } from '../domain/state/identity.ts';
import { loadTemporalConfig } from '../node-image/temporal-config.mjs';
import { controlTaskQueue, takeOverWorkflowId, workflowTypes } from '../workflows/contracts/contracts.ts';
import { ActivityGuard } from './activity-interceptor.ts';
import { findWorkflows } from './bundle-workflows.ts';
import { claimNamespace } from './claim-namespace.ts';
import { readWorkerConfig, type WorkerConfig } from './config.ts';
import { createHostWorkers } from './host-workers.ts';
import { watchBlocked } from './metrics.ts';
import type { OpenStore } from './open-store.ts';
import { untilGone } from './until-gone.ts';

/** What a worker process runs. `control` and `host` are the activities of its two task queues. */
export type HostedActivities = {
  readonly control: UntypedActivities;
  readonly host: UntypedActivities;
  /** Health checks of this host's control planes. */
  readonly watch: ControlPlaneWatch;
  /** Cleans hosts that answer again after their Machine was removed, until the signal aborts. */
  readonly tendHosts: (signal: AbortSignal) => Promise<void>;
  /** Sources that report immediately when a machine of a cluster has stopped (Machines.ends). */
  readonly ends: readonly ((signal: AbortSignal) => AsyncIterable<Pick<ClusterIdentity, 'name' | 'uid'>>)[];
  readonly takeAlerts: AlertTaker;
  readonly store: Pick<OpenStore, 'id' | 'copiedAt'>;
  /** Provider hosts of the store's clusters. */
  readonly clusterHosts: readonly string[];
  readonly close: () => Promise<void> | void;
};

type ComposeActivities = (request: { readonly config: WorkerConfig; readonly client: Client }) => Promise<HostedActivities>;

/**
 * Runs a worker process from start to end. Its control queue serves clusters, requests and the store; its host queue
 * serves steps and this host's machines. `compose` creates the activities.
 */
export async function runWorkerProcess(env: NodeJS.ProcessEnv, compose: ComposeActivities): Promise<void> {
  const config = readWorkerConfig(env);
  // Programs that the worker starts inherit its environment, and must get neither the store's password nor its key.
  for (const name of ['SLIPWAY_STORE', 'SLIPWAY_STORE_KEY', 'SLIPWAY_STORE_KEY_COMMAND']) delete env[name];
  installRuntime(config);
  const { connectionOptions, namespace = 'default' } = loadTemporalConfig();
  const connection = await Connection.connect(connectionOptions);
  const client = new Client({ connection, namespace, dataConverter: compactPayloads });
  const activities = await compose({ config, client });
  await claimNamespace({ connection, namespace, store: activities.store, host: config.host, clusterHosts: activities.clusterHosts });

  const alerts =
    config.alerts === undefined
      ? undefined
      : await receiveAlerts(config.alerts, {
          take: activities.takeAlerts,
          failed: (reason) => Runtime.instance().logger.warn('alerts could not be passed on', { reason }),
        });

  const common = {
    // No compression, because messages are small and mostly stay on this host.
    connection: await NativeConnection.connect({ ...connectionOptions, grpcCompression: { codec: 'none' } }),
    namespace,
    identity: config.identity,
    dataConverter: compactPayloads,
    // Long enough for activities to stop. Commands on Machines continue without the worker.
    shutdownGraceTime: '5 seconds',
    // Cancellations arrive with heartbeats. The default throttle would delay them by up to eight seconds.
    maxHeartbeatThrottleInterval: '1 second',
    defaultHeartbeatThrottleInterval: '1 second',
    interceptors: { activity: [(context) => ({ inbound: new ActivityGuard(context) })] },
  } satisfies Partial<WorkerOptions>;
  // Both task queues run workflows: clusters and requests on the control queue, steps on the host queue.
  const workflows = {
    workflowBundle: await findWorkflows(Runtime.instance().logger),
    maxCachedWorkflows: 200,
    // Loading the workflows can take long on a busy machine, and Temporal's default timeout of five seconds would end
    // the process. The SDK's types lack this option.
    isolateExecutionTimeout: '1 minute',
  };
  const control = await Worker.create({ ...common, ...workflows, taskQueue: controlTaskQueue, activities: activities.control });
  const host = await createHostWorkers(common, { ...workflows, host: config.host, activities: activities.host });

  await client.workflow.start(workflowTypes.takeOver, {
    workflowId: takeOverWorkflowId,
    taskQueue: controlTaskQueue,
    workflowIdConflictPolicy: 'USE_EXISTING',
    staticSummary: 'clusters of an older Slipway go on with this one',
  });

  const stopped = new AbortController();
  const counting = config.metricsAddress === undefined ? undefined : watchBlocked(client.workflow, stopped.signal);
  const watching = keepWatching(activities.watch, {
    signal: stopped.signal,
    failed: (reason) => Runtime.instance().logger.warn('control planes could not be watched', { reason }),
  });
  const listening = activities.ends.map((ends) =>
    listenForEnds(activities.watch, {
      ends,
      signal: stopped.signal,
      failed: (reason) => Runtime.instance().logger.warn('nobody tells when a machine ends; each is looked at now and then', { reason }),
    }),
  );
  const tending = activities.tendHosts(stopped.signal);
  const workers = [control, ...host];
  const keeping =
    config.storeKey.kind === 'file' ? endWithoutKey(workers, { file: config.storeKey.path, signal: stopped.signal }) : undefined;
  process.stdout.write(`worker ready: ${config.identity}, store ${activities.store.id}, host ${config.host}\n`);
  try {
    await Promise.all(workers.map((worker) => worker.run()));
  } finally {
    stopped.abort();
    alerts?.close();
    alerts?.closeAllConnections();
    await Promise.all([counting, watching, tending, keeping, ...listening]);
    await activities.close();
    await common.connection.close();
    await connection.close();
  }
}

/**
 * Stops the workers if the store's key file was removed, because nothing written later could be read again. Most likely
 * the user has deleted the whole installation.
 */
async function endWithoutKey(
  workers: readonly Worker[],
  { file, signal }: { readonly file: string; readonly signal: AbortSignal },
): Promise<void> {
  if (!(await untilGone(file, { signal }))) return;
  Runtime.instance().logger.error("the store's key has been removed: this worker ends", { file });
  for (const worker of workers) worker.shutdown();
}

function installRuntime(config: WorkerConfig): void {
  const metrics = config.metricsAddress === undefined ? {} : { metrics: { prometheus: { bindAddress: config.metricsAddress } } };
  Runtime.install({ logger: createLogger(), telemetryOptions: metrics, shutdownSignals: ['SIGINT', 'SIGTERM'] });
}

/** Creates a logger that writes one JSON line per event to standard error. Removes secrets, because users share logs. */
function createLogger(): DefaultLogger {
  const sink = pino({ base: null, timestamp: pino.stdTimeFunctions.isoTime }, pino.destination(2));
  const write = { TRACE: 'trace', DEBUG: 'debug', INFO: 'info', WARN: 'warn', ERROR: 'error' } as const;
  return new DefaultLogger('INFO', (entry: LogEntry) => {
    const meta: unknown = JSON.parse(scrub(JSON.stringify(entry.meta ?? {}, describeErrors)));
    sink[write[entry.level]]({ meta }, scrub(entry.message));
  });
}

function describeErrors(_key: string, value: unknown): unknown {
  if (value instanceof Error) return `${value.name}: ${value.message}`;
  return typeof value === 'bigint' ? String(value) : value;
}
