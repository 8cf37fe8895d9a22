import type { Autoscaler } from './autoscaler/autoscaler.ts';
import type { AutoscalerLedger } from './autoscaler/ledger.ts';
import type { ClusterMarks } from './continuation/cluster-marks.ts';
import type { ClusterObservation } from '../domain/state/observation.ts';
import type { ConnectMirror } from './mirror/mirrors.ts';
import type { Fence } from './adopt/fence.ts';
import type { HostDeps } from './hosts/inventory.ts';
import { type RouteDeps, placeActivities } from './provider-hosts/route.ts';
import type { Services } from './services/services.ts';
import type { StepLookup } from './temporal/lookups.ts';
import type { WorkflowKeeper } from './continuation/workflow-keeper.ts';
import { assertOwnHost } from './adopt/behind-fence.ts';
import { createAdoptActivities } from './entry/adopt-activities.ts';
import { createAdoptKubeadmActivities } from './entry/adopt-kubeadm-activities.ts';
import { createAutoscalerActivities } from './entry/autoscaler-activities.ts';
import { createAuditLogActivities } from './entry/audit-log-activities.ts';
import { createBackupActivities } from './entry/backup-activities.ts';
import { createBackupCopyActivities } from './entry/backup-copy-activities.ts';
import { createBackupReportActivities } from './entry/backup-report-activities.ts';
import { createBackupRequestActivities } from './entry/backup-request-activities.ts';
import { createBackupScheduleActivities } from './entry/backup-schedule-activities.ts';
import { createBootstrapActivities } from './entry/bootstrap-activities.ts';
import { createCertificateActivities } from './entry/certificate-activities.ts';
import { createClusterReleaseActivities } from './entry/release-activities.ts';
import { createClusterSeeds } from './store/cluster-seeds.ts';
import { createClusterTables } from './kubernetes/cluster-tables.ts';
import { createCommandActivities } from './entry/command-activities.ts';
import { createContinuationActivities } from './entry/continuation-activities.ts';
import { createDefragmentActivities } from './entry/defragment-activities.ts';
import { createDetectorActivities } from './entry/detector-activities.ts';
import { createDrillActivities } from './entry/drill-activities.ts';
import { createEgressActivities } from './entry/egress-activities.ts';
import { createEndpointActivities } from './entry/endpoint-activities.ts';
import { createEtcdActivities } from './entry/etcd-activities.ts';
import { createFenceActivities } from './entry/fence-activities.ts';
import { createFlannelActivities } from './entry/flannel-activities.ts';
import { createFleetActivities } from './entry/fleet-activities.ts';
import { createHelmActivities } from './entry/helm-activities.ts';
import { createHistoryActivities } from './entry/history-activities.ts';
import { createInfrastructureActivities } from './entry/infrastructure-activities.ts';
import { createInventoryActivities } from './entry/inventory-activities.ts';
import { createJoinActivities } from './provider-hosts/join.ts';
import { createKubernetesActivities } from './entry/kubernetes-activities.ts';
import { createLoginActivities } from './entry/login-activities.ts';
import { createLookActivities } from './entry/look-activities.ts';
import { createMirrorActivities } from './entry/mirror-activities.ts';
import { createNetworkActivities } from './entry/network-activities.ts';
import { createNoticeActivities } from './entry/notice-activities.ts';
import { createObserveActivities } from './entry/observe-activities.ts';
import { createPatchActivities } from './entry/patch-activities.ts';
import { createPatchScheduleActivities } from './entry/patch-schedule-activities.ts';
import { createPlanActivities } from './entry/plan-activities.ts';
import { createPreviewActivities } from './entry/preview-activities.ts';
import { createTrialActivities } from './entry/trial-activities.ts';
import { createProvisionerActivities } from './entry/provisioner-activities.ts';
import { createRecordActivities } from './entry/record-activities.ts';
import { createRecoverOntoActivities } from './entry/recover-onto-activities.ts';
import { createRecoveryActivities } from './entry/recovery-activities.ts';
import { createRecoveryRequestActivities } from './entry/recovery-request-activities.ts';
import { createRehearsalActivities } from './entry/rehearsal-activities.ts';
import { createRemediationActivities } from './entry/remediation-activities.ts';
import { createRemovalActivities } from './entry/removal-activities.ts';
import { createRequestActivities } from './entry/request-activities.ts';
import { createReuseActivities } from './entry/reuse-activities.ts';
import { createRiskActivities } from './entry/risk-activities.ts';
import { createSecretsKeyActivities } from './entry/secrets-key-activities.ts';
import { createSeedActivities } from './entry/seed-activities.ts';
import { createSettingsActivities } from './entry/settings-activities.ts';
import { createSoftwareActivities } from './entry/software-activities.ts';
import { createSupportActivities } from './entry/support-activities.ts';
import { createSurveyActivities } from './entry/survey-activities.ts';
import { createUpgradeActivities } from './entry/upgrade-activities.ts';
import { createUptimeActivities } from './entry/uptime-activities.ts';
import { createWebhookActivities } from './entry/webhook-activities.ts';
import { findJumpAccess } from './hosts/host-of-machine.ts';
import { isServingOnHosts } from './hosts/is-serving-on-hosts.ts';
import { createRotationActivities } from './entry/rotation-activities.ts';
import { provideTools } from './backup-server/serve-backup.ts';
import { defined } from '../api/defined.ts';
import type { Recorders } from './changes/recorders.ts';

