import { defined } from '../../../api/defined.ts';
import { parseQuantity } from '../../../api/quantity.ts';
import type { VolumeClaim } from '../input.ts';
import type { NodeSelectorTerm } from '../pod-class.ts';
import { ZONE_LABELS } from '../place/predicates/volumes.ts';
import type { Quantities } from './quantity.ts';
import { readNodeSelector } from './classify-pod.ts';
import type { KubernetesNodeSelector } from './kubernetes-pod.ts';

/** The fields of claims, volumes and StorageClasses, in the API's JSON, on which the placement of Pods depends. */
export type KubernetesClaim = {
  readonly metadata: { readonly name: string; readonly namespace: string; readonly deletionTimestamp?: string };
  readonly spec?: {
    readonly volumeName?: string;
    readonly storageClassName?: string;
    readonly accessModes?: readonly string[];
    readonly resources?: { readonly requests?: Quantities };
  };
};
export type KubernetesVolume = {
  readonly metadata: {
    readonly name: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec?: {
    readonly csi?: { readonly driver: string; readonly volumeHandle?: string };
    readonly persistentVolumeReclaimPolicy?: string;
    readonly storageClassName?: string;
    readonly accessModes?: readonly string[];
    readonly capacity?: Quantities;
    readonly claimRef?: { readonly namespace?: string; readonly name?: string; readonly uid?: string };
    readonly nodeAffinity?: { readonly required?: KubernetesNodeSelector };
    readonly local?: { readonly path?: string };
    readonly hostPath?: { readonly path?: string };
  };
  readonly status?: { readonly phase?: string };
};
export type KubernetesStorageClass = {
  readonly metadata: { readonly name: string; readonly annotations?: Readonly<Record<string, string>> };
  readonly provisioner?: string;
  readonly volumeBindingMode?: string;
  readonly allowedTopologies?: readonly {
    readonly matchLabelExpressions?: readonly { readonly key: string; readonly values: readonly string[] }[];
  }[];
};

/** Provisioner of StorageClasses whose volumes are created manually. */
const byHand = 'kubernetes.io/no-provisioner';

/** Returns, by `NAMESPACE/NAME` of each PersistentVolumeClaim, on which Nodes its volume is available or can be created. */
export function readClaims(
  claims: readonly KubernetesClaim[],
  volumes: readonly KubernetesVolume[],
  classes: readonly KubernetesStorageClass[],
): Readonly<Record<string, VolumeClaim>> {
  const [volumesByName, classesByName] = [byName(volumes), byName(classes)];
  const free = Map.groupBy(
    volumes.filter(({ spec }) => spec?.claimRef === undefined),
    ({ spec }) => spec?.storageClassName,
  );
  return Object.fromEntries(
    claims.map((claim) => {
      const { metadata, spec = {} } = claim;
      const volume = volumesByName.get(spec.volumeName ?? '');
      const storageClass = classesByName.get(spec.storageClassName ?? '');
      const forOnePod = spec.accessModes?.includes('ReadWriteOncePod') === true && { forOnePod: true as const };
      const read =
        volume === undefined ? readUnbound(claim, storageClass, free.get(spec.storageClassName) ?? []) : readBound(claim, volume);
      return [`${metadata.namespace}/${metadata.name}`, { ...read, ...forOnePod }];
    }),
  );
}

function readBound(
  { metadata: { deletionTimestamp } }: KubernetesClaim,
  { metadata: { labels = {} }, spec = {} }: KubernetesVolume,
): VolumeClaim {
  if (deletionTimestamp !== undefined) return { state: 'Unbound' };
  // The zone label of a multi-zone volume lists its zones separated by two underscores: "a__b".
  const zones = ZONE_LABELS.flatMap((key) => (labels[key] === undefined ? [] : [[key, labels[key].split('__')] as const]));
  return {
    state: 'Bound',
    ...defined({ driver: spec.csi?.driver, nodeAffinity: readNodeSelector(spec.nodeAffinity?.required) }),
    ...(zones.length > 0 && { zones: Object.fromEntries(zones) }),
  };
}

/**
 * Returns on which Nodes an unbound PersistentVolumeClaim could get a volume.
 * @param free unclaimed volumes of the claim's StorageClass
 */
function readUnbound(
  { metadata, spec = {} }: KubernetesClaim,
  storageClass: KubernetesStorageClass | undefined,
  free: readonly KubernetesVolume[],
): VolumeClaim {
  // An unbound PersistentVolumeClaim with a `volumeName` has lost that volume, so no Pod can use the claim.
  const isUnusable = spec.volumeName !== undefined || metadata.deletionTimestamp !== undefined;
  if (isUnusable || storageClass?.volumeBindingMode !== 'WaitForFirstConsumer') return { state: 'Unbound' };
  if (storageClass.provisioner === byHand) return readFree(free.filter((volume) => suits(volume, spec)));
  const terms = (storageClass.allowedTopologies ?? []).map(({ matchLabelExpressions = [] }): NodeSelectorTerm => ({
    expressions: matchLabelExpressions.map(({ key, values }) => ({ key, operator: 'In', values })),
  }));
  return {
    state: 'WaitForFirstConsumer',
    ...defined({ driver: storageClass.provisioner }),
    ...(terms.length > 0 && { nodeAffinity: terms }),
  };
}

/** Returns the Node constraints of a PersistentVolumeClaim without dynamic provisioning: its Pod must run where a free volume is. */
function readFree(volumes: readonly KubernetesVolume[]): VolumeClaim {
  if (volumes.length === 0) return { state: 'Unbound' };
  const terms = volumes.map(({ spec = {} }) => readNodeSelector(spec.nodeAffinity?.required));
  return { state: 'WaitForFirstConsumer', ...(!terms.includes(undefined) && { nodeAffinity: terms.flatMap((each) => each ?? []) }) };
}

function suits({ spec = {} }: KubernetesVolume, { accessModes = [], resources }: NonNullable<KubernetesClaim['spec']>): boolean {
  const [offered, wanted] = [spec.capacity, resources?.requests].map((quantities) => parseQuantity(quantities?.['storage'] ?? 0) ?? 0);
  return (offered ?? 0) >= (wanted ?? 0) && accessModes.every((mode) => spec.accessModes?.includes(mode));
}

function byName<T extends { readonly metadata: { readonly name: string } }>(objects: readonly T[]): ReadonlyMap<string, T> {
  return new Map(objects.map((object) => [object.metadata.name, object]));
}
