import type { AddonRollout } from './addon-rollout.ts';
import { isPodReady, type WorkloadObject, type WorkloadPod } from './workload-objects.ts';

/**
 * Returns a DaemonSet's rollout progress on the `reachable` Nodes only, because Pods on other Nodes cannot be replaced. A Pod is up to date
 * if its generation label matches, as in Kubernetes' DaemonSet controller (daemon/util, IsPodUpdated).
 */
export function daemonSetRollout(
  daemonSet: WorkloadObject,
  { pods, reachable }: { readonly pods: readonly WorkloadPod[]; readonly reachable: readonly string[] },
): AddonRollout {
  const { name = '', annotations = {}, generation = 0 } = daemonSet.metadata ?? {};
  const { observedGeneration = 0, desiredNumberScheduled = 0 } = daemonSet.status ?? {};
  const newest = annotations['deprecated.daemonset.template.generation'];
  const withPod = new Set(pods.map(({ spec }) => spec?.nodeName));
  // Number of Pods still to be created on Ready Nodes. Capped by the DaemonSet's desired count, because it may not run on every Node.
  const toCome = Math.min(Math.max(0, desiredNumberScheduled - withPod.size), reachable.filter((node) => !withPod.has(node)).length);
  const wanted = reachable.filter((node) => withPod.has(node)).length + toCome;
  const here = pods.filter(({ spec, metadata }) => metadata?.deletionTimestamp === undefined && reachable.includes(spec?.nodeName ?? ''));
  const isCurrent = ({ metadata }: WorkloadPod): boolean =>
    isOnDelete(daemonSet) || metadata?.labels?.['pod-template-generation'] === newest;
  const fresh = observedGeneration < generation ? [] : here.filter(isCurrent);
  const rollout = { name, wanted, updated: fresh.length, available: fresh.filter(isPodReady).length, old: 0 };
  // The controller counts the Pods of unreachable Nodes against maxUnavailable, so one such Node can stop the rollout for ever.
  const isHeld = pods.some((pod) => !isPodReady(pod) || pod.metadata?.deletionTimestamp !== undefined);
  const isIdle = observedGeneration >= generation && here.length === wanted && here.every(isPodReady);
  const next = isHeld && isIdle ? here.find((pod) => !isCurrent(pod)) : undefined;
  const { namespace = '', name: podName, uid = '' } = next?.metadata ?? {};
  return podName === undefined ? rollout : { ...rollout, stalledAt: { namespace, name: podName, uid } };
}

/**
 * Returns how far a Deployment's rollout is, by the rules of `kubectl rollout status`: Pods are updated, then old Pods
 * are gone, then new ones are available.
 */
export function deploymentRollout({ metadata, spec, status }: WorkloadObject): AddonRollout {
  const { name = '', generation = 0 } = metadata ?? {};
  const { observedGeneration = 0, replicas = 0, updatedReplicas = 0, availableReplicas = 0 } = status ?? {};
  const wanted = spec?.replicas ?? 1;
  if (observedGeneration < generation) return { name, wanted, updated: 0, available: 0, old: 0 };
  return {
    name,
    wanted,
    updated: updatedReplicas,
    available: Math.min(availableReplicas, updatedReplicas),
    old: Math.max(0, replicas - updatedReplicas),
  };
}

/** Returns a DaemonSet's rollout progress on all Nodes, as its controller reports it. */
export function reportedDaemonSetRollout(daemonSet: WorkloadObject): AddonRollout {
  const { desiredNumberScheduled: wanted = 0, updatedNumberScheduled = 0, numberAvailable: available = 0 } = daemonSet.status ?? {};
  const updated = isOnDelete(daemonSet) ? wanted : updatedNumberScheduled;
  return { name: daemonSet.metadata?.name ?? '', wanted, updated, available, old: 0 };
}

/** Returns how far a StatefulSet's rollout is. Pods below its partition count as updated, because its controller leaves them alone. */
export function statefulSetRollout(statefulSet: WorkloadObject): AddonRollout {
  const { metadata, spec, status } = statefulSet;
  const wanted = spec?.replicas ?? 1;
  const kept = isOnDelete(statefulSet) ? wanted : (spec?.updateStrategy?.rollingUpdate?.partition ?? 0);
  const updated = Math.min(wanted, (status?.updatedReplicas ?? 0) + kept);
  return { name: metadata?.name ?? '', wanted, updated, available: status?.readyReplicas ?? 0, old: 0 };
}

/** With the strategy OnDelete, only a person replaces old Pods, so they count as updated. */
function isOnDelete({ spec }: WorkloadObject): boolean {
  return spec?.updateStrategy?.type === 'OnDelete';
}