type DepsOf<Create extends (deps: never, ...more: never[]) => unknown> = Parameters<Create>[0];

/** What activities need besides the `Services`. The worker makes these, because most of them need Temporal or name a workflow. */
type Deps = Pick<DepsOf<typeof createRequestActivities>, 'describe'> &
  Pick<DepsOf<typeof createLookActivities>, 'toolsOf' | 'toolDownloads' | 'sendPage'> &
  Pick<DepsOf<typeof createHelmActivities>, 'apiClients'> &
  Pick<DepsOf<typeof createRecoverOntoActivities>, 'isUnderWay'> &
  Required<Pick<DepsOf<typeof createRecordActivities>, 'recorded'>> &
  Pick<DepsOf<typeof createInventoryActivities>, 'forgetNode'> &
  Pick<DepsOf<typeof createSupportActivities>, 'histories'> &
  Pick<DepsOf<typeof createFleetActivities>, 'store' | 'uptime' | 'findResting'> &
  Pick<DepsOf<typeof createAdoptKubeadmActivities>, 'addresses'> &
  Pick<DepsOf<typeof createProvisionerActivities>, 'isTaken' | 'tellProblems'> &
  Pick<DepsOf<typeof createBootstrapActivities>, 'etcdImageTag'> & {
    readonly hosts: HostDeps & Pick<DepsOf<typeof createAdoptKubeadmActivities>, 'software'>;
    readonly fence: Fence;
    readonly recorders: Recorders;
    readonly marks: ClusterMarks;
    readonly keeper: WorkflowKeeper;
    readonly steps: StepLookup;
    readonly autoscaler: Autoscaler;
    readonly ledger: AutoscalerLedger;
    readonly connectMirror: ConnectMirror;
    readonly commands: DepsOf<typeof createCommandActivities>;
    readonly notices: DepsOf<typeof createNoticeActivities>;
    readonly tellFence: Parameters<typeof createFenceActivities>[1];
    readonly routing: RouteDeps;
    readonly workerVersion: string;
  };

/** Activities that workflows schedule on a provider host's task queue. */
export type HostActivities = ReturnType<typeof createActivities>['host'];

