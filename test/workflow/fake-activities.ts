import { checkDocument } from '../../activities/store/documents.ts';
import { ApplicationFailure, Context } from '@temporalio/activity';
import { z } from 'zod';
import type { createAdoptKubeadmActivities } from '../../activities/entry/adopt-kubeadm-activities.ts';
import type { createHistoryActivities } from '../../activities/entry/history-activities.ts';
import type { createInventoryActivities } from '../../activities/entry/inventory-activities.ts';
import type { createNoticeActivities } from '../../activities/entry/notice-activities.ts';
import type { createObserveActivities } from '../../activities/entry/observe-activities.ts';
import type { createPreviewActivities } from '../../activities/entry/preview-activities.ts';
import type { createPlanActivities } from '../../activities/entry/plan-activities.ts';
import type { createRecordActivities } from '../../activities/entry/record-activities.ts';
import type { createRequestActivities } from '../../activities/entry/request-activities.ts';
import type { createSupportActivities } from '../../activities/entry/support-activities.ts';
import type { StepLookup } from '../../activities/temporal/lookups.ts';
import type { Host } from '../../domain/hosts/host.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { JournalEntry } from '../../domain/journal/journal.ts';
import type { Machine } from '../../domain/state/machine.ts';
import type { Notice } from '../../domain/state/notice.ts';
import type { PlanFacts } from '../../domain/holds/facts.ts';
import { unknownObservation } from '../../domain/state/observation.ts';
import { healthyFacts } from '../healthy-facts.ts';
import type { KubeadmStage } from '../../domain/kubeadm/scripts.ts';
import type { HostActivities } from '../../activities/all.ts';
import type { createUptimeActivities } from '../../activities/entry/uptime-activities.ts';
import type { createRiskActivities } from '../../activities/entry/risk-activities.ts';
import { createBackupActivities } from '../../activities/entry/backup-activities.ts';
import { createDrillActivities } from '../../activities/entry/drill-activities.ts';
import type { createFenceActivities } from '../../activities/entry/fence-activities.ts';
import { createJoinActivities } from '../../activities/provider-hosts/join.ts';
import { createRehearsalActivities } from '../../activities/entry/rehearsal-activities.ts';
import { isFinal } from '../../activities/runtime/final-error.ts';

/** Backups and fences run only in the simulated world. */
type FakedHostActivities = Omit<
  HostActivities,
  keyof (ReturnType<typeof createBackupActivities> &
    ReturnType<typeof createDrillActivities> &
    ReturnType<typeof createFenceActivities> &
    ReturnType<typeof createRehearsalActivities> &
    ReturnType<typeof createJoinActivities>)
>;

type ControlActivities = ReturnType<typeof createRecordActivities> &
  Record<'findBackupSource', () => Promise<never>> &
  ReturnType<typeof createRequestActivities> &
  ReturnType<typeof createObserveActivities> &
  ReturnType<typeof createPreviewActivities> &
  ReturnType<typeof createHistoryActivities> &
  ReturnType<typeof createSupportActivities> &
  ReturnType<typeof createAdoptKubeadmActivities> &
  ReturnType<typeof createInventoryActivities> &
  ReturnType<typeof createNoticeActivities> &
  ReturnType<typeof createRiskActivities> &
  ReturnType<typeof createUptimeActivities> &
  ReturnType<typeof createPlanActivities>;

/** One activity call. Calls are stored in the order of their arrival. */
export type Call = {
  readonly activity: string;
  readonly machine?: string;
  /** Stage of runKubeadm; undefined for other activities. */
  readonly stage?: KubeadmStage;
  readonly attempt: number;
};

export type FakeWorld = {
  readonly control: ControlActivities;
  readonly host: FakedHostActivities;
  readonly calls: Call[];
  /** Activities that fail from now on, by name, with a function that makes the error. */
  readonly failing: Map<string, (call: Call) => Error | undefined>;
  /** Names of activities that heartbeat until they are cancelled or released. "runKubeadm serve" means one stage alone. */
  readonly hanging: Set<string>;
  /** Names of activities that hang without heartbeats, unless `failing` makes them fail first. */
  readonly silent: Set<string>;
  /** Notices that the workflow has sent to the webhook. */
  readonly told: Notice[];
  /** Content of the store: the newest state and all journal entries. */
  readonly recorded: { state?: ClusterState; readonly journal: JournalEntry[] };
  lookUp?: StepLookup;
  /** What the fake activities observe of the cluster; undefined: everything is healthy. */
  facts?: (machines: readonly Machine[]) => PlanFacts;
};

