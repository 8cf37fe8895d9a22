import type { KubeadmStage } from '../../../domain/kubeadm/scripts.ts';
import type { composeActivities } from '../../../workers/dependencies.ts';

type Activities = Awaited<ReturnType<typeof composeActivities>>;
type ActivityType = keyof Activities['control'] | keyof Activities['host'];

/** A target of injected faults: an activity of the worker, or one stage of kubeadm. */
export type Subject = Exclude<ActivityType, 'runKubeadm'> | `runKubeadm ${KubeadmStage}`;

export const scenarioNames = ['control plane', 'workers', 'repairs', 'rollouts'] as const;
export type ScenarioName = (typeof scenarioNames)[number];

export type Row =
  | {
      /** Scenarios that run the activity without any fault. */
      readonly in: readonly [ScenarioName, ...ScenarioName[]];
      /**
       * True if the cluster cannot continue without this activity. Its failures are then retried without limit, and never block the
       * operation.
       */
      readonly endless?: true;
    }
  /** Reason why no scenario of the fault matrix runs the activity. */
  | { readonly not: string }
  /** Reason why the activity is not certain to run in any test scenario, for example because it belongs to another workflow. */
  | { readonly beside: string };

const everywhere = { in: ['control plane', 'workers', 'repairs', 'rollouts'] } as const;
const wherePlanned = { in: ['control plane', 'repairs', 'rollouts'] } as const;
/** Row for the activities that back up etcd before an upgrade, which run only in the scenario "rollouts". */
const beforeUpgrade = { in: ['rollouts'] } as const;
const backedUp = { not: 'backups run beside the cluster: test/workflow/backups.test.ts' } as const;
const adopted = { not: 'an adoption, which replaces a workflow or its state: test/workflow/adopt.test.ts' } as const;
const recovering = { not: 'a recovery: recovery.test.ts strikes it' } as const;
const lent = { not: 'changes the inventory for somebody at a terminal: test/integration/activities/inventory-activities.test.ts' } as const;
const byHelm = { not: 'helm needs a real API server: test/full/helm.test.ts kills the worker during it' } as const;
export const ofPool = { not: "belongs to a pool's workflow: pools.test.ts strikes it" } as const;
const ofRotation = { not: 'a rotation of keys: test/full/hosts/rotation.test.ts kills the worker in each phase' };
const ofReinstall = { not: 'only for servers: test/integration/hosts/reinstall.test.ts runs it twice' } as const;
const ofEndpoint = { not: 'only for hosts: test/full/hosts/change-endpoint.test.ts kills the worker after it' } as const;
const released = { not: 'only for servers: test/full/hosts/release.test.ts kills the worker during a release' } as const;
const ofFleet = { not: 'belongs to a fleet: test/full/fleet.test.ts kills the worker during its waves' } as const;
const withServer = { not: 'needs a real etcd and API server: test/full/look-into-backup.test.ts' } as const;
export const fencing = { not: 'needs a silent host with a Pod that must not run twice: fence.test.ts strikes it' } as const;
const asked = { not: 'answers somebody at a terminal, who asks again; changes nothing' } as const;

