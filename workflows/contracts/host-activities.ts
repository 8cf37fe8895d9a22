import { proxyActivities, type ActivityOptions } from '@temporalio/workflow';
import type { createClusterReleaseActivities } from '../../activities/adopt/release-activities.ts';
import type { createAutoscalerActivities } from '../../activities/autoscaler/autoscaler-activities.ts';
import type { createBootstrapActivities } from '../../activities/kubeadm/bootstrap-activities.ts';
import type { createCertificateActivities } from '../../activities/pki/certificate-activities.ts';
import type { createDefragmentActivities } from '../../activities/etcd/defragment-activities.ts';
import type { createDetectorActivities } from '../../activities/remediation/detector-activities.ts';
import type { createEgressActivities } from '../../activities/egress/egress-activities.ts';
import type { createEtcdActivities } from '../../activities/etcd/etcd-activities.ts';
import type { createFlannelActivities } from '../../activities/addons/flannel-activities.ts';
import type { createHelmActivities } from '../../activities/helm/helm-activities.ts';
import type { createInfrastructureActivities } from '../../activities/providers/infrastructure-activities.ts';
import type { createKubernetesActivities } from '../../activities/kubernetes/kubernetes-activities.ts';
import type { createLoginActivities } from '../../activities/kubeadm/login-activities.ts';
import {
  boot,
  brief,
  delivery,
  helm,
  kubeadm,
  making,
  draining,
  probing,
  quick,
  remote,
  wait,
  interruptionTypes,
  notRetrying,
} from './activity-options.ts';
import { sshErrors } from '../../domain/progress/outlast-failure.ts';
import type { createNetworkActivities } from '../../activities/providers/network-activities.ts';
import type { createPatchActivities } from '../../activities/patch/patch-activities.ts';
import type { createRemovalActivities } from '../../activities/providers/removal-activities.ts';
import type { createRemediationActivities } from '../../activities/remediation/remediation-activities.ts';
import type { createReuseActivities } from '../../activities/recovery/reuse-activities.ts';
import type { createRecoveryActivities } from '../../activities/recovery/recovery-activities.ts';
import type { createSecretsKeyActivities } from '../../activities/secrets-key/secrets-key-activities.ts';
import type { createSoftwareActivities } from '../../activities/providers/software-activities.ts';
import type { createUpgradeActivities } from '../../activities/kubeadm/upgrade-activities.ts';
import type { createWebhookActivities } from '../../activities/recovery/webhook-activities.ts';
import { hostTaskQueue, makingTaskQueue, waitingTaskQueue } from './contracts.ts';
import type { createSettingsActivities } from '../../activities/kubeadm/settings-activities.ts';
import type { createEndpointActivities } from '../../activities/hosts/endpoint-activities.ts';
import type { createMirrorActivities } from '../../activities/mirror/mirror-activities.ts';

/** Activities that need the Docker engine or the networks of a provider host. */
export type HostActivities = ReturnType<typeof createAutoscalerActivities> &
  ReturnType<typeof createNetworkActivities> &
  ReturnType<typeof createInfrastructureActivities> &
  ReturnType<typeof createSoftwareActivities> &
  ReturnType<typeof createBootstrapActivities> &
  ReturnType<typeof createCertificateActivities> &
  ReturnType<typeof createDefragmentActivities> &
  ReturnType<typeof createDetectorActivities> &
  ReturnType<typeof createEgressActivities> &
  ReturnType<typeof createEtcdActivities> &
  ReturnType<typeof createFlannelActivities> &
  ReturnType<typeof createHelmActivities> &
  ReturnType<typeof createKubernetesActivities> &
  ReturnType<typeof createLoginActivities> &
  ReturnType<typeof createMirrorActivities> &
  ReturnType<typeof createSettingsActivities> &
  ReturnType<typeof createEndpointActivities> &
  ReturnType<typeof createRemovalActivities> &
  Omit<ReturnType<typeof createClusterReleaseActivities>, 'planClusterRelease'> &
  ReturnType<typeof createPatchActivities> &
  ReturnType<typeof createRemediationActivities> &
  ReturnType<typeof createSecretsKeyActivities> &
  ReturnType<typeof createUpgradeActivities> &
  ReturnType<typeof createRecoveryActivities> &
  ReturnType<typeof createReuseActivities> &
  ReturnType<typeof createWebhookActivities>;

/**
 * Text that Temporal's timeline shows for an activity. `activityId` is set if the workflow has to recognize the
 * activity later.
 */
export type ActivityName = { readonly summary: string; readonly activityId?: string };

/**
 * Returns the activities of a host, grouped by their timeout and retry profile.
 * @param isOfStepWorkflow true if the caller handles interruptions, and in most profiles SSH errors, after the first attempt
 */
export function onHost(host: string, name: ActivityName, isOfStepWorkflow = false) {
  const working = { taskQueue: hostTaskQueue(host), ...name };
  const beingMade = { taskQueue: makingTaskQueue(host), ...name };
  const waiting = { taskQueue: waitingTaskQueue(host), ...name };
  const plain = (options: ActivityOptions) => (isOfStepWorkflow ? notRetrying(options, interruptionTypes) : options);
  const decided = (options: ActivityOptions) => (isOfStepWorkflow ? notRetrying(plain(options), sshErrors) : options);
  return {
    quick: proxyActivities<HostActivities>({ ...decided(quick), ...working }),
    brief: proxyActivities<HostActivities>({ ...plain(brief), ...working }),
    boot: proxyActivities<HostActivities>({ ...plain(boot), ...working }),
    making: proxyActivities<HostActivities>({ ...plain(making), ...beingMade }),
    remote: proxyActivities<HostActivities>({ ...decided(remote), ...working }),
    kubeadm: proxyActivities<HostActivities>({ ...decided(kubeadm), ...working }),
    delivery: proxyActivities<HostActivities>({ ...decided(delivery), ...working }),
    draining: proxyActivities<HostActivities>({ ...plain(draining), ...waiting }),
    probing: proxyActivities<HostActivities>({ ...plain(probing), ...waiting }),
    helm: proxyActivities<HostActivities>({ ...plain(helm), ...waiting }),
    wait: proxyActivities<HostActivities>({ ...decided(wait), ...waiting }),
  };
}