/** Creates activities that only record their calls, for tests of what workflows do with the results. `own` adds or replaces some. */
export function createFakeWorld(own: { readonly control?: object; readonly host?: object } = {}): FakeWorld {
  const recorded: FakeWorld['recorded'] = { journal: [] };
  const world: Omit<FakeWorld, 'control' | 'host'> = {
    calls: [],
    failing: new Map(),
    hanging: new Set(),
    silent: new Set(),
    told: [],
    recorded,
  };

  const act: Act = async (activity, machine, stage) => {
    const context = Context.current();
    const call: Call = {
      activity,
      attempt: context.info.attempt,
      ...(machine === undefined ? {} : { machine }),
      ...(stage === undefined ? {} : { stage }),
    };
    world.calls.push(call);
    const failure = world.failing.get(activity)?.(call);
    // The worker's interceptor does this for the real activities.
    if (failure !== undefined) throw isFinal(failure) ? ApplicationFailure.nonRetryable(failure.message, failure.name) : failure;
    if (world.silent.has(activity)) await context.sleep('1 hour');
    while (world.hanging.has(activity) || world.hanging.has(`${activity} ${stage}`)) {
      context.heartbeat();
      await context.sleep(50);
    }
  };
  return Object.assign(world, {
    control: { ...controlActivities(world, act), ...own.control },
    host: { ...hostActivities(act), ...own.host },
  });
}

type Act = (activity: string, machine?: string, stage?: KubeadmStage) => Promise<void>;

const machineOf = z.object({ machine: z.object({ name: z.string() }) });