/** Lists for each activity the test scenarios in which it runs. A missing activity is a compile error, and a wrong list fails a test. */
export const rows: Readonly<Record<Subject, Row>> = {
  admitCluster: everywhere,
  sendCommand: { in: ['control plane', 'workers', 'rollouts'] },
  compareManifests: asked,
  awaitPoolTasks: ofPool,
  prepareCloud: ofPool,
  createCloudMachine: ofPool,
  admitCloudMachine: ofPool,
  deleteCloudMachine: ofPool,
  listCloudMachines: ofPool,
  cleanUpCloud: ofPool,
  changeOrders: ofPool,
  findFleets: ofFleet,
  isClusterStored: ofFleet,
  loadFleet: ofFleet,
  recordFleet: ofFleet,
  watchMembers: ofFleet,
  findBackupProbe: { not: 'answers a worker of another host as it starts: test/full/two-engines.test.ts' },
  recordCluster: everywhere,
  observePlanFacts: { ...everywhere, endless: true },
  findWatchedTime: { beside: 'only reads the clock before a remediation that a health signal starts; a failure postpones that' },
  markClusterDeleted: everywhere,
  deleteClusterSecrets: everywhere,
  lookUpSteps: { in: ['repairs'], endless: true },

  allocateNewCluster: everywhere,
  claimPlaces: everywhere,
  ensureInfrastructure: everywhere,
  provisionMachine: everywhere,
  ensureMachine: { in: ['rollouts'] },
  waitForSsh: { in: ['rollouts'] },
  setBackends: everywhere,
  'runKubeadm init': everywhere,
  'runKubeadm restore': recovering,
  'runKubeadm join': { in: ['workers', 'repairs', 'rollouts'] },
  'runKubeadm prepare': wherePlanned,
  'runKubeadm etcd': wherePlanned,
  'runKubeadm serve': wherePlanned,
  waitForHealthyMembers: wherePlanned,
  waitForApiServer: everywhere,
  installNetworkAddon: everywhere,
  waitForPrecautions: { not: 'only for hosts, and changes nothing' },
  takePrecautions: { not: 'only for hosts: test/unit/activities/watch/keep-precautions.test.ts repeats its work' },
  applyResourceSet: { in: ['workers'] },
  waitForResourceSets: { in: ['workers'] },
  waitForWorkloads: { not: 'only reads, and no scenario has a chart' },
  deleteLoadBalancers: { not: 'simulated clusters are in no cloud: test/full/hosts/cloud-controller.test.ts' },
  waitForNode: everywhere,

  cordonNode: everywhere,
  uncordonNode: { in: ['repairs', 'rollouts'] },
  drainNode: everywhere,
  waitForVolumesDetached: everywhere,
  moveEtcdLeader: { in: ['control plane', 'rollouts'] },
  stopApiServer: { in: ['control plane', 'rollouts'] },
  removeEtcdMember: { in: ['control plane', 'rollouts'] },
  lookAtMachine: { in: ['repairs'] },
  restartServices: { in: ['repairs'] },
  restartMachine: { in: ['repairs'] },
  waitForKubelet: { in: ['repairs', 'rollouts'] },
  waitForProbes: { not: 'needs hosts that have probes, and changes nothing: test/workflow/full/probes.test.ts' },
  findUpdates: { in: ['repairs'] },
  installUpdates: { in: ['repairs'] },
  renewCertificates: { in: ['repairs'] },
  renewExpiredKubelet: { in: ['repairs'] },
  chooseMemberToDefragment: { in: ['repairs'] },
  defragmentMember: { in: ['repairs'] },
  disarmNoSpace: { in: ['repairs'] },
  readJournal: { in: ['repairs'] },
  taintBreakfix: { in: ['repairs'] },
  deleteMachine: everywhere,
  deleteNode: everywhere,
  tryToDeleteNode: { not: 'repeats the request of deleteNode if nodeDeletionTimeout is set: test/workflow/simulated.test.ts' },
  findOrphanedClaims: { in: ['workers'] },
  renewClaims: { in: ['workers'] },
  deleteInfrastructure: everywhere,

  removeStaleEtcdMember: { in: ['repairs'] },
  resetMachine: { in: ['repairs'] },
  renewKubeletCredential: { in: ['repairs'] },
  removeStrayMember: { in: ['repairs'] },
  markOutOfService: { in: ['repairs'] },

  awaitProof: fencing,
  cutPower: fencing,
  restorePower: fencing,
  findFolders: fencing,
  freePods: fencing,
  reportFence: fencing,
  awaitRelease: fencing,
  returnToService: fencing,
  awaitFence: fencing,

  checkBackup: recovering,
  seedCluster: recovering,
  settleKeys: recovering,
  seedRunningCluster: { not: 'it needs a second installation: test/full/hosts/adopt-from-backup.test.ts kills its worker' },
  checkSource: asked,
  isSourceServing: asked,
  seedNewCluster: recovering,
  concludeSeed: recovering,
  setWebhooksAside: recovering,
  putWebhooksBack: recovering,
  moveEndpoint: recovering,
  deleteLostNodes: recovering,
  uncordonRestoredNodes: recovering,
  restoreKubeconfigs: recovering,
  deliverSnapshot: recovering,
  stopControlPlane: recovering,
  surveyCluster: recovering,
  resetForReuse: recovering,
  markNodeNotReady: recovering,
  pauseControlPlanes: backedUp,
  removeFormerData: recovering,
  uploadConfig: { in: ['rollouts'] },
  stageSoftware: { in: ['rollouts'] },
  changeSettings: { in: ['rollouts'] },
  certifyEndpoint: ofEndpoint,
  tryEndpoint: ofEndpoint,
  reachEndpoint: ofEndpoint,
  moveKubeconfigs: ofEndpoint,
  moveWorkloads: ofEndpoint,
  removeEndpoint: ofEndpoint,
  upgradeNode: { in: ['rollouts'] },
  waitForUpgrade: { in: ['rollouts'] },
  upgradeAddons: { in: ['rollouts'] },
  waitForAddons: { in: ['rollouts'] },
  carryAddonImages: { in: ['rollouts'] },
  fetchFlannelImages: everywhere,
  decideFlannel: { in: ['rollouts'] },
  spreadFlannelImages: { in: ['rollouts'] },
  updateFlannel: { in: ['rollouts'] },
  checkMemberLists: { in: ['rollouts'] },
  updateNodes: { in: ['rollouts'] },
  loadSecretsKey: { not: 'a rotation of the key for Secrets: test/full/safeguards.test.ts' },
  rewriteSecrets: { not: 'a rotation of the key for Secrets: test/full/safeguards.test.ts' },
  installRelease: byHelm,
  uninstallRelease: byHelm,
  configureDetector: { in: ['rollouts'] },
  configureEgress: { in: ['rollouts'] },
  configureLogin: { in: ['rollouts'] },
  decideAutoscaling: { not: 'simulated clusters have no scheduler that would ask for it: autoscaler.test.ts strikes it' },
  confirmRemovals: { not: 'reads what a scheduler sees, and simulated clusters have none: test/full/autoscaler.test.ts' },
  simulateAutoscaling: asked,
  readAutoscalerLedger: asked,
  sendNotice: { beside: 'a workflow of its own, which no cluster waits for: notices.test.ts' },
  installSoftware: { not: 'machines that are made come with it' },
  advanceKeys: ofRotation,
  lacksKeys: ofRotation,
  giveKeys: ofRotation,
  reviewKeys: ofRotation,
  publishAuthorities: ofRotation,
  setFirewall: { not: 'only for servers: test/full/hosts/confined.test.ts' },
  previewHosts: asked,
  previewPools: asked,
  previewRoom: asked,
  comparePools: asked,
  setUpNtp: { not: 'only for servers: test/full/hosts/disks.test.ts runs its script twice' },
  stageRuntime: { not: 'only for servers: test/full/hosts/runtime.test.ts runs it twice' },
  switchRuntime: { not: 'only for servers: test/full/hosts/runtime.test.ts kills the worker during it' },
  changeImage: { not: 'only for servers: test/full/hosts/immutable.test.ts kills the worker during it' },
  runReinstall: ofReinstall,
  admitReinstalled: ofReinstall,
  giveUpReinstall: ofReinstall,
  setUpDisks: { not: 'only for servers: test/full/hosts/disks.test.ts runs its script twice' },
  loadImages: { not: 'no manifest of a simulated Machine can ask for it' },
  planClusterRelease: asked,
  markClusterReleased: released,
  leaveHosts: released,
  forgetReleasedHosts: released,
  removeMirror: released,
  lookAtKubeadmCluster: asked,
  takeOverKubeadmCluster: { not: 'takes over what Slipway has not made: test/full/hosts/adopt-kubeadm.test.ts' },
  continueAll: asked,
  listUnmanaged: asked,
  continueCluster: adopted,
  findMovedCluster: adopted,
  lookUpCluster: asked,
  previewManifest: asked,
  findNodeDrift: asked,
  previewReleases: asked,
  findRisks: asked,
  lookIntoBackup: asked,
  rehearseUpgrade: withServer,
  readNewestBackup: withServer,
  hashMembers: withServer,
  findDrill: withServer,
  saveDrill: withServer,
  checkEncryptionChange: asked,
  checkVariableChange: asked,
  describeInstallation: asked,
  issueKubeconfig: asked,
  listKubeconfigs: asked,
  sealOidcKubeconfig: asked,
  renderOidcKubeconfig: asked,
  readSoftware: asked,
  revokeKubeconfig: { not: 'writes one key for somebody at a terminal: test/workflow/full/access.test.ts runs it twice' },
  revokeKubeconfigsOf: { not: 'writes keys only if they are absent: test/workflow/full/access.test.ts runs it twice' },
  withdrawAccess: { not: 'the health watch completes what it leaves: test/workflow/full/access.test.ts' },
  previewEndedAccess: asked,
  syncKubeconfig: { not: 'the health watch completes what it leaves: test/workflow/full/access.test.ts' },
  issueMachineAccess: asked,
  readMachineLogs: asked,
  observeCluster: asked,
  listHistories: asked,
  readSpecification: asked,
  readStates: asked,
  revealSecrets: asked,
  storeManifest: asked,
  loadManifest: { not: 'only reads a document of the store' },
  readHistory: asked,
  readRevisions: asked,
  collectSupport: asked,

  findBackupSource: beforeUpgrade,
  chooseSnapshotMember: beforeUpgrade,
  takeSnapshot: beforeUpgrade,
  uploadBackup: beforeUpgrade,
  discardSnapshot: beforeUpgrade,
  pruneBackups: backedUp,
  syncBackupSchedule: backedUp,
  syncPatchSchedule: { not: 'schedules run beside the cluster: test/workflow/full/patch.test.ts' },
  showPatchSchedule: asked,
  listHosts: asked,
  addHost: lent,
  checkHosts: asked,
  cleanHost: lent,
  cordonHost: lent,
  removeHost: lent,
  listPools: asked,
  savePools: lent,
  removePool: lent,
  forgetPoolMachines: lent,
  freeHost: lent,
  saveProbes: lent,
  makeTrialMachine: asked,
  removeTrialMachine: asked,
  listBackups: asked,
  listAuditLogs: asked,
  readAuditLogPage: asked,
  saveAuditLog: { not: 'needs a shell: test/integration/backup/audit-log.test.ts interrupts and repeats it' },
  reportBackups: asked,
  copyNewestBackup: { not: 'only where Slipway runs on a host: test/integration/backup/copy-backup.test.ts runs it twice' },
  describeBackup: asked,
  observeBackups: asked,
  verifyBackup: asked,
  locateBackup: asked,
  listBackupKeys: asked,
  exportBackupKeys: asked,
  deleteBackup: backedUp,
  confirmBackupKeyExport: backedUp,
  rotateBackupKey: backedUp,
  changeBackupSchedule: backedUp,
};

const table = new Map<string, Row>(Object.entries(rows));

export function rowOf(subject: string): Row | undefined {
  return table.get(subject);
}

export function runsBeside(subject: string): boolean {
  const row = rowOf(subject);
  return row !== undefined && 'beside' in row;
}

/** Returns the activities and kubeadm stages that must run in a scenario, sorted. */
export function subjectsOf(scenario: ScenarioName): readonly string[] {
  return [...table]
    .filter(([, row]) => 'in' in row && row.in.includes(scenario))
    .map(([subject]) => subject)
    .toSorted();
}
