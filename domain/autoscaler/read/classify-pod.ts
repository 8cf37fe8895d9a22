import { defined } from '../../../api/defined.ts';
import type { LabelSelector } from '../../../api/label-selector.ts';
import { parseDuration } from '../../../api/validation/durations.ts';
import type { KubernetesAffinityTerm, KubernetesNodeSelector, KubernetesPod, KubernetesVolume } from './kubernetes-pod.ts';
import type { HostPort, Labels, NodeSelectorTerm, PodAffinityTerm, PodClass, SpreadConstraint } from '../pod-class.ts';
import { podRequests } from './pod-requests.ts';

const domain = 'cluster-autoscaler.kubernetes.io';
/** Annotations of a Pod that the autoscaler and the kubelet read. */
export const POD_ANNOTATIONS = {
  safeToEvict: `${domain}/safe-to-evict`,
  localVolumes: `${domain}/safe-to-evict-local-volumes`,
  scaleUpDelay: `${domain}/pod-scale-up-delay`,
  daemonSetPod: `${domain}/daemonset-pod`,
  mirror: 'kubernetes.io/config.mirror',
} as const;

/** Converts a Pod of the Kubernetes API to its class: the properties that affect its scheduling and eviction. */
export function classifyPod(pod: KubernetesPod): PodClass {
  const { metadata, spec } = pod;
  const { labels = {}, annotations = {}, namespace } = metadata;
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
  const [safeToEvict, unreadEviction] = readWord(annotations[POD_ANNOTATIONS.safeToEvict], ['true', 'false', 'on-completion']);
  const [daemonSetPod, unreadDaemonSet] = readWord(annotations[POD_ANNOTATIONS.daemonSetPod], ['true', 'false']);
  const delay = annotations[POD_ANNOTATIONS.scaleUpDelay];
  const scaleUpDelay = parseDuration(delay ?? '');
  const unreadable = defined({
    'safe-to-evict': unreadEviction,
    'daemonset-pod': unreadDaemonSet,
    'pod-scale-up-delay': scaleUpDelay === undefined ? delay : undefined,
  });
  const toTerms = (found: readonly KubernetesAffinityTerm[] | undefined) =>
    some(found?.map((term) => toAffinityTerm(term, namespace, labels)));
  return {
    namespace,
    labels,
    requests: podRequests(pod),
    ...defined({
      owner: owner && { kind: owner.kind, name: owner.name, ...foreignGroup(owner) },
      daemonSetPod: daemonSetPod === 'true' ? (true as const) : undefined,
      priority: spec.priority,
      nodeSelector: some(spec.nodeSelector),
      nodeAffinity: readNodeSelector(spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution),
      // tolerationSeconds is left out, because it does not affect where the Pod fits.
      tolerations: some(spec.tolerations?.map(({ key, operator, value, effect }) => defined({ key, operator, value, effect }))),
      affinity: toTerms(spec.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution),
      antiAffinity: toTerms(spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution),
      spread: some(spreadOf(pod)),
      hostPorts: some(hostPortsOf(spec)),
      claims: some(claimsOf(pod)),
      dynamicResources: (spec.resourceClaims ?? []).length > 0 ? (true as const) : undefined,
      mirror: annotations[POD_ANNOTATIONS.mirror] === undefined ? undefined : (true as const),
      safeToEvict,
      localVolumes: some(localVolumesOf(pod)),
      scaleUpDelay,
      unreadable: some(unreadable),
    }),
  };
}

export function readNodeSelector(selector: KubernetesNodeSelector | undefined): readonly NodeSelectorTerm[] | undefined {
  return selector?.nodeSelectorTerms.map((term) => defined({ expressions: some(term.matchExpressions), fields: some(term.matchFields) }));
}

/** API groups of Kubernetes' own controllers, by kind. */
const controllerGroups: Readonly<Record<string, string>> = {
  DaemonSet: 'apps',
  Job: 'batch',
  ReplicaSet: 'apps',
  ReplicationController: '',
  StatefulSet: 'apps',
};

/**
 * Returns the API group of a Pod's controller unless the controller is built into Kubernetes. This tells OpenKruise's StatefulSet or
 * Volcano's Job from the built-in kinds of the same name.
 */
function foreignGroup({ kind, apiVersion }: { readonly kind: string; readonly apiVersion?: string }): { readonly group?: string } {
  const group = apiVersion?.includes('/') === true ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
  return apiVersion === undefined || group === controllerGroups[kind] ? {} : { group };
}