/** Creates all activities, by task queue. This is their only list; each one's own file declares where it runs. */
export function createActivities(services: Services, deps: Deps) {
  const { hosts, keeper, fence, store, uptime, apiClients, etcdImageTag, toolsOf, recorders, workerVersion } = deps;
  const [{ inventory }, { records, box, now }, { continueCluster }] = [hosts, services, keeper];
  const [onHosts, serving] = [
    { ...services, ...hosts },
    { ...services, recorders, toolsOf, ...defined({ toolDownloads: deps.toolDownloads }) },
  ];
  const restoring = { ...services, recorders, workerVersion, etcdTools: (version: string) => provideTools(deps, 'etcd', version) };
  const ofInventory = createInventoryActivities({ ...hosts, forgetNode: deps.forgetNode, box, now });
  const all = {
    ...createRecordActivities({ ...services, recorded: deps.recorded, continueCluster }, deps.steps),
    ...createRequestActivities({
      ...services,
      continueCluster,
      describe: deps.describe,
      findMoved: (hostKey, before) => inventory.findMoved(hostKey, before),
      findJumpHost: (target) => findJumpAccess(hosts, target),
    }),
    ...createCommandActivities(deps.commands),
    ...createContinuationActivities(services, keeper),
    ...createHistoryActivities(services),
    ...createNoticeActivities(deps.notices),
    ...createSupportActivities({
      ...services,
      tables: createClusterTables(apiClients),
      histories: deps.histories,
      observe: (asked): Promise<ClusterObservation> => control.observeCluster(asked),
    }),
    ...createObserveActivities(services),
    ...createPlanActivities(services, keeper.compare),
    ...createPreviewActivities({ ...services, apiClients }),
    ...createRiskActivities(serving),
    ...createUptimeActivities({ uptime, now }),
    ...createAutoscalerActivities(deps.autoscaler, deps.ledger),
    ...createMirrorActivities(deps.connectMirror),

    ...ofInventory,
    runReinstall: (request: { readonly name: string }) =>
      assertOwnHost(fence, inventory, request.name).then(() => ofInventory.runReinstall(request)),
    ...createProvisionerActivities({ ...hosts, store, records, isTaken: deps.isTaken, tellProblems: deps.tellProblems, now }),
    ...createTrialActivities({ inventory, store, now }),
    ...createJoinActivities(services.destination),
    ...createNetworkActivities(services),
    ...createEndpointActivities(services),
    ...createInfrastructureActivities(services),
    ...createSoftwareActivities(services),
    ...createRotationActivities(services),
    ...createRemovalActivities(services, inventory),
    ...createFenceActivities(services, deps.tellFence),
    ...createRemediationActivities(onHosts),
    ...createPatchActivities(services),
    ...createPatchScheduleActivities(services),

    ...createBootstrapActivities({ ...services, etcdImageTag }),
    ...createUpgradeActivities({ ...services, etcdImageTag }),
    ...createSettingsActivities(services, hosts),
    ...createEgressActivities(services),
    ...createLoginActivities(services),
    ...createCertificateActivities(services),
    ...createSecretsKeyActivities(services),
    ...createEtcdActivities(services),
    ...createDefragmentActivities(services),
    ...createKubernetesActivities(services),
    ...createDetectorActivities(services),
    ...createHelmActivities({ ...services, apiClients }),
    ...createFlannelActivities({
      ...services,
      isOnHosts: async (cluster) => (await inventory.listOf(cluster)).length > 0,
    }),

    ...createBackupActivities({ ...onHosts, recorders }, workerVersion),
    ...createBackupRequestActivities(restoring, restoring.etcdTools),
    ...createBackupScheduleActivities(services),
    ...createAuditLogActivities(services),
    ...createBackupCopyActivities(services),
    ...createBackupReportActivities(services),
    ...createLookActivities({ ...serving, apiClients, sendPage: deps.sendPage }),
    ...createDrillActivities(serving),
    ...createRehearsalActivities(serving),
    ...createRecoveryRequestActivities(restoring),
    ...createRecoveryActivities(services),
    ...createRecoverOntoActivities({ ...restoring, inventory, seeds: createClusterSeeds(store), isUnderWay: deps.isUnderWay }),
    ...createSurveyActivities(services),
    ...createSeedActivities({ ...onHosts, store, fence }),
    ...createReuseActivities(services),
    ...createWebhookActivities(services),
    ...createAdoptActivities(onHosts, deps.marks),
    ...createAdoptKubeadmActivities({ ...onHosts, addresses: deps.addresses, isServing: isServingOnHosts(inventory) }),
    ...createClusterReleaseActivities(onHosts),
  };
  const { control, host } = placeActivities(all, { ...services, ...deps.routing });
  return {
    control: { ...control, ...createFleetActivities({ ...services, store, routed: control, uptime, findResting: deps.findResting }) },
    host,
  };
}
