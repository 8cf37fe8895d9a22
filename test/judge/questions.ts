import * as fc from 'fast-check';
import type { KubernetesPod } from '../../domain/autoscaler/read/kubernetes-pod.ts';
import type { KubernetesClaim, KubernetesStorageClass, KubernetesVolume } from '../../domain/autoscaler/read/read-claims.ts';
import type { KubernetesNode } from '../../domain/autoscaler/read/read-node.ts';
import { anyPlacement } from './any-placement.ts';
import { anyBound, anyKinds, anyMadeByHand, driver, makeStorage, volumesOf, type Mount } from './storage.ts';

/** A test case: on which Nodes does a Pod fit? Its objects have the API server's format, which scheduler/main.go reads as well. */
export type Question = {
  readonly pod: KubernetesPod;
  readonly nodes: readonly KubernetesNode[];
  /** Pods that already run on the Nodes. */
  readonly pods: readonly KubernetesPod[];
  readonly namespaces: readonly { readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> } }[];
  readonly claims: readonly KubernetesClaim[];
  readonly volumes: readonly KubernetesVolume[];
  readonly storageClasses: readonly KubernetesStorageClass[];
  readonly csiNodes: readonly {
    readonly metadata: { readonly name: string };
    readonly spec: {
      readonly drivers: readonly { readonly name: string; readonly nodeID: string; readonly allocatable: { readonly count: number } }[];
    };
  }[];
};

/** Returns a generator that yields a value of `arbitrary` with probability 1/`times`, and otherwise an empty object. */
function sometimes<T extends object>(times: number, arbitrary: fc.Arbitrary<T>): fc.Arbitrary<Partial<T>> {
  return fc.oneof({ weight: times - 1, arbitrary: fc.constant({}) }, { weight: 1, arbitrary });
}

const seldom = <T extends object>(arbitrary: fc.Arbitrary<T>): fc.Arbitrary<Partial<T>> => sometimes(4, arbitrary);

/** Returns a generator that yields a value of `arbitrary` with probability 3/4, and otherwise an empty object. */
function often<T extends object>(arbitrary: fc.Arbitrary<T>): fc.Arbitrary<Partial<T>> {
  return fc.oneof({ weight: 1, arbitrary: fc.constant({}) }, { weight: 3, arbitrary });
}

const createdAt = '2026-12-20T10:00:00Z';

const taint = fc.constantFrom(
  { key: 'gpu', value: 'yes', effect: 'NoSchedule' } as const,
  { key: 'spot', effect: 'NoExecute' } as const,
  { key: 'old', value: 'no', effect: 'PreferNoSchedule' } as const,
);

const anyNode = fc.record({
  labels: fc.tuple(
    often(fc.constantFrom('a', 'a', 'a', 'b', 'b', 'c').map((zone) => ({ 'topology.kubernetes.io/zone': zone }))),
    often(fc.constantFrom('1', '2').map((rack) => ({ rack }))),
    often(fc.constantFrom('5', '10', '-3', 'large').map((size) => ({ size }))),
  ),
  allocatable: fc.tuple(
    fc.record({
      cpu: fc.constantFrom('900m', '4', '8', '16'),
      memory: fc.constantFrom('2Gi', '8G', '16Gi'),
      pods: fc.constantFrom('2', '4', '110', '110', '110'),
    }),
    seldom(fc.constantFrom('0', '1', '2').map((gpus) => ({ 'example.com/gpu': gpus }))),
  ),
  taints: seldom(fc.uniqueArray(taint, { minLength: 1, maxLength: 2 }).map((taints) => ({ taints }))),
  mostVolumes: fc.constantFrom(undefined, 1, 2),
});

/** Generates Nodes from one to three templates, so that several are alike, as in node groups. */
const anyNodes = fc
  .record({ kinds: fc.array(anyNode, { minLength: 1, maxLength: 3 }), places: fc.array(fc.nat(2), { minLength: 2, maxLength: 6 }) })
  .map(({ kinds, places }) => places.flatMap((place) => kinds[place % kinds.length] ?? []));

const request = fc.tuple(
  fc.record({ cpu: fc.constantFrom('0', '100m', '100m', '100m', '1500m') }),
  often(fc.constantFrom('64Mi', '64Mi', '64Mi', '1536Mi').map((memory) => ({ memory }))),
  sometimes(12, fc.constant({ 'example.com/gpu': '1' })),
);
const container = request.map((parts) => ({ resources: { requests: Object.assign({}, ...parts) as Readonly<Record<string, string>> } }));
const initContainer = fc.tuple(container, seldom(fc.constant({ restartPolicy: 'Always' }))).map(([own, policy]) => ({ ...own, ...policy }));

