import { defined } from '../../api/defined.ts';
import type { DeliveredObject } from '../../api/delivered-objects.ts';
import { matchesSome, type NamedLabels } from '../autoscaler/place/predicates/node-affinity.ts';
import { readNodeSelector } from '../autoscaler/read/classify-pod.ts';
import type { KubernetesVolume } from '../autoscaler/read/read-claims.ts';

type Texts = Readonly<Record<string, string>>;

/** A PersistentVolumeClaim and its volume, in the API's JSON. */
export type BoundClaim = {
  readonly claim: {
    readonly metadata: {
      readonly namespace: string;
      readonly name: string;
      readonly uid: string;
      readonly labels?: Texts;
      readonly annotations?: Texts;
      readonly deletionTimestamp?: string;
      readonly ownerReferences?: readonly { readonly kind: string; readonly controller?: boolean }[];
    };
    readonly spec: { readonly volumeName?: string };
  };
  readonly volume: KubernetesVolume;
};

/** A claim whose volume no Node can reach. */
export type OrphanedClaim = {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** The empty claim that takes its place. Undefined: the claim's controller makes a new one, or a user is deleting the claim. */
  readonly successor?: DeliveredObject;
};

/** Annotations in which Kubernetes records a claim's volume and Node. */
const ofBinding = /^(pv|volume|volume\.beta)\.kubernetes\.io\/(?!storage-class$)/;

/** Returns how to replace a claim whose data was given up. Undefined: a Node still reaches its volume, so its Pods can run. */
export function findOrphaned({ claim, volume }: BoundClaim, nodes: readonly NamedLabels[]): OrphanedClaim | undefined {
  const terms = readNodeSelector(volume.spec?.nodeAffinity?.required);
  if (terms === undefined || nodes.some((node) => matchesSome(terms, node))) return undefined;
  const { namespace, name, uid, labels, annotations = {}, ownerReferences, deletionTimestamp } = claim.metadata;
  // An operator records in its claims that they are filled, and would take an empty copy for its data. A StatefulSet records nothing.
  const isOfOperator = ownerReferences?.some(({ kind, controller }) => controller === true && kind !== 'StatefulSet') === true;
  if (isOfOperator || deletionTimestamp !== undefined) return { namespace, name, uid };
  const { volumeName: _volume, ...spec } = claim.spec;
  const own = Object.fromEntries(Object.entries(annotations).filter(([key]) => !ofBinding.test(key)));
  const metadata = { namespace, name, annotations: own, ...defined({ labels, ownerReferences }) };
  return { namespace, name, uid, successor: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec } };
}