function hostActivities(act: Act): FakedHostActivities {
  const answering =
    <const Answer>(activity: string, answer: Answer) =>
    async (task: object) => {
      await act(activity, machineOf.safeParse(task).data?.machine.name);
      return answer;
    };
  const onMachine = (activity: string) => answering(activity, undefined);
  const allocateCluster = async () => {
    await act('allocateCluster');
    const addresses = { subnet: '172.30.7.0/24', gateway: '172.30.7.1', loadBalancerAddress: '172.30.7.2' };
    return { host: 'local', ...addresses, apiServerHostPort: 22_001 };
  };
  const claimPlaces = async ({ names }: { readonly names: readonly string[] }): Promise<Record<string, { sshPort: number }>> => {
    await act('claimPlaces');
    return Object.fromEntries(names.map((name, index) => [name, { sshPort: 22_100 + index }]));
  };
  return {
    claimPlaces,
    allocateNewCluster: async (request) => ({ ...(await allocateCluster()), places: await claimPlaces(request) }),
    ensureInfrastructure: async () => {
      await act('ensureNetwork');
      await act('ensureLoadBalancer');
    },
    provisionMachine: async ({ machine }) => {
      await act('ensureMachine', machine.name);
      await act('waitForSsh', machine.name);
    },
    ensureMachine: onMachine('ensureMachine'),
    waitForSsh: onMachine('waitForSsh'),
    installSoftware: onMachine('installSoftware'),
    setUpNtp: answering('setUpNtp', []),
    stageRuntime: async () => true,
    switchRuntime: async () => undefined,
    changeImage: async ({ image }) => ({ commit: image.commit, isTrial: false, bootId: '' }),
    setUpDisks: answering('setUpDisks', []),
    loadImages: onMachine('loadImages'),
    setBackends: () => act('setBackends'),
    deleteInfrastructure: answering('deleteInfrastructure', { removed: [], left: [] }),
    copyNewestBackup: () => act('copyNewestBackup'),
    saveAuditLog: async () => ({ warnings: [] }),
    leaveHosts: answering('leaveHosts', []),
    forgetReleasedHosts: () => act('forgetReleasedHosts'),
    renewKubeletCredential: onMachine('renewKubeletCredential'),
    runKubeadm: async ({ machine, stage, data, retries }) => {
      if (data !== undefined && retries === 0 && Context.current().info.attempt === 1) await act('writeBootstrapData', machine.name);
      await act('runKubeadm', machine.name, stage);
    },
    resetMachine: onMachine('resetMachine'),
    renewCertificates: onMachine('renewCertificates'),
    renewExpiredKubelet: onMachine('renewExpiredKubelet'),
    chooseMemberToDefragment: answering('chooseMemberToDefragment', { action: 'finished' as const, reasons: [] }),
    defragmentMember: onMachine('defragmentMember'),
    disarmNoSpace: answering('disarmNoSpace', {}),
    waitForHealthyMembers: onMachine('waitForHealthyMembers'),
    removeStaleEtcdMember: answering('removeStaleEtcdMember', { removed: [] }),
    checkMemberLists: onMachine('checkMemberLists'),
    moveEtcdLeader: answering('moveEtcdLeader', {}),
    removeEtcdMember: answering('removeEtcdMember', { removed: [] }),
    removeStrayMember: (task) => act('removeStrayMember', task.memberId),
    cordonNode: answering('cordonNode', { exists: true }),
    uncordonNode: onMachine('uncordonNode'),
    drainNode: answering('drainNode', { outcome: 'drained', left: [] }),
    waitForVolumesDetached: answering('waitForVolumesDetached', { left: [] }),
    stopApiServer: answering('stopApiServer', { stopped: true }),
    markOutOfService: answering('markOutOfService', { left: [] }),
    awaitFence: onMachine('awaitFence'),
    taintBreakfix: onMachine('taintBreakfix'),
    loadSecretsKey: async () => undefined,
    rewriteSecrets: async () => undefined,
    configureDetector: async () => ({ left: [] }),
    configureEgress: async () => undefined,
    setFirewall: async () => [],
    advanceKeys: async () => undefined,
    lacksKeys: async () => true,
    giveKeys: async () => undefined,
    reviewKeys: async () => [],
    publishAuthorities: async () => undefined,
    configureLogin: async () => ({ left: [] }),
    restoreKubeconfigs: async () => undefined,
    withdrawAccess: async () => undefined,
    decideAutoscaling: async () => ({ changes: [] }),
    confirmRemovals: async ({ changes }) => ({ changes }),
    simulateAutoscaling: async () => ({
      at: 0,
      warnings: [],
      groups: [],
      waiting: [],
      nodes: [],
      changes: [],
      options: [],
      differences: [],
    }),
    readAutoscalerLedger: async () => ({ entries: [] }),
    lookAtMachine: async () => ({ state: 'running' }),
    restartServices: async () => ({}),
    findUpdates: async () => ({ packages: [], needsReboot: false }),
    installUpdates: async () => ({ packages: [], needsReboot: false }),
    restartMachine: onMachine('restartMachine'),
    waitForKubelet: async () => ({}),
    waitForProbes: async () => ({}),
    readJournal: async () => ({}),
    deleteMachine: answering('deleteMachine', {}),
    findOrphanedClaims: answering('findOrphanedClaims', []),
    renewClaims: onMachine('renewClaims'),
    deleteNode: onMachine('deleteNode'),
    tryToDeleteNode: answering('tryToDeleteNode', { left: [] }),
    waitForApiServer: () => act('waitForApiServer'),
    installNetworkAddon: () => act('installNetworkAddon'),
    waitForPrecautions: answering('waitForPrecautions', []),
    takePrecautions: answering('takePrecautions', []),
    applyResourceSet: answering('applyResourceSet', { warnings: [], hasWorkloads: false, hasNetwork: false }),
    waitForResourceSets: answering('waitForResourceSets', { left: [] }),
    installRelease: answering('installRelease', { did: 'installed', workloads: [], warnings: [] }),
    uninstallRelease: answering('uninstallRelease', { did: 'uninstalled', warnings: [] }),
    waitForNode: onMachine('waitForNode'),
    updateNodes: answering('updateNodes', { missing: [] }),
    fetchFlannelImages: async () => undefined,
    decideFlannel: answering('decideFlannel', { action: 'keep', reasons: [] }),
    spreadFlannelImages: answering('spreadFlannelImages', { lacking: [] }),
    updateFlannel: () => act('updateFlannel'),
    carryAddonImages: answering('carryAddonImages', { carried: [] }),
    uploadConfig: onMachine('uploadConfig'),
    upgradeAddons: onMachine('upgradeAddons'),
    stageSoftware: onMachine('stageSoftware'),
    changeSettings: onMachine('changeSettings'),
    certifyEndpoint: () => act('certifyEndpoint'),
    tryEndpoint: () => act('tryEndpoint'),
    reachEndpoint: () => act('reachEndpoint'),
    moveKubeconfigs: () => act('moveKubeconfigs'),
    moveWorkloads: () => act('moveWorkloads'),
    removeEndpoint: () => act('removeEndpoint'),
    upgradeNode: onMachine('upgradeNode'),
    waitForUpgrade: async () => ({}),
    waitForAddons: () => act('waitForAddons'),
    removeMirror: answering('removeMirror', []),
    deleteLoadBalancers: answering('deleteLoadBalancers', { left: [] }),
    waitForWorkloads: answering('waitForWorkloads', { left: [] }),
    stopControlPlane: answering('stopControlPlane', { stopped: true }),
    resetForReuse: answering('resetForReuse', { hasSoftware: true }),
    markNodeNotReady: onMachine('markNodeNotReady'),
    pauseControlPlanes: () => act('pauseControlPlanes'),
    removeFormerData: onMachine('removeFormerData'),
    deliverSnapshot: onMachine('deliverSnapshot'),
    setWebhooksAside: answering('setWebhooksAside', { webhooksAside: false }),
    putWebhooksBack: answering('putWebhooksBack', { unready: [] }),
    moveEndpoint: () => act('moveEndpoint'),
    isSourceServing: answering('isSourceServing', false),
    deleteLostNodes: answering('deleteLostNodes', { deleted: [] }),
    uncordonRestoredNodes: () => act('uncordonRestoredNodes'),
  };
}

