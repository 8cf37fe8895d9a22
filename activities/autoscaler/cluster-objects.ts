import type { KubeConfig } from '@kubernetes/client-node';
import { defined } from '../../api/defined.ts';
import type { DaemonSet, NodeFacts, PodDisruptionBudget } from '../../domain/autoscaler/input.ts';
import type { Resources } from '../../domain/autoscaler/pod-class.ts';
import { classifyPod } from '../../domain/autoscaler/read/classify-pod.ts';
import type { ObjectsSeen, SeenObjects } from '../../domain/autoscaler/read/input-of.ts';
import type { KubernetesPod } from '../../domain/autoscaler/read/kubernetes-pod.ts';
import { PodTable } from '../../domain/autoscaler/read/pod-table.ts';
import { readClaims, type KubernetesClaim, type KubernetesStorageClass } from '../../domain/autoscaler/read/read-claims.ts';
import { readNode } from '../../domain/autoscaler/read/read-node.ts';
import { locateData, trimVolume } from '../../domain/data/locate-data.ts';
import { once } from '../../domain/state/once.ts';
import { followObjects, type ObjectKeeper } from '../kubernetes/follow-objects.ts';

/** Keeps the objects of one kind by their UIDs, reduced to the needed fields. */
function keepObjects<Told, Kept>(keep: (object: Told) => Kept): ObjectKeeper<Told> & { readonly all: () => readonly Kept[] } {
  const objects = new Map<string, Kept>();
  const set = (object: Told, uid: string): void => void objects.set(uid, keep(object));
  return { add: set, set, delete: (uid) => void objects.delete(uid), uids: () => objects.keys(), all: () => [...objects.values()] };
}

type Named = { readonly metadata: { readonly name: string; readonly namespace: string } };
type Template = {
  readonly metadata?: { readonly labels?: Readonly<Record<string, string>>; readonly annotations?: Readonly<Record<string, string>> };
  readonly spec: KubernetesPod['spec'];
};
type Budget = Named & {
  readonly spec?: { readonly selector?: PodDisruptionBudget['selector'] };
  readonly status?: { readonly disruptionsAllowed?: number };
};
type Controller = Named & { readonly spec?: { readonly replicas?: number; readonly parallelism?: number } };
type DaemonSetObject = Named & { readonly spec: { readonly template: Template } };
type Namespace = { readonly metadata: { readonly name: string; readonly labels?: Readonly<Record<string, string>> } };
type NodeDrivers = {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly drivers: readonly { readonly name: string; readonly allocatable?: { readonly count?: number } }[] | null };
};

/** API paths of the controllers that recreate Pods elsewhere, by kind. */
const controllerPaths = {
  ReplicaSet: '/apis/apps/v1/replicasets',
  StatefulSet: '/apis/apps/v1/statefulsets',
  ReplicationController: '/api/v1/replicationcontrollers',
  Job: '/apis/batch/v1/jobs',
} as const;

/**
 * Keeps a copy of all objects of a cluster that matter for scheduling, updated by watches. Decisions therefore need no
 * requests.
 */
