import { allowsDataLoss } from '../../api/annotations.ts';
import { matchesSome, type NamedLabels } from '../autoscaler/place/predicates/node-affinity.ts';
import type { NodeSelectorTerm } from '../autoscaler/pod-class.ts';
import { readNodeSelector } from '../autoscaler/read/classify-pod.ts';
import type { KubernetesStorageClass, KubernetesVolume } from '../autoscaler/read/read-claims.ts';
import type { HeldData } from '../state/observation.ts';

type NamedNode = Required<NamedLabels>;

type Storage = {
  readonly volumes: readonly KubernetesVolume[];
  readonly classes: readonly KubernetesStorageClass[];
  readonly nodes: readonly NamedNode[];
  /** Returns the names of the Nodes whose Pods use a claim. */
  readonly nodesUsing: (claim: string) => readonly string[];
};

/** Topology keys of a place that has many Nodes. A new Node there reaches the volume, even if the place has only one Node today. */
const placeKey = /(zone|region|location|datacenter|rack)$/i;

/** Returns the claim of a volume as "namespace/name", if the volume is bound and may be stored on Nodes. */
export function claimOnNodes({ spec = {}, status }: KubernetesVolume): string | undefined {
  const { claimRef, nodeAffinity } = spec;
  // A provisioner makes a volume with its claim's UID, and Kubernetes sets the phase Bound a moment later.
  const isBound = status?.phase === 'Bound' || (claimRef?.uid !== undefined && status?.phase !== 'Released' && status?.phase !== 'Failed');
  if (claimRef === undefined || !isBound) return undefined;
  return isOnDisk(spec) || nodeAffinity?.required !== undefined ? `${claimRef.namespace}/${claimRef.name}` : undefined;
}

function isOnDisk({ local, hostPath }: NonNullable<KubernetesVolume['spec']>): boolean {
  return local !== undefined || hostPath !== undefined;
}

/** Finds the bound volumes that are lost with certain Nodes, and groups their claims by those Nodes. */
export function locateData({ volumes, classes, nodes, nodesUsing }: Storage): readonly HeldData[] {
  const scratch = new Set(classes.filter(({ metadata }) => allowsDataLoss(metadata.annotations)).map(({ metadata }) => metadata.name));
  const index = new NodeIndex(nodes);
  const located = volumes.flatMap((volume) => {
    const [claim, { spec = {} }] = [claimOnNodes(volume), volume];
    if (claim === undefined) return [];
    const isScratch = scratch.has(spec.storageClassName ?? '');
    return copiesOf(spec, index, () => nodesUsing(claim)).map((holders) => ({ claim, holders, isScratch }));
  });
  const groups = Map.groupBy(located, ({ holders, isScratch }) => `${holders.join(' ')} ${isScratch}`);
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map(({ holders, isScratch }) => ({
      nodes: holders,
      claims: group.map(({ claim }) => claim).toSorted(),
      ...(isScratch && { scratch: true as const }),
    })),
  );
}

/** Returns each separate copy of a volume's data as the Nodes that can reach it. Empty: the data outlives every Node. */
function copiesOf(
  spec: NonNullable<KubernetesVolume['spec']>,
  index: NodeIndex,
  users: () => readonly string[],
): readonly (readonly string[])[] {
  const terms = readNodeSelector(spec.nodeAffinity?.required);
  // A folder that Kubernetes may mount on several Nodes is another folder on each, so its data is where its Pods run.
  const usedOn = () => (isOnDisk(spec) ? [...new Set(users())].map((node) => [node]) : []);
  if (terms === undefined) return usedOn();
  const named = terms.flatMap(({ expressions = [], fields = [] }) =>
    [...expressions, ...fields].flatMap(({ key, operator, values = [] }) => (operator === 'In' && !placeKey.test(key) ? values : [])),
  );
  if (!isOnDisk(spec) && named.length === 0) return [];
  const reach = index.matching(terms);
  // The affinity of a volume whose Node was deleted still has that Node's name, which is also the name of its Machine.
  if (reach.length === 0) return named.map((node) => [node]);
  if (reach.length === 1) return [reach];
  const used = usedOn();
  return used.length === 0 && reach.every((node) => named.includes(node)) ? [reach] : used;
}

/** Finds the Nodes that match a node affinity by their labels, so that thousands of volumes need not each be compared with every Node. */
class NodeIndex {
  readonly #nodes: readonly NamedNode[];
  readonly #byLabel = new Map<string, ReadonlyMap<string | undefined, readonly NamedNode[]>>();
  readonly #known = new Map<string, readonly string[]>();

  constructor(nodes: readonly NamedNode[]) {
    this.#nodes = nodes;
  }

  /** Returns the sorted names of the matching Nodes. */
  matching(terms: readonly NodeSelectorTerm[]): readonly string[] {
    const key = JSON.stringify(terms);
    const find = (term: NodeSelectorTerm) => this.#candidates(term).filter((node) => matchesSome([term], node));
    const names = this.#known.get(key) ?? [...new Set(terms.flatMap(find).map(({ name }) => name))].toSorted();
    this.#known.set(key, names);
    return names;
  }

  #candidates({ expressions = [] }: NodeSelectorTerm): readonly NamedNode[] {
    const lists = expressions
      .filter(({ operator }) => operator === 'In')
      .map(({ key, values = [] }) => values.flatMap((value) => this.#withLabel(key).get(value) ?? []));
    return lists.reduce<readonly NamedNode[]>((shortest, list) => (list.length < shortest.length ? list : shortest), this.#nodes);
  }

  #withLabel(key: string): ReadonlyMap<string | undefined, readonly NamedNode[]> {
    const byValue = this.#byLabel.get(key) ?? Map.groupBy(this.#nodes, ({ labels }) => labels[key]);
    this.#byLabel.set(key, byValue);
    return byValue;
  }
}
