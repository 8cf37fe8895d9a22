import type { Client } from '@temporalio/client';
import { Runtime } from '@temporalio/worker';
import { fenceBackups, fenceDeletion, fenceHosts } from '../activities/adopt/behind-fence.ts';
import { createFence } from '../activities/adopt/fence.ts';
import { createAlertTaker, type AlertTaker } from '../activities/alerts/take-alerts.ts';
import { createAutoscaler, type Autoscaler } from '../activities/autoscaler/autoscaler.ts';
import { createLedger } from '../activities/autoscaler/ledger.ts';
import { byProvider } from '../activities/providers/by-provider.ts';
import { countSubnets, listClaimedHosts } from '../activities/docker/claims.ts';
import { describeEngine, identifyEngine } from '../activities/docker/describe-engine.ts';
import { createHelmRunner } from '../activities/helm/run-helm.ts';
import { createForgetNode } from '../activities/hosts/forget-node.ts';
import { keepFirewall } from '../activities/hosts/firewall.ts';
import { untilAllEnded } from '../activities/runtime/until-all-ended.ts';
import { maintainHosts } from '../activities/hosts/maintain-hosts.ts';
import { createApiClients } from '../activities/kubernetes/api-client.ts';
import { createApiProxy } from '../activities/hosts/api-proxy.ts';
import { createCredentials } from '../activities/pki/cluster-credentials.ts';
import { createProber } from '../activities/hosts/prober.ts';
import { joinInstallation, listProviderHosts } from '../activities/provider-hosts/join.ts';
import type { Services } from '../activities/services/services.ts';
import { createClusterRecords, type ClusterRecords } from '../activities/store/cluster-records.ts';
import { createClusterSecrets } from '../activities/store/cluster-secrets.ts';
import { finishKeyChange } from '../activities/store/change-store-key.ts';
import { unlockStore } from '../activities/store/unlock-store.ts';
import { createClusterMarks } from '../activities/continuation/cluster-marks.ts';
import { createClusterLookup, createStepLookup, ifFound, isRunning, type RestingCluster } from '../activities/temporal/lookups.ts';
import { createPatchSchedules } from '../activities/temporal/patch-schedules.ts';
import type { ScheduleStart } from '../activities/temporal/schedules.ts';
import { createRunOnHost, isPolled } from '../activities/temporal/run-on-host.ts';
import type { ClusterStart } from '../activities/temporal/send-command.ts';
import { createWorkflowHistories } from '../activities/temporal/workflow-histories.ts';
import { createPrecautionKeeper } from '../activities/watch/keep-precautions.ts';
import { createControlPlaneLook } from '../activities/watch/look-at-control-plane.ts';
import { createMeasureControlPlane } from '../activities/watch/measure-control-plane.ts';
import { defined } from '../api/defined.ts';
import { providerOf } from '../api/provider-name.ts';
import { describeEndpoint, dockerEndpoint } from '../config/docker-endpoint.mjs';
import { readClusterSummary } from '../workflows/contracts/cluster-summary.ts';
import { controlTaskQueue, hostTaskQueue, workflowTypes, type AutoscaleInput } from '../workflows/contracts/contracts.ts';
import { cloudProblemsSignal, clusterQuery, clusterWorkflowId, alertsSignal, pageSignal } from '../workflows/contracts/messages.ts';
import { clusterNameKey, startUnlisted, clusterHealthyKey } from '../workflows/contracts/search-attributes.ts';
import { composeAccess } from './access.ts';
import { composeBackups, composeRecorders, serverTools } from './backups.ts';
import type { WorkerConfig } from './config.ts';
import { connectEngine } from './connect-engine.ts';
import { findHelm } from './set-up.ts';
import { createHostAccess, needsNoDocker } from './hosts.ts';
import { countNotices } from './metrics.ts';
import { openStore } from './open-store.ts';
import { createProviderLookup, createProviders, etcdImageTag } from './providers.ts';
import { keepPoolsStarted, startPool } from './pools.ts';
import { composeFencing, composeWatch } from './watch.ts';
import { createDrillRecords } from '../activities/store/drill-records.ts';
import { trackUptime } from '../activities/watch/uptime.ts';
import { IDENTITY_KEY } from '../activities/store/store-identity.ts';
import { migrateOwnStore } from './migration.ts';
import { composeMirrors, connectMirrors } from './mirrors.ts';
import { composeKeeper } from './continuation.ts';
import { type ClusterRecord, stateOf } from '../stored/cluster-record.ts';
import { createActivities } from '../activities/all.ts';
import { keepAccess } from '../activities/hosts/keep-access.ts';
import packageJson from '../package.json' with { type: 'json' };

