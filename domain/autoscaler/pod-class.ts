import type { LabelSelector } from '../../api/label-selector.ts';

export type Labels = Readonly<Record<string, string>>;

/** Amounts by resource name, as integers: `cpu` in millicores, memory and storage in bytes, all others as a count. */
export type Resources = Readonly<Record<string, number>>;

export type NodeSelectorRequirement = {
  readonly key: string;
  readonly operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist' | 'Gt' | 'Lt';
  readonly values?: readonly string[];
};

/** A term of a node selector. A Node must match all of its requirements. `fields` can only refer to the Node's name, as in Kubernetes. */
export type NodeSelectorTerm = {
  readonly expressions?: readonly NodeSelectorRequirement[];
  readonly fields?: readonly NodeSelectorRequirement[];
};

export type Toleration = {
  readonly key?: string;
  readonly operator?: 'Exists' | 'Equal';
  readonly value?: string;
  readonly effect?: string;
};

/** Selects Pods by labels in some namespaces. */
export type PodSelector = {
  /** Selects Pods by their labels; undefined: selects no Pod. */
  readonly labels?: LabelSelector;
  readonly namespaces: readonly string[];
  /** Selects further namespaces by their labels; `{}` selects all. */
  readonly namespaceLabels?: LabelSelector;
};

export type PodAffinityTerm = { readonly topologyKey: string; readonly pods: PodSelector };

/** A topology spread constraint with `DoNotSchedule`. */
export type SpreadConstraint = {
  readonly topologyKey: string;
  readonly maxSkew: number;
  readonly minDomains?: number;
  /** Selects the Pods that the spread constraint counts; undefined selects no Pod. */
  readonly labels?: LabelSelector;
  /** True for `nodeAffinityPolicy: Ignore`: the spread constraint also counts Nodes that the Pod's node affinity excludes. */
  readonly ignoresNodeAffinity?: true;
  /** True for `nodeTaintsPolicy: Honor`: the spread constraint ignores Nodes with taints that the Pod does not tolerate. */
  readonly honorsTaints?: true;
};

export type HostPort = { readonly protocol: string; readonly port: number; readonly ip?: string };

/**
 * The properties of a Pod that affect its scheduling and eviction. Pods with equal properties share one class, which `PodTable` creates
 * when the watch reports the first of them. Fields that the Pod does not set are undefined.
 */
export type PodClass = {
  readonly namespace: string;
  readonly labels: Labels;
  /** The Pod's controller. `group` is its API group, set only for controllers that are not built into Kubernetes. */
  readonly owner?: { readonly kind: string; readonly name: string; readonly group?: string };
  /** True if an annotation tells the autoscaler to treat the Pod like one of a DaemonSet. */
  readonly daemonSetPod?: true;
  readonly priority?: number;
  /** Requests of the whole Pod, with sidecars and overhead; rounded up. */
  readonly requests: Resources;
  readonly nodeSelector?: Labels;
  /** Terms of the Pod's required node affinity, of which at least one must match a Node. */
  readonly nodeAffinity?: readonly NodeSelectorTerm[];
  readonly tolerations?: readonly Toleration[];
  readonly affinity?: readonly PodAffinityTerm[];
  readonly antiAffinity?: readonly PodAffinityTerm[];
  readonly spread?: readonly SpreadConstraint[];
  readonly hostPorts?: readonly HostPort[];
  /** Names of PersistentVolumeClaims in the Pod's namespace. */
  readonly claims?: readonly string[];
  /** True if the Pod requests devices through ResourceClaims, which Slipway cannot place. */
  readonly dynamicResources?: true;
  /** True for a mirror Pod, which represents a static Pod in the API. */
  readonly mirror?: true;
  readonly safeToEvict?: 'true' | 'false' | 'on-completion';
  /** Names of volumes whose data is lost with the Pod, except those that an annotation declares safe to lose. */
  readonly localVolumes?: readonly string[];
  /** Milliseconds that the Pod must wait before Nodes are added for it. */
  readonly scaleUpDelay?: number;
  /** Invalid values of the Pod's autoscaler annotations, by short annotation name, such as "safe-to-evict". */
  readonly unreadable?: Readonly<Partial<Record<UnreadableAnnotation, string>>>;
};

export type UnreadableAnnotation = 'safe-to-evict' | 'daemonset-pod' | 'pod-scale-up-delay';

/** Returns whether each Node runs its own Pod of this class. Such a Pod ends with its Node, and no Node is added for it. */
export function isOfDaemonSet({ owner, daemonSetPod }: Pick<PodClass, 'owner' | 'daemonSetPod'>): boolean {
  return owner?.kind === 'DaemonSet' || daemonSetPod === true;
}

/** Returns whether a Pod needs another Node when its own is removed. Static Pods and Pods of DaemonSets end with their Node. */
export function isMovable(podClass: PodClass | undefined): boolean {
  return podClass !== undefined && podClass.mirror !== true && !isOfDaemonSet(podClass);
}
