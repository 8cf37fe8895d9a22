import * as fc from 'fast-check';
import type { KubernetesContainer, KubernetesPod } from '../../domain/autoscaler/read/kubernetes-pod.ts';

type Spec = KubernetesPod['spec'];
type Constraint = NonNullable<Spec['topologySpreadConstraints']>[number];

const topologyKey = fc.constantFrom('kubernetes.io/hostname', 'topology.kubernetes.io/zone', 'topology.kubernetes.io/zone', 'rack');

const selector = fc.oneof(
  { weight: 6, arbitrary: fc.constantFrom('web', 'web', 'db').map((app) => ({ matchLabels: { app } })) },
  {
    weight: 2,
    arbitrary: fc.constantFrom('In', 'NotIn').map((operator) => ({ matchExpressions: [{ key: 'tier', operator, values: ['front'] }] })),
  },
  {
    weight: 1,
    arbitrary: fc.constantFrom('Exists', 'DoesNotExist').map((operator) => ({ matchExpressions: [{ key: 'tier', operator }] })),
  },
  { weight: 1, arbitrary: fc.constant({}) },
);

const podTerm = fc.oneof(
  {
    weight: 12,
    arbitrary: fc.record(
      {
        topologyKey,
        labelSelector: selector,
        namespaces: fc.constantFrom(['default'], ['shop', 'default']),
        namespaceSelector: fc.constantFrom({}, { matchLabels: { team: 'sales' } }),
      },
      { requiredKeys: ['topologyKey', 'labelSelector'] },
    ),
  },
  { weight: 1, arbitrary: fc.record({ topologyKey }) },
);
const podTerms = fc
  .array(podTerm, { minLength: 1, maxLength: 2 })
  .map((terms) => ({ requiredDuringSchedulingIgnoredDuringExecution: terms }));

const labelRequirement = fc.constantFrom(
  { key: 'topology.kubernetes.io/zone', operator: 'In' as const, values: ['a', 'b'] },
  { key: 'topology.kubernetes.io/zone', operator: 'NotIn' as const, values: ['a'] },
  { key: 'kubernetes.io/hostname', operator: 'NotIn' as const, values: ['n-0'] },
  { key: 'kubernetes.io/hostname', operator: 'NotIn' as const, values: ['n-0', 'n-2'] },
  { key: 'kubernetes.io/hostname', operator: 'In' as const, values: ['n-1', 'n-2', 'n-3'] },
  { key: 'rack', operator: 'Exists' as const },
  { key: 'rack', operator: 'DoesNotExist' as const },
  { key: 'size', operator: 'Gt' as const, values: ['5'] },
  { key: 'size', operator: 'Lt' as const, values: ['10'] },
);
const nameRequirement = fc.record({
  key: fc.constant('metadata.name'),
  operator: fc.constantFrom('In' as const, 'NotIn' as const),
  values: fc.constantFrom(['n-0'], ['n-1']),
});
const nodeTerm = fc.oneof(
  { weight: 5, arbitrary: fc.array(labelRequirement, { minLength: 1, maxLength: 2 }).map((matchExpressions) => ({ matchExpressions })) },
  { weight: 1, arbitrary: nameRequirement.map((requirement) => ({ matchFields: [requirement] })) },
  { weight: 1, arbitrary: fc.constant({}) },
);
const nodeAffinity = fc
  .array(nodeTerm, { minLength: 1, maxLength: 2 })
  .map((nodeSelectorTerms) => ({ requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } }));

const constraint: fc.Arbitrary<Constraint> = fc.record(
  {
    topologyKey,
    maxSkew: fc.constantFrom(1, 1, 2),
    whenUnsatisfiable: fc.constantFrom('DoNotSchedule', 'DoNotSchedule', 'DoNotSchedule', 'DoNotSchedule', 'ScheduleAnyway'),
    labelSelector: selector,
    minDomains: fc.constantFrom(1, 2, 3),
    matchLabelKeys: fc.constantFrom([], [], ['tier']),
    nodeAffinityPolicy: fc.constantFrom('Ignore', 'Honor'),
    nodeTaintsPolicy: fc.constantFrom('Ignore', 'Honor'),
  },
  { requiredKeys: ['topologyKey', 'maxSkew', 'whenUnsatisfiable', 'labelSelector'] },
);

const toleration = fc.constantFrom(
  { operator: 'Exists' as const },
  { key: 'gpu', operator: 'Exists' as const, effect: 'NoSchedule' },
  { key: 'gpu', value: 'yes' },
  { key: 'gpu', operator: 'Equal' as const, value: 'no' },
  { key: 'spot', operator: 'Exists' as const },
  { key: 'spot', effect: 'NoExecute' },
);

const port = fc.record(
  {
    containerPort: fc.constant(80),
    hostPort: fc.constantFrom(80, 443),
    protocol: fc.constantFrom('TCP', 'TCP', 'UDP'),
    hostIP: fc.constantFrom('10.0.0.1', '10.0.0.2', '0.0.0.0'),
  },
  { requiredKeys: ['containerPort', 'hostPort', 'protocol'] },
);

const rules = fc.tuple(
  podTerms.map((podAffinity) => ({ affinity: { podAffinity } })),
  podTerms.map((podAntiAffinity) => ({ affinity: { podAntiAffinity } })),
  nodeAffinity.map((required) => ({ affinity: { nodeAffinity: required } })),
  fc
    .constantFrom({ rack: '1' }, { 'topology.kubernetes.io/zone': 'b' }, { 'kubernetes.io/hostname': 'n-1' })
    .map((nodeSelector) => ({ nodeSelector })),
  fc.array(toleration, { minLength: 1, maxLength: 2 }).map((tolerations) => ({ tolerations })),
  fc
    .uniqueArray(constraint, { minLength: 1, maxLength: 2, selector: (each) => each.topologyKey })
    .map((topologySpreadConstraints) => ({ topologySpreadConstraints })),
  fc.array(port, { minLength: 1, maxLength: 2 }).map((ports) => ({ ports })),
);

/**
 * Generates a random subset of scheduling rules for a Pod, because almost no Node would satisfy all rules at once. The caller must put
 * `ports` into a container.
 */
export function anyPlacement(count: {
  readonly minLength: number;
  readonly maxLength: number;
}): fc.Arbitrary<Omit<Partial<Spec>, 'containers'> & { readonly ports?: NonNullable<KubernetesContainer['ports']> }> {
  return fc.record({ all: rules, chosen: fc.subarray([0, 1, 2, 3, 4, 5, 6], count) }).map(({ all, chosen }) => {
    const parts = all.filter((_rule, place) => chosen.includes(place));
    const affinity = Object.assign({}, ...parts.map((part) => ('affinity' in part ? part.affinity : {})));
    return Object.assign({}, ...parts, Object.keys(affinity).length > 0 && { affinity });
  });
}
