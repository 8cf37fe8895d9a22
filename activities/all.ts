import type { Autoscaler } from './autoscaler/autoscaler.ts';
import type { AutoscalerLedger } from './autoscaler/ledger.ts';
import type { ClusterMarks } from './continuation/cluster-marks.ts';
import type { ClusterObservation } from '../domain/state/observation.ts';
import type { ConnectMirror } from './mirror/mirrors.ts';
import type { Fence } from './adopt/fence.ts';
import type { HostDeps } from './hosts/inventory.ts';
import { type RouteDeps, placeActivities } from './provider-hosts/route.ts';
import type { Services } from './runtime/services.ts';
import type { StepLookup } from './temporal/lookups.ts';
import type { WorkflowKeeper } from './continuation/workflow-keeper.ts';
import { assertOwnHost } from './adopt/behind-fence.ts';
import { createAdoptActivities } from './adopt/adopt-activities.ts';
import { createAdoptKubeadmActivities } from './adopt/adopt-kubeadm-activities.ts';
import { createAutoscalerActivities } from './autoscaler/autoscaler-activities.ts';
import { createAuditLogActivities } from './backup/audit-log-activities.ts';
import { createBackupActivities } from './backup/backup-activities.ts';
import { createBackupCopyActivities } from './backup/copy-activities.ts';
import { createBackupReportActivities } from './backup/report-activities.ts';
import { createBackupRequestActivities } from './backup/backup-request-activities.ts';
import { createBackupScheduleActivities } from './backup/backup-schedule-activities.ts';
import { createBootstrapActivities } from './kubeadm/bootstrap-activities.ts';
import { createCertificateActivities } from './pki/certificate-activities.ts';
import { createClusterReleaseActivities } from './adopt/release-activities.ts';
import { createClusterSeeds } from './store/cluster-seeds.ts';
import { createClusterTables } from './kubernetes/cluster-tables.ts';
import { createCommandActivities } from './temporal/command-activities.ts';
import { createContinuationActivities } from './continuation/continuation-activities.ts';
import { createDefragmentActivities } from './etcd/defragment-activities.ts';
import { createDetectorActivities } from './remediation/detector-activities.ts';
import { createDrillActivities } from './backup-server/drill-activities.ts';
import { createEgressActivities } from './egress/egress-activities.ts';
import { createEndpointActivities } from './hosts/endpoint-activities.ts';
import { createEtcdActivities } from './etcd/etcd-activities.ts';
import { createFlannelActivities } from './addons/flannel-activities.ts';
import { createFleetActivities } from './fleet/fleet-activities.ts';
import { createHelmActivities } from './helm/helm-activities.ts';
import { createHistoryActivities } from './store/history-activities.ts';
import { createInfrastructureActivities } from './providers/infrastructure-activities.ts';
import { createInventoryActivities } from './hosts/inventory-activities.ts';
import { createJoinActivities } from './provider-hosts/join.ts';
import { createKubernetesActivities } from './kubernetes/kubernetes-activities.ts';
import { createLoginActivities } from './kubeadm/login-activities.ts';
import { createLookActivities } from './backup-server/look-activities.ts';
import { createMirrorActivities } from './mirror/mirror-activities.ts';
import { createNetworkActivities } from './providers/network-activities.ts';
import { createNoticeActivities } from './webhook/notice-activities.ts';
import { createObserveActivities } from './watch/observe-activities.ts';
import { createPatchActivities } from './patch/patch-activities.ts';
import { createPatchScheduleActivities } from './patch/patch-schedule-activities.ts';
import { createPlanActivities } from './watch/plan-activities.ts';
import { createPreviewActivities } from './helm/preview-activities.ts';
import { createTrialActivities } from './provisioner/trial-activities.ts';
import { createProvisionerActivities } from './provisioner/provisioner-activities.ts';
import { createRecordActivities } from './store/record-activities.ts';
import { createRecoverOntoActivities } from './recovery/recover-onto-activities.ts';
import { createRecoveryActivities } from './recovery/recovery-activities.ts';
import { createRecoveryRequestActivities } from './recovery/recovery-request-activities.ts';
import { createRehearsalActivities } from './backup-server/rehearsal-activities.ts';
import { createRemediationActivities } from './remediation/remediation-activities.ts';
import { createRemovalActivities } from './providers/removal-activities.ts';
import { createRequestActivities } from './requests/request-activities.ts';
import { createReuseActivities } from './recovery/reuse-activities.ts';
import { createRiskActivities } from './watch/risk-activities.ts';
import { createSecretsKeyActivities } from './secrets-key/secrets-key-activities.ts';
import { createSeedActivities } from './recovery/seed-activities.ts';
import { createSettingsActivities } from './kubeadm/settings-activities.ts';
import { createSoftwareActivities } from './providers/software-activities.ts';
import { createSupportActivities } from './support/support-activities.ts';
import { createSurveyActivities } from './recovery/survey-activities.ts';
import { createUpgradeActivities } from './kubeadm/upgrade-activities.ts';
import { createUptimeActivities } from './watch/uptime-activities.ts';
import { createWebhookActivities } from './recovery/webhook-activities.ts';
import { findJumpAccess } from './hosts/host-of-machine.ts';
import { isServingOnHosts } from './kubernetes/is-serving.ts';
import { createRotationActivities } from './pki/rotation-activities.ts';