const size = fc.tuple(
  fc.array(container, { minLength: 1, maxLength: 2 }),
  seldom(fc.array(initContainer, { minLength: 1, maxLength: 3 }).map((initContainers) => ({ initContainers }))),
  sometimes(8, fc.constant({ overhead: { cpu: '250m', memory: '120Mi' } })),
  sometimes(12, fc.constant({ resources: { requests: { cpu: '2', memory: '2Gi' } } })),
);

const metadata = fc.record({
  namespace: fc.constantFrom('default', 'default', 'default', 'shop'),
  labels: fc
    .tuple(fc.record({ app: fc.constantFrom('web', 'web', 'db') }), often(fc.constantFrom('front', 'back').map((tier) => ({ tier }))))
    .map(([app, tier]) => ({ ...app, ...tier })),
});

const anyPod = (rules: { readonly minLength: number; readonly maxLength: number }) =>
  fc
    .record({ metadata, size, placement: anyPlacement(rules) })
    .map(({ metadata: own, size: [containers, ...more], placement: { ports, ...placement } }) => ({
      metadata: own,
      spec: {
        ...Object.assign({}, ...more),
        containers: containers.map((each, index) => (index === 0 && ports !== undefined ? { ...each, ports } : each)),
        ...placement,
      },
    }));

/** Generates a running Pod. `on` is the index of its Node, modulo the number of Nodes. */
const anyRunning = fc.record({
  pod: anyPod({ minLength: 0, maxLength: 1 }),
  on: fc.constantFrom(0, 1, 1, 1, 2, 3, 4, 5),
  isLeaving: fc.constantFrom(false, false, false, true),
  kind: fc.option(anyBound),
});

/** Generates small, dense clusters, in which most Pods affect each other. */
export const anyQuestion: fc.Arbitrary<Question> = fc
  .record({
    pod: anyPod({ minLength: 1, maxLength: 3 }),
    nodes: anyNodes,
    running: fc.array(anyRunning, { maxLength: 10 }),
    kinds: fc.oneof({ weight: 3, arbitrary: fc.constant<readonly string[]>([]) }, { weight: 1, arbitrary: anyKinds }),
    madeByHand: anyMadeByHand,
  })
  .map(({ pod, nodes, running, kinds, madeByHand }) => {
    const own = kinds.map((kind): Mount => ({ namespace: pod.metadata.namespace, pod: 'asked', kind }));
    // Running Pods get volumes only if the Pod being scheduled has some, because otherwise their volumes cannot affect the result.
    const others = running.map(({ pod: other, kind }, index): readonly Mount[] =>
      kind === null || kinds.length === 0 ? [] : [{ namespace: other.metadata.namespace, pod: `p-${index}`, kind }],
    );
    return {
      pod: {
        metadata: { ...pod.metadata, name: 'asked', uid: 'asked', creationTimestamp: createdAt },
        spec: { ...pod.spec, ...volumesOf(own) },
        status: { phase: 'Pending', conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }] },
      },
      nodes: nodes.map(({ labels, taints, allocatable }, index) => ({
        metadata: {
          name: `n-${index}`,
          creationTimestamp: createdAt,
          labels: Object.assign({ 'kubernetes.io/hostname': `n-${index}` }, ...labels),
        },
        spec: taints,
        status: {
          allocatable: Object.assign({}, ...allocatable),
          conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: createdAt }],
        },
      })),
      pods: running.map(({ pod: other, on, isLeaving, kind }, index) => ({
        // Known difference: for the scheduler a terminating Pod still holds its ReadWriteOncePod volume, for the autoscaler it does not.
        metadata: {
          ...other.metadata,
          name: `p-${index}`,
          uid: `p-${index}`,
          creationTimestamp: createdAt,
          ...(isLeaving && kind !== 'for-one-pod' && { deletionTimestamp: createdAt }),
        },
        spec: { ...other.spec, ...volumesOf(others[index] ?? []), nodeName: `n-${on % nodes.length}` },
        status: { phase: 'Running' },
      })),
      namespaces: ['default', 'shop'].map((name) => ({
        metadata: { name, labels: { 'kubernetes.io/metadata.name': name, ...(name === 'shop' && { team: 'sales' }) } },
      })),
      csiNodes: nodes.flatMap(({ mostVolumes: count }, index) => {
        const name = `n-${index}`;
        return count === undefined
          ? []
          : [{ metadata: { name }, spec: { drivers: [{ name: driver, nodeID: name, allocatable: { count } }] } }];
      }),
      ...makeStorage([...own, ...others.flat()], madeByHand),
    };
  });
