import type { Condition } from '../state/conditions.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { type ReplicaBounds, mirrorGroup } from '../../api/cluster-mirror.ts';
import { providerOf } from '../../api/provider-name.ts';

export const mirrorApiVersion = `${mirrorGroup}/v1alpha1`;

export const mirrorKinds = ['Cluster', 'KubeadmControlPlane', 'MachineDeployment', 'Machine'] as const;
export type MirrorKind = (typeof mirrorKinds)[number];

export const pluralOf = (kind: MirrorKind): string => `${kind.toLowerCase()}s`;

/** Is on the Machines that kubectl may delete, so that a deletion waits as a request until the Machine is gone. */
export const machineFinalizer = `${mirrorGroup}/machine`;

/** The actor in the history. Only the cluster's audit log knows the person. */
export const kubectlActor = 'kubectl';

export type MirrorCondition = Omit<Condition, 'since'> & { readonly lastTransitionTime?: string };

/** A custom resource that shows a part of a cluster. The fields of the API server are set only in one that was read from it. */
export type MirrorObject = {
  readonly apiVersion: string;
  readonly kind: MirrorKind;
  readonly metadata: {
    readonly name: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly finalizers?: readonly string[];
    readonly uid?: string;
    readonly resourceVersion?: string;
    readonly generation?: number;
    readonly deletionTimestamp?: string;
  };
  readonly spec: { readonly replicas?: number; readonly [field: string]: unknown };
  readonly status: {
    /** Changes with each recovery and each new definition. An object of another epoch asks for nothing. */
    readonly epoch?: string;
    readonly observedGeneration?: number;
    /** The replicas that Slipway last wrote into `spec`. */
    readonly desiredReplicas?: number;
    readonly conditions?: readonly MirrorCondition[];
    readonly [field: string]: unknown;
  };
};

export const idOf = ({ kind, metadata }: Pick<MirrorObject, 'kind' | 'metadata'>): string => `${kind}/${metadata.name}`;

export function isTrue({ status }: Pick<MirrorObject, 'status'>, type: string): boolean {
  return status.conditions?.some((each) => each.type === type && each.status === 'True') === true;
}

export function boundsOf({ mirror }: DesiredCluster, owner: string): ReplicaBounds | undefined {
  return mirror !== undefined && Object.hasOwn(mirror.changes, owner) ? mirror.changes[owner] : undefined;
}

/** Something to tell as an Event, once for each `key`. That of a Machine is also told on its Node. */
export type MirrorEvent = {
  readonly kind: MirrorKind;
  readonly name: string;
  readonly key: string;
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
};

export function warnOfMirror({ mirror, controlPlane }: DesiredCluster): readonly string[] {
  const isIdle = mirror !== undefined && providerOf(controlPlane.infrastructure) === 'simulator';
  return isIdle ? ['the ClusterMirror has no effect, because kubectl cannot reach a simulated cluster'] : [];
}