export class ClusterObjects implements ObjectsSeen {
  readonly #pods = new PodTable();
  readonly #nodes = keepObjects(readNode);
  readonly #volumeLimits = keepObjects(readVolumeLimits);
  readonly #budgets = keepObjects(readBudget);
  readonly #daemonSets = keepObjects(readDaemonSet);
  readonly #namespaces = keepObjects(({ metadata: { name, labels = {} } }: Namespace) => [name, labels] as const);
  readonly #claims = keepObjects(({ metadata: { namespace, name, deletionTimestamp }, spec }: KubernetesClaim): KubernetesClaim => ({
    metadata: { namespace, name, ...defined({ deletionTimestamp }) },
    ...defined({ spec }),
  }));
  readonly #volumes = keepObjects(trimVolume);
  readonly #storageClasses = keepObjects((storageClass: KubernetesStorageClass) => storageClass);
  /** Caches the replica counts of the cluster's Pod controllers, with one cache for each kind. */
  readonly #controllers = Object.entries(controllerPaths).map(([kind, path]) => ({
    path,
    replicas: keepObjects((controller: Controller) => readController(kind, controller)),
  }));
  /** API paths of the kinds whose cached objects are incomplete or outdated. */
  readonly #missing = new Set<string>();
  /** API paths of the kinds whose Kubernetes watch has failed and that have not been listed again since. */
  readonly #lost = new Set<string>();
  /** Resolves once all Kubernetes watches have stopped after an abort. */
  readonly ended: Promise<unknown>;

  constructor({
    connect,
    signal,
    failed,
  }: {
    readonly connect: () => Promise<KubeConfig>;
    readonly signal: AbortSignal;
    readonly failed: (path: string, reason: unknown) => void;
  }) {
    const follow = <T>(path: string, keeper: ObjectKeeper<T>): Promise<void> => {
      this.#missing.add(path);
      return followObjects<T>(connect, {
        path,
        signal,
        keeper,
        listed: () => {
          this.#missing.delete(path);
          this.#lost.delete(path);
        },
        failed: (reason) => {
          // After a failed watch, the cached objects of this kind are outdated. Reports only the first failed watch, because an unreachable
          // API server makes all of them fail.
          if (this.#lost.size === 0) failed(path, reason);
          this.#lost.add(path);
          this.#missing.add(path);
        },
      });
    };
    this.ended = Promise.all([
      follow('/api/v1/pods', this.#pods),
      follow('/api/v1/nodes', this.#nodes),
      follow('/apis/storage.k8s.io/v1/csinodes', this.#volumeLimits),
      follow('/apis/policy/v1/poddisruptionbudgets', this.#budgets),
      follow('/apis/apps/v1/daemonsets', this.#daemonSets),
      follow('/api/v1/namespaces', this.#namespaces),
      follow('/api/v1/persistentvolumeclaims', this.#claims),
      follow('/api/v1/persistentvolumes', this.#volumes),
      follow('/apis/storage.k8s.io/v1/storageclasses', this.#storageClasses),
      ...this.#controllers.map(({ path, replicas }) => follow(path, replicas)),
    ]);
  }

  /** False while the cached objects of any kind are incomplete or outdated. The autoscaler decides nothing then. */
  get isComplete(): boolean {
    return this.#missing.size === 0;
  }

  see(known: (node: string) => Pick<NodeFacts, 'group' | 'deleting'>): SeenObjects {
    const limits = new Map(this.#volumeLimits.all());
    const nodes = this.#nodes
      .all()
      .map((node): NodeFacts => ({ ...node, ...known(node.name), ...defined({ volumeLimits: limits.get(node.name) }) }));
    const [rows, volumes, classes] = [this.#pods.rowsFor(nodes), this.#volumes.all(), this.#storageClasses.all()];
    return {
      nodes,
      ...rows,
      data: locateData({ volumes, classes, nodes, nodesUsing: nodesUsing({ ...rows, nodes }) }),
      budgets: this.#budgets.all(),
      daemonSets: this.#daemonSets.all(),
      claims: readClaims(this.#claims.all(), volumes, classes),
      namespaces: Object.fromEntries(this.#namespaces.all()),
      controllers: Object.fromEntries(this.#controllers.flatMap(({ replicas }) => replicas.all())),
    };
  }
}

/** Returns a lookup of the Nodes whose Pods use a claim. It indexes the Pods at its first call, because few clusters ever need it. */
function nodesUsing(seen: Pick<SeenObjects, 'pods' | 'classes' | 'nodes'>): (claim: string) => readonly string[] {
  const index = once(({ pods, classes, nodes }: typeof seen) => {
    const uses = pods.flatMap(([, podClass, node]) => {
      const { namespace, claims = [] } = classes[podClass] ?? {};
      return claims.map((claim) => ({ claim: `${namespace}/${claim}`, node: nodes[node]?.name }));
    });
    return Map.groupBy(uses, ({ claim }) => claim);
  });
  return (claim) => (index(seen).get(claim) ?? []).flatMap(({ node = [] }) => node);
}

function readVolumeLimits({ metadata: { name }, spec: { drivers } }: NodeDrivers): readonly [node: string, limits: Resources] {
  const limits = (drivers ?? []).flatMap(({ name: driver, allocatable }) =>
    allocatable?.count === undefined ? [] : [[driver, allocatable.count]],
  );
  return [name, Object.fromEntries(limits)];
}

function readBudget({ metadata: { namespace, name }, spec, status }: Budget): PodDisruptionBudget {
  return { namespace, name, ...defined({ selector: spec?.selector }), disruptionsAllowed: status?.disruptionsAllowed ?? 0 };
}

/** Describes the Pods that a DaemonSet's controller would create. */
function readDaemonSet({ metadata: { namespace, name }, spec: { template } }: DaemonSetObject): DaemonSet {
  const owner = { kind: 'DaemonSet', name, uid: '', controller: true };
  return {
    name,
    pods: classifyPod({
      metadata: { name, namespace, uid: '', creationTimestamp: '', ...template.metadata, ownerReferences: [owner] },
      spec: template.spec,
    }),
  };
}

function readController(kind: string, { metadata: { namespace, name }, spec = {} }: Controller): readonly [name: string, replicas: number] {
  return [`${namespace}/${kind}/${name}`, spec.replicas ?? spec.parallelism ?? 1];
}