const workerVersion: string = packageJson.version;

/** Creates all activities with their real dependencies. This is the only place that chooses the implementations. */
export async function composeActivities(
  { config, client, now = Date.now }: { readonly config: WorkerConfig; readonly client: Client; readonly now?: () => number },
  reachMirrors = connectMirrors,
) {
  const store = await openStore(config.store);
  await finishKeyChange(store, config.storeKey);
  const box = await unlockStore(store, config.storeKey);
  const records = createClusterRecords(store);
  const secrets = createClusterSecrets({ store, box });
  const credentials = createCredentials({ secrets, now });
  // Records the Docker engine's address at connection time, because the user may switch to another Docker context later.
  const [docker, engine] = [connectEngine(), describeEndpoint(dockerEndpoint())];
  const direct = createHostAccess({ store, box, docker, onPoolSaved: (pool) => startPool(client.workflow, pool) });
  const backups = await composeBackups(config.backups, client, store, box);
  const fence = createFence({ ...direct, ...backups, store, records, secrets, now });
  const hosts = { ...direct, runner: fenceHosts(fence, direct) };
  const [findProvider, apiProxy] = [createProviderLookup(records), createApiProxy(hosts.inventory)];
  // Every call of a provider and every API client passes here, so none reaches a cluster that another installation has taken over.
  const ofCluster = (uid: string) => fence.assertOwn(uid).then(() => findProvider(uid));
  const apiClients = createApiClients({
    credentials,
    now,
    authoritiesOf: async (uid) => (await secrets.loadPki(uid)).ca.certificatePem,
    proxyFor: async (access) => ((await ofCluster(access.clusterUid)) === 'ssh' ? apiProxy.urlFor(access) : undefined),
  });
  const providers = createProviders({ config, docker, store, records, secrets, apiClients, hosts });
  const provider = fenceDeletion(fence, hosts.inventory, byProvider(providers, { ofCluster, ofSpec: providerOf }));
  const forgetNode = createForgetNode({ records, maintenance: provider.maintenance });
  const clusters = createClusterLookup(client.workflow, { workflowId: clusterWorkflowId, query: clusterQuery.name });
  const connectMirror = reachMirrors(apiClients);
  const mirrors = composeMirrors({
    client,
    start: clusterStart,
    host: config.host,
    store,
    connect: connectMirror,
    findCluster: clusters.find,
  });
  const services: Services = {
    ...provider,
    ...backups,
    destination: fenceBackups(fence, backups.destination),
    patchSchedules: createPatchSchedules({ client, start: patchStart }),
    provider,
    installation: store.id,
    host: config.host,
    // Looks for a take-over first, because pools delete a cluster's machines as soon as it has a tombstone.
    records: { ...records, markDeleted: (uid, ...rest) => fence.refresh(uid).then(() => records.markDeleted(uid, ...rest)) },
    secrets,
    credentials,
    drills: createDrillRecords(store),
    ...composeAccess({ client, store, records, secrets, box, destination: backups.destination, now }),
    box,
    clusters,
    withHelm: createHelmRunner(findHelm),
    isManaged: (cluster) => isRunning(client.workflow, clusterWorkflowId(cluster)),
    now,
  };

  const marks = createClusterMarks(services);
  // Workers on several hosts can share the store only if it is PostgreSQL.
  const isShared = config.store.kind !== 'directory';
  const keeper = composeKeeper(services, { client, store, marks, inventory: hosts.inventory, isShared });
  /** True if this installation must leave a cluster alone, because it is another's or has moved on from its stored state. */
  const isHeld = async (uid: string) => (await fence.isTaken(uid)) || (await records.load(uid))?.work?.movedOn !== undefined;
  const { leases, tell: tellFence } = composeFencing(client, services);
  const recorders = composeRecorders({ ...services, inventory: hosts.inventory, isHeld });
  const recorded = async (record: ClusterRecord): Promise<void> => {
    leases.meet(record);
    recorders.meet(record);
    keeper.recorded(record);
    if (record.work?.movedOn === undefined) await mirrors.recorded(record);
  };
  const uptime = trackUptime({ now, ping: () => Promise.all([client.workflowService.getSystemInfo({}), store.get(IDENTITY_KEY)]) });
  const runOn = createRunOnHost(client, {
    workflowType: workflowTypes.runOnHost,
    taskQueue: controlTaskQueue,
    hostQueue: hostTaskQueue,
    unlisted: startUnlisted,
  });
  const ledger = createLedger(store);
  const autoscaler = composeAutoscaler({
    client,
    host: config.host,
    connect: async (access) => (await apiClients(access)).config,
    findCluster: clusters.find,
    records,
    listHosts: () => hosts.inventory.list(),
    listPools: () => hosts.inventory.pools.list(),
    ledger,
    uptime,
    now,
  });
  const activities = createActivities(services, {
    store,
    hosts,
    fence,
    marks,
    keeper,
    uptime,
    autoscaler,
    ledger,
    apiClients,
    connectMirror,
    forgetNode,
    tellFence,
    recorded,
    recorders,
    workerVersion,
    etcdImageTag,
    toolsOf: serverTools,
    addresses: providers.ssh.addresses,
    isTaken: isHeld,
    tellProblems: (name, problems) => ifFound(client.workflow.getHandle(clusterWorkflowId(name)).signal(cloudProblemsSignal, problems)),
    steps: createStepLookup(client.workflow),
    commands: { client: client.workflow, start: clusterStart },
    histories: createWorkflowHistories({ client: client.workflow, clusterWorkflowId, clusterQuery: clusterQuery.name }),
    notices: { ...defined({ webhook: config.webhook, webUi: config.webUi }), namespace: client.options.namespace, count: countNotices() },
    routing: {
      runOn,
      listHosts: async () => (isShared ? listProviderHosts(store) : [config.host]),
      countClusters: (name) => countSubnets(store, name),
    },
    findResting: (name) => findResting(client, name),
    isUnderWay: ({ workflowId, runId }) => isRunning(client.workflow, workflowId, runId),
    sendPage: (workflowId, ...page) => client.workflow.getHandle(workflowId).signal(pageSignal, ...page),
    describe: async () => {
      const described = await describeEngine(docker);
      const isSpared = described.dockerVersion === undefined && (await needsNoDocker(hosts.inventory, store));
      return {
        ...described,
        ...(isSpared && { needsNoDocker: true }),
        ...defined({ webUi: config.webUi }),
        dockerEndpoint: engine,
        workerVersion,
      };
    },
  });
  const prober = createProber({ ...hosts, records, now });
  const { logger } = Runtime.instance();
  const warn = logger.warn.bind(logger);
  const keepPrecautions = createPrecautionKeeper({ workload: services.workload, now, warn });
  const watch = composeWatch({
    prober,
    client,
    host: config.host,
    met: (record) => [autoscaler, mirrors, leases, recorders].forEach((each) => each.meet(record)),
    // A query would replay the workflow of each cluster after a start.
    findCluster: async (name, isHealthy) => {
      const record = isHealthy ? await records.findByName(name) : undefined;
      return (record && stateOf(record)) ?? clusters.find(name);
    },
    records: { load: async (uid) => ((await keeper.compare(uid).then(() => isHeld(uid))) ? undefined : records.load(uid)) },
    look: createControlPlaneLook({
      ...services,
      measure: createMeasureControlPlane(services),
      sawNodes: (...seen) => void keepPrecautions(...seen),
    }),
  });
  return {
    ...activities,
    keeper,
    /** Health checks of this host's control planes. */
    watch,
    leases,
    recorders,
    /** The providers' event sources, which report immediately when a machine of a cluster has stopped. */
    ends: Object.values(providers).flatMap(({ machines }) => machines.ends ?? []),
    /** Runs until aborted: cleans up SSH hosts that are reachable again, fences silent ones, and starts the pools' workflows. */
    maintainHosts: async (signal: AbortSignal) => {
      await Promise.all([
        maintainHosts({
          ...hosts,
          forgetNode,
          signal,
          warn,
          keepFirewalls: async () => {
            const states = (await records.list()).flatMap((record) => stateOf(record) ?? []).filter(({ movedOn }) => !movedOn);
            await untilAllEnded(states.map((state) => keepFirewall(hosts, state, services.workload, signal)));
          },
          mayClean: async () => (await records.list()).every(({ work }) => !work?.movedOn),
        }),
        leases.run(signal),
        keepAccess({ ...services, ...hosts, signal, warn }),
        keepPoolsStarted({
          client: client.workflow,
          pools: hosts.inventory.pools,
          signal,
          failed: (error) => warn('the workflows of pools could not be started', { reason: String(error) }),
        }),
      ]);
    },
    takeAlerts: composeAlerts({ client, records }),
    store,
    migrate: (home: string) => migrateOwnStore({ client, store, box, location: config.store.shown, home }),
    /** Provider hosts of the store's clusters. */
    clusterHosts: await listClaimedHosts(store),
    /** True if several provider hosts can share the store (PostgreSQL), and at least one is recorded in it. */
    admitsHosts: isShared && (await listProviderHosts(store)).length > 0,
    /** Records this provider host in a shared store. @throws ForeignHostError */
    join: async () => {
      if (!isShared) return;
      await joinInstallation({
        store,
        host: config.host,
        engine: await identifyEngine(docker),
        replacedEngine: config.replacedEngine,
        destination: services.destination,
        runOn,
        isPolled: (name) => isPolled(client, hostTaskQueue(name)),
        warn,
      });
    },
    close: async () => {
      prober.close();
      uptime.close();
      mirrors.close();
      await autoscaler.close();
      await provider.close();
      await hosts.runner.close();
      apiProxy.close();
      await hosts.inventory.jumpHosts.close();
      await store.close();
    },
  };
}