function controlActivities(world: Omit<FakeWorld, 'control' | 'host'>, act: Act): ControlActivities {
  const sealed = (activity: string) => async () => {
    await act(activity);
    return { sealed: `sealed ${activity}` };
  };
  return {
    ...inventoryActivities(act),
    recordCluster: async ({ state, journal }) => {
      await act('recordCluster');
      world.recorded.state = checkDocument('state', state);
      world.recorded.journal.push(...journal.map((entry) => checkDocument('journalEntry', entry)));
    },
    markClusterDeleted: () => act('markClusterDeleted'),
    markClusterReleased: () => act('markClusterReleased'),
    deleteClusterSecrets: () => act('deleteClusterSecrets'),
    lookUpSteps: async (wanted) => {
      await act('lookUpSteps');
      const found = await Promise.all(wanted.map(async (step) => world.lookUp?.find(step)));
      return found.filter((report) => report !== undefined);
    },
    sendNotice: async ({ notice }) => {
      await act('sendNotice');
      world.told.push(notice);
      return { delivery: 'delivered' };
    },
    describeInstallation: async () => {
      await act('describeInstallation');
      const facts = { sealingKey: 'key', host: 'local', workerVersion: '0.0.1', dockerVersion: '28.0.0' };
      return { installation: 'test', kubernetesVersions: ['v1.34.4'], ...facts };
    },
    admitCluster: async ({ desired }) => {
      await act('admitCluster');
      return { desired, placement: { installation: 'test', uid: `uid-${desired.name}`, host: 'local' } };
    },
    listHistories: async () => ({ clusters: [], hasEarlier: false }),
    readHistory: async ({ name }) => {
      await act('readHistory');
      const uid = `uid-${name}`;
      return { uid, clusters: [{ uid, createdAt: 0 }], entries: world.recorded.journal, from: 0 };
    },
    readRevisions: async ({ name, undo }) => {
      await act('readRevisions');
      return { uid: `uid-${name}`, revisions: [], leftOut: 0, ...(undo === undefined ? {} : { undo: undo.current }) };
    },
    readSpecification: async () => Promise.reject(ApplicationFailure.nonRetryable('the fake activities keep no revisions')),
    readStates: async () => [],
    revealSecrets: sealed('revealSecrets'),
    collectSupport: sealed('collectSupport'),
    lookUpCluster: async () => {
      await act('lookUpCluster');
      return world.recorded.state === undefined ? {} : { state: world.recorded.state };
    },
    findBackupSource: async () => Promise.reject(ApplicationFailure.nonRetryable('the fake activities take no backup')),
    findNodeDrift: async () => [],
    previewReleases: async () => [],
    findRisks: async () => [],
    findWatchedTime: async () => ({ since: 0, at: Date.now() }),
    checkEncryptionChange: async () => [],
    checkVariableChange: async () => ({ reasons: [], warnings: [] }),
    previewManifest: async ({ desired }) => {
      await act('previewManifest');
      return desired;
    },
    observePlanFacts: async ({ machines }) => {
      await act('observePlanFacts');
      return world.facts?.(machines) ?? healthyFacts(machines);
    },
    issueKubeconfig: sealed('issueKubeconfig'),
    issueMachineAccess: sealed('issueMachineAccess'),
    listKubeconfigs: async () => [],
    sealOidcKubeconfig: async () => '',
    renderOidcKubeconfig: async () => '',
    readSoftware: async () => ({}),
    revokeKubeconfig: async () => Promise.reject(new Error('the fake world has no kubeconfigs')),
    revokeKubeconfigsOf: async () => [],
    syncKubeconfig: async () => ({}),
    previewEndedAccess: async () => [],
    readMachineLogs: sealed('readMachineLogs'),
    observeCluster: async () => {
      await act('observeCluster');
      return unknownObservation('nobody looked', 0);
    },
  };
}