type DepsOf<Create extends (deps: never, ...more: never[]) => unknown> = Parameters<Create>[0];

/** What activities need besides the `Services`. The worker makes these, because most of them need Temporal or name a workflow. */
type Deps = Pick<DepsOf<typeof createRequestActivities>, 'describe'> &
  Pick<DepsOf<typeof createLookActivities>, 'toolsOf' | 'sendPage'> &
  Pick<DepsOf<typeof createHelmActivities>, 'apiClients'> &
  Pick<DepsOf<typeof createRecoverOntoActivities>, 'isUnderWay'> &
  Required<Pick<DepsOf<typeof createRecordActivities>, 'recorded'>> &
  Pick<DepsOf<typeof createInventoryActivities>, 'forgetNode'> &
  Pick<DepsOf<typeof createSupportActivities>, 'histories'> &
  Pick<DepsOf<typeof createFleetActivities>, 'store' | 'uptime' | 'findResting'> &
  Pick<DepsOf<typeof createAdoptKubeadmActivities>, 'addresses'> &
  Pick<DepsOf<typeof createProvisionerActivities>, 'isTaken'> &
  Pick<DepsOf<typeof createBootstrapActivities>, 'etcdImageTag'> & {
    readonly hosts: HostDeps & Pick<DepsOf<typeof createAdoptKubeadmActivities>, 'software'>;
    readonly fence: Fence;
    readonly marks: ClusterMarks;
    readonly keeper: WorkflowKeeper;
    readonly steps: StepLookup;
    readonly autoscaler: Autoscaler;
    readonly ledger: AutoscalerLedger;
    readonly connectMirror: ConnectMirror;
    readonly commands: DepsOf<typeof createCommandActivities>;
    readonly notices: DepsOf<typeof createNoticeActivities>;
    readonly routing: RouteDeps;
    readonly workerVersion: string;
  };

/** Activities that workflows schedule on a provider host's task queue. */
export type HostActivities = ReturnType<typeof createActivities>['host'];

/** Creates all activities, by task queue. This is their only list; each one's own file declares where it runs. */
export function createActivities(services: Services, deps: Deps) {
  const { hosts, keeper, fence, store, uptime, apiClients, etcdImageTag, toolsOf } = deps;
  const [{ inventory }, { records, box, now }, { continueCluster }] = [hosts, services, keeper];
  const [onHosts, serving] = [
    { ...services, ...hosts },
    { ...services, toolsOf },
  ];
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
    ...createProvisionerActivities({ ...hosts, store, records, isTaken: deps.isTaken, now }),
    ...createTrialActivities({ inventory, store, now }),
    ...createJoinActivities(services.destination),
    ...createNetworkActivities(services),
    ...createEndpointActivities(services),
    ...createInfrastructureActivities(services),
    ...createSoftwareActivities(services),
    ...createRotationActivities(services),
    ...createRemovalActivities(services),
    ...createRemediationActivities(onHosts),
    ...createPatchActivities(services),
    ...createPatchScheduleActivities(services),

    ...createBootstrapActivities({ ...services, etcdImageTag }),
    ...createUpgradeActivities({ ...services, etcdImageTag }),
    ...createSettingsActivities(services),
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

    ...createBackupActivities(onHosts, deps.workerVersion),
    ...createBackupRequestActivities(services, toolsOf),
    ...createBackupScheduleActivities(services),
    ...createAuditLogActivities(services),
    ...createBackupCopyActivities(services),
    ...createBackupReportActivities(services),
    ...createLookActivities({ ...serving, apiClients, sendPage: deps.sendPage }),
    ...createDrillActivities(serving),
    ...createRehearsalActivities(serving),
    ...createRecoveryRequestActivities(services),
    ...createRecoveryActivities(services),
    ...createRecoverOntoActivities({ ...services, inventory, seeds: createClusterSeeds(store), isUnderWay: deps.isUnderWay }),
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
