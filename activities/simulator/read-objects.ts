import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import { storedObject, type StoredObject, type WorkloadObject } from '../../simulator/protocol.ts';

const metadata = z.object({ name: z.string(), namespace: z.string().default('default') });
const anyObject = z.object({ kind: z.string(), metadata: z.object({ name: z.string(), namespace: z.string().default('') }) });
const podSpec = z.object({
  terminationGracePeriodSeconds: z.number().default(30),
  nodeName: z.string().optional(),
  nodeSelector: z.record(z.string(), z.string()).default({}),
  volumes: z.array(z.looseObject({ emptyDir: z.unknown().optional() })).default([]),
});
const labels = z.record(z.string(), z.string()).default({});
const controller = z.object({
  kind: z.enum(['Deployment', 'StatefulSet', 'DaemonSet']),
  metadata,
  spec: z.object({ replicas: z.number().default(1), template: z.object({ metadata: z.object({ labels }).prefault({}), spec: podSpec }) }),
});
const pod = z.object({ kind: z.literal('Pod'), metadata: metadata.extend({ labels }), spec: podSpec });
const budget = z.object({
  kind: z.literal('PodDisruptionBudget'),
  metadata,
  spec: z.object({
    selector: z.object({ matchLabels: labels }),
    minAvailable: z.number().optional(),
    maxUnavailable: z.number().optional(),
  }),
});

/** Extracts what the simulator needs from a Kubernetes object. Returns undefined if the value is no object. */
export function readWorkloadObject(value: unknown): WorkloadObject | undefined {
  const controlled = controller.safeParse(value).data;
  if (controlled !== undefined) {
    const { kind, spec } = controlled;
    return {
      kind,
      ...controlled.metadata,
      replicas: spec.replicas,
      labels: spec.template.metadata.labels,
      ...podFacts(spec.template.spec),
      ...('node-role.kubernetes.io/control-plane' in spec.template.spec.nodeSelector && { onControlPlane: true }),
    };
  }
  const single = pod.safeParse(value).data;
  if (single !== undefined) {
    const { nodeName } = single.spec;
    const { labels: own, ...names } = single.metadata;
    return { kind: 'Pod', ...names, replicas: 1, labels: own, ...podFacts(single.spec), ...defined({ node: nodeName }) };
  }
  const guard = budget.safeParse(value).data;
  if (guard !== undefined) {
    const { selector, minAvailable, maxUnavailable } = guard.spec;
    return {
      kind: 'PodDisruptionBudget',
      ...guard.metadata,
      selector: selector.matchLabels,
      ...defined({ minAvailable, maxUnavailable }),
    };
  }
  const other = anyObject.safeParse(value).data;
  return other === undefined ? undefined : { kind: 'Other', of: other.kind, ...other.metadata };
}

function podFacts(spec: z.output<typeof podSpec>) {
  return { emptyDir: spec.volumes.some((volume) => volume.emptyDir !== undefined), graceSeconds: spec.terminationGracePeriodSeconds };
}

const definitionSpec = z
  .looseObject({ versions: z.array(z.object({ name: z.string(), served: z.boolean().default(false) })) })
  .catch({ versions: [] });

/** Returns what the simulator stores of an applied object. A CustomResourceDefinition loses its large schemas, and is served at once. */
export function readStoredObject(value: unknown): readonly StoredObject[] {
  const object = storedObject.safeParse(value).data;
  if (object?.kind !== 'CustomResourceDefinition') return object === undefined ? [] : [object];
  return [{ ...object, spec: definitionSpec.parse(object.spec), status: { conditions: [{ type: 'Established', status: 'True' }] } }];
}