async function findResting(client: Client, name: string): Promise<RestingCluster | undefined> {
  const found = await ifFound(client.workflow.getHandle(clusterWorkflowId(name)).describe());
  const summary = found?.status.name === 'RUNNING' ? readClusterSummary(found.memo) : undefined;
  return summary && { summary, isHealthy: found?.typedSearchAttributes.get(clusterHealthyKey) === true };
}

const clusterStart: ClusterStart = {
  workflowType: workflowTypes.cluster,
  taskQueue: controlTaskQueue,
  workflowId: clusterWorkflowId,
  searchAttributes: (cluster) => [{ key: clusterNameKey, value: cluster }],
};

const patchStart: ScheduleStart = {
  workflowType: workflowTypes.scheduledPatch,
  taskQueue: controlTaskQueue,
  scheduleId: (cluster) => `${clusterWorkflowId(cluster)}/patch-schedule`,
  workflowId: (cluster) => `${clusterWorkflowId(cluster)}/patch/scheduled`,
  searchAttributes: (cluster) => [{ key: clusterNameKey, value: cluster }],
};

/** Timeout for signalling alerts to a cluster's workflow. Short, because Alertmanager waits for the answer and retries on failure. */
const tellWithinMs = 5_000;

/** Creates the function that signals alerts to the clusters' workflows. */
function composeAlerts({ client, records }: { readonly client: Client; readonly records: ClusterRecords }): AlertTaker {
  return createAlertTaker({
    records,
    tell: async (cluster, report) => {
      const handle = client.workflow.getHandle(clusterWorkflowId(cluster));
      const told = client.withDeadline(Date.now() + tellWithinMs, () => handle.signal(alertsSignal, report));
      return (await ifFound(told.then(() => 'told' as const))) ?? 'absent';
    },
    log: (message, facts) => Runtime.instance().logger.info(message, facts),
  });
}

type AutoscalerDependencies = Omit<Parameters<typeof createAutoscaler>[0], 'carryOut' | 'warn'> & {
  readonly client: Client;
  readonly host: string;
};

/** Creates the autoscaler for this provider host's clusters. It starts a workflow to carry out each decision. */
function composeAutoscaler({ client, ...deps }: AutoscalerDependencies): Autoscaler {
  return createAutoscaler({
    ...deps,
    async carryOut(cluster, decided) {
      const input: AutoscaleInput = { cluster, host: deps.host, decision: decided.id, decided };
      await client.workflow.start(workflowTypes.autoscale, {
        workflowId: `${clusterWorkflowId(cluster.name)}/autoscaler`,
        taskQueue: hostTaskQueue(deps.host),
        args: [input],
        // Only one autoscaler workflow runs per cluster at a time, because each decision depends on the result of the previous one.
        workflowIdConflictPolicy: 'USE_EXISTING',
        typedSearchAttributes: [{ key: clusterNameKey, value: cluster.name }],
        staticSummary: `decision ${decided.id}`,
      });
    },
    warn: (message, facts) => Runtime.instance().logger.warn(message, facts),
  });
}
