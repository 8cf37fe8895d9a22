import { defined } from '../../../api/defined.ts';
import { POD_ANNOTATIONS } from './classify-pod.ts';
import type { KubernetesContainer, KubernetesPod, KubernetesVolume } from './kubernetes-pod.ts';
import type { Toleration } from '../pod-class.ts';

type Metadata = KubernetesPod['metadata'];
type Port = (KubernetesContainer['ports'] & object)[number];
type Values = Readonly<Record<string, unknown>>;

const annotations = Object.values(POD_ANNOTATIONS);

/**
 * Cheaply checks whether two Pods of one controller have the same scheduling properties, so that only the first must be classified. A false
 * negative only costs time. The check allocates no memory for common fields, because it runs for every Pod of the cluster when a watch
 * starts.
 */
export function isAlike(a: KubernetesPod, b: KubernetesPod): boolean {
  const [one, other] = [a.spec, b.spec];
  return (
    a.metadata.namespace === b.metadata.namespace &&
    haveSame(a.metadata.labels, b.metadata.labels) &&
    areEach(one.containers, other.containers, isContainerAlike) &&
    areEach(one.initContainers, other.initContainers, isContainerAlike) &&
    one.priority === other.priority &&
    one.hostNetwork === other.hostNetwork &&
    areEach(one.tolerations, other.tolerations, isTolerationAlike) &&
    isEqual(one.affinity, other.affinity) &&
    isEqual(one.nodeSelector, other.nodeSelector) &&
    isEqual(one.topologySpreadConstraints, other.topologySpreadConstraints) &&
    isEqual(one.resources, other.resources) &&
    isEqual(one.overhead, other.overhead) &&
    isEqual(one.resourceClaims, other.resourceClaims) &&
    areVolumesAlike(one.volumes, other.volumes) &&
    areAnnotationsAlike(a.metadata, b.metadata)
  );
}

/** Returns only the fields of a Pod that `isAlike` compares, so that images, environment and the rest need no memory. */
export function keepCompared({ metadata, spec }: KubernetesPod): KubernetesPod {
  return {
    metadata,
    spec: {
      ...spec,
      containers: trim(spec.containers),
      ...(spec.initContainers && { initContainers: trim(spec.initContainers) }),
      ...(spec.volumes && { volumes: spec.volumes.filter(counts) }),
    },
  };
}

function trim(containers: readonly KubernetesContainer[]): readonly KubernetesContainer[] {
  return containers.map(({ resources, ports, restartPolicy }) => defined({ resources, ports, restartPolicy }));
}

function isContainerAlike(a: KubernetesContainer, b: KubernetesContainer): boolean {
  return (
    a.restartPolicy === b.restartPolicy &&
    haveSame(a.resources?.requests, b.resources?.requests) &&
    haveSame(a.resources?.limits, b.resources?.limits) &&
    areEach(a.ports, b.ports, isPortAlike)
  );
}

function isPortAlike(a: Port, b: Port): boolean {
  return a.containerPort === b.containerPort && a.hostPort === b.hostPort && a.protocol === b.protocol && a.hostIP === b.hostIP;
}

function isTolerationAlike(a: Toleration, b: Toleration): boolean {
  return a.key === b.key && a.operator === b.operator && a.value === b.value && a.effect === b.effect;
}

function areAnnotationsAlike({ annotations: a }: Metadata, { annotations: b }: Metadata): boolean {
  return a === b || annotations.every((key) => a?.[key] === b?.[key]);
}

/**
 * Returns whether a volume matters when two Pods are compared. Tokens and configuration do not: every Pod has them, some with random names.
 */
function counts({ hostPath, emptyDir, persistentVolumeClaim, ephemeral }: KubernetesVolume): boolean {
  return (hostPath ?? emptyDir ?? persistentVolumeClaim ?? ephemeral) !== undefined;
}

function areVolumesAlike(a: readonly KubernetesVolume[] = [], b: readonly KubernetesVolume[] = []): boolean {
  let at = 0;
  for (const volume of a) {
    if (!counts(volume)) continue;
    while (at < b.length && !counts(b[at] ?? volume)) at += 1;
    // Pods with ephemeral volumes always differ, because the claim of such a volume is named after its Pod.
    if (volume.ephemeral !== undefined || !isEqual(volume, b[at])) return false;
    at += 1;
  }
  while (at < b.length && !counts(b[at] ?? { name: '' })) at += 1;
  return at === b.length;
}

function areEach<T>(a: readonly T[] | undefined, b: readonly T[] | undefined, isSame: (a: T, b: T) => boolean): boolean {
  if (a === b) return true;
  if (a === undefined || b === undefined || a.length !== b.length) return false;
  for (let index = 0; index < a.length; index += 1) {
    const [one, other] = [a[index], b[index]];
    if (one === undefined || other === undefined || !isSame(one, other)) return false;
  }
  return true;
}

function haveSame(a: Values | undefined, b: Values | undefined): boolean {
  if (a === b) return true;
  if (a === undefined || b === undefined) return false;
  let more = 0;
  for (const key in a) {
    if (a[key] === undefined || a[key] !== b[key]) return false;
    more += 1;
  }
  for (const _ in b) more -= 1;
  return more === 0;
}

function isEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (!isObject(a) || !isObject(b)) return false;
  const keys = Object.keys(a);
  return (
    Array.isArray(a) === Array.isArray(b) &&
    keys.length === Object.keys(b).length &&
    keys.every((key) => a[key] !== undefined && isEqual(a[key], b[key]))
  );
}

function isObject(value: unknown): value is Values {
  return typeof value === 'object' && value !== null;
}