function host(name: string): Host {
  return { name, pool: 'default', address: name, port: 22, user: 'root', hostKey: '', labels: {} };
}

/** Inventory activities for which every host is available, and no kubeadm cluster can be adopted. */
function inventoryActivities(act: Act): ReturnType<typeof createInventoryActivities> & ReturnType<typeof createAdoptKubeadmActivities> {
  const listing =
    (activity: string) =>
    async ({ names = [] }: { readonly names?: readonly string[] }) => {
      await act(activity);
      return names.map((name) => ({ host: host(name) }));
    };
  const adopting =
    (activity: string) =>
    async ({ name = '' }: { readonly name?: string }) => {
      await act(activity);
      return {
        cluster: name,
        canBeAdopted: false,
        endpoint: null,
        nodes: [],
        addons: [],
        obstacles: [],
        afterwards: [],
        differences: [],
        manifest: null,
      };
    };
  return {
    listHosts: listing('listHosts'),
    previewHosts: async () => ({ hosts: {}, warnings: [], refusals: [] }),
    previewPools: async () => ({ conflicts: [], shortages: [], warnings: [] }),
    previewRoom: async () => ({ room: {}, moved: [] }),
    comparePools: async () => [],
    addHost: async ({ address }) => {
      await act('addHost');
      return { host: host(address), updated: false };
    },
    checkHosts: listing('checkHosts'),
    runReinstall: ({ name }) => act('runReinstall', name),
    admitReinstalled: ({ name }) => act('admitReinstalled', name),
    giveUpReinstall: ({ name }) => act('giveUpReinstall', name),
    cleanHost: () => act('cleanHost').then(() => []),
    cordonHost: () => act('cordonHost'),
    removeHost: () => act('removeHost').then(() => ({})),
    listPools: () => act('listPools').then(() => []),
    savePools: () => act('savePools').then(() => []),
    saveProbes: () => act('saveProbes').then(() => []),
    freeHost: () => act('freeHost').then(() => []),
    forgetPoolMachines: () => act('forgetPoolMachines').then(() => false),
    removePool: () => act('removePool').then(() => false),
    lookAtKubeadmCluster: adopting('lookAtKubeadmCluster'),
    takeOverKubeadmCluster: adopting('takeOverKubeadmCluster'),
  };
}

/** The error with which kubeadm's failure reaches a workflow. */
export function kubeadmFailure(): Error {
  return ApplicationFailure.create({
    nonRetryable: true,
    type: 'KubeadmFailedError',
    message: 'kubeadm exited with 1',
    details: [{ attempt: 1 }],
  });
}