/** Parses a Pod annotation whose allowed values are `words`. Returns `[value, undefined]` if it is valid, else `[undefined, text]`. */
function readWord<Word extends string>(
  text: string | undefined,
  words: readonly Word[],
): readonly [word: Word | undefined, unreadable: string | undefined] {
  const word = words.find((each) => each === text);
  return [word, word === undefined ? text : undefined];
}

/** Returns `value`, or undefined if it is an empty object or list, so that Pod classes have no empty fields. */
function some<Value extends object>(value: Value | undefined): Value | undefined {
  return value === undefined || Object.keys(value).length === 0 ? undefined : value;
}

function toAffinityTerm(term: KubernetesAffinityTerm, namespace: string, labels: Labels): PodAffinityTerm {
  const namespaces = term.namespaces ?? [];
  const selector = withLabelKeys(term.labelSelector, labels, term.matchLabelKeys, term.mismatchLabelKeys);
  return {
    topologyKey: term.topologyKey,
    pods: {
      namespaces: namespaces.length === 0 && term.namespaceSelector === undefined ? [namespace] : namespaces,
      ...defined({ labels: selector, namespaceLabels: term.namespaceSelector }),
    },
  };
}

/**
 * Adds matchLabelKeys and mismatchLabelKeys to a selector, with the Pod's own values. Ignores keys that the Pod does
 * not have.
 */
function withLabelKeys(
  selector: LabelSelector | undefined,
  labels: Labels,
  same: readonly string[] = [],
  other: readonly string[] = [],
): LabelSelector | undefined {
  if (selector === undefined) return undefined;
  const added = (keys: readonly string[], operator: 'In' | 'NotIn') =>
    keys.filter((key) => Object.hasOwn(labels, key)).map((key) => ({ key, operator, values: [labels[key] ?? ''] }));
  const expressions = [...added(same, 'In'), ...added(other, 'NotIn')];
  return expressions.length === 0 ? selector : { ...selector, matchExpressions: [...(selector.matchExpressions ?? []), ...expressions] };
}

function spreadOf({ metadata, spec }: KubernetesPod): readonly SpreadConstraint[] {
  const binding = (spec.topologySpreadConstraints ?? []).filter(({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule');
  return binding.map(({ topologyKey, maxSkew, minDomains, labelSelector, matchLabelKeys, nodeAffinityPolicy, nodeTaintsPolicy }) => ({
    topologyKey,
    maxSkew,
    ...defined({
      minDomains,
      labels: some(withLabelKeys(labelSelector, metadata.labels ?? {}, matchLabelKeys)),
      ignoresNodeAffinity: nodeAffinityPolicy === 'Ignore' ? (true as const) : undefined,
      honorsTaints: nodeTaintsPolicy === 'Honor' ? (true as const) : undefined,
    }),
  }));
}

/**
 * Returns the ports of the Node that a Pod uses. Init containers count only if they keep running as sidecars. With
 * hostNetwork every container port is a port of the Node.
 */
function hostPortsOf({ containers, initContainers = [], hostNetwork = false }: KubernetesPod['spec']): readonly HostPort[] {
  return [...containers, ...initContainers.filter(({ restartPolicy }) => restartPolicy === 'Always')]
    .flatMap(({ ports = [] }) => ports)
    .flatMap(({ hostPort, containerPort, hostIP, protocol = 'TCP' }) => {
      const port = hostPort ?? (hostNetwork ? containerPort : undefined) ?? 0;
      return port === 0 ? [] : [{ protocol, port, ...defined({ ip: hostIP === '' || hostIP === '0.0.0.0' ? undefined : hostIP }) }];
    });
}

function claimsOf({ metadata, spec }: KubernetesPod): readonly string[] {
  return (spec.volumes ?? []).flatMap(({ name, persistentVolumeClaim, ephemeral }) =>
    ephemeral === undefined ? (persistentVolumeClaim?.claimName ?? []) : `${metadata.name}-${name}`,
  );
}

function localVolumesOf({ metadata, spec }: KubernetesPod): readonly string[] {
  const safe = (metadata.annotations?.[POD_ANNOTATIONS.localVolumes] ?? '').split(',').map((name) => name.trim());
  return (spec.volumes ?? []).filter((volume) => isLocal(volume) && !safe.includes(volume.name)).map(({ name }) => name);
}

function isLocal({ hostPath, emptyDir }: KubernetesVolume): boolean {
  return hostPath !== undefined || (emptyDir !== undefined && emptyDir.medium !== 'Memory');
}
