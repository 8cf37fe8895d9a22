import { z } from 'zod';

/**
 * Schemas of Pods and of objects that create Pods. They contain only the fields that affect scheduling; other fields
 * are accepted and ignored, because Kubernetes validates them.
 */

const labels = z.record(z.string(), z.string());
const quantities = z.record(z.string(), z.union([z.string(), z.number()]));
const resources = z.looseObject({ requests: quantities.exactOptional(), limits: quantities.exactOptional() });
const requirement = z.looseObject({
  key: z.string(),
  operator: z.enum(['In', 'NotIn', 'Exists', 'DoesNotExist', 'Gt', 'Lt']),
  values: z.array(z.string()).exactOptional(),
});
const selector = z.looseObject({
  matchLabels: labels.exactOptional(),
  matchExpressions: z
    .array(
      z.looseObject({
        key: z.string(),
        operator: z.enum(['In', 'NotIn', 'Exists', 'DoesNotExist']),
        values: z.array(z.string()).exactOptional(),
      }),
    )
    .exactOptional(),
});
const port = z.looseObject({
  hostPort: z.number().exactOptional(),
  containerPort: z.number().exactOptional(),
  hostIP: z.string().exactOptional(),
  protocol: z.string().exactOptional(),
});
const container = z.looseObject({
  resources: resources.exactOptional(),
  restartPolicy: z.string().exactOptional(),
  ports: z.array(port).exactOptional(),
});
const affinityTerms = z.looseObject({
  requiredDuringSchedulingIgnoredDuringExecution: z
    .array(
      z.looseObject({
        topologyKey: z.string(),
        labelSelector: selector.exactOptional(),
        namespaces: z.array(z.string()).exactOptional(),
        namespaceSelector: selector.exactOptional(),
        matchLabelKeys: z.array(z.string()).exactOptional(),
        mismatchLabelKeys: z.array(z.string()).exactOptional(),
      }),
    )
    .exactOptional(),
});
const nodeTerms = z.array(
  z.looseObject({ matchExpressions: z.array(requirement).exactOptional(), matchFields: z.array(requirement).exactOptional() }),
);

const podSpec = z.looseObject({
  containers: z.array(container).min(1),
  initContainers: z.array(container).exactOptional(),
  resources: resources.exactOptional(),
  overhead: quantities.exactOptional(),
  nodeSelector: labels.exactOptional(),
  hostNetwork: z.boolean().exactOptional(),
  priority: z.number().exactOptional(),
  tolerations: z
    .array(
      z.looseObject({
        key: z.string().exactOptional(),
        operator: z.enum(['Exists', 'Equal']).exactOptional(),
        value: z.string().exactOptional(),
        effect: z.string().exactOptional(),
      }),
    )
    .exactOptional(),
  resourceClaims: z.array(z.looseObject({})).exactOptional(),
  volumes: z
    .array(
      z.looseObject({
        name: z.string(),
        hostPath: z.looseObject({}).exactOptional(),
        emptyDir: z.looseObject({ medium: z.string().exactOptional() }).exactOptional(),
        persistentVolumeClaim: z.looseObject({ claimName: z.string() }).exactOptional(),
        ephemeral: z.looseObject({}).exactOptional(),
      }),
    )
    .exactOptional(),
  affinity: z
    .looseObject({
      nodeAffinity: z
        .looseObject({ requiredDuringSchedulingIgnoredDuringExecution: z.looseObject({ nodeSelectorTerms: nodeTerms }).exactOptional() })
        .exactOptional(),
      podAffinity: affinityTerms.exactOptional(),
      podAntiAffinity: affinityTerms.exactOptional(),
    })
    .exactOptional(),
  topologySpreadConstraints: z
    .array(
      z.looseObject({
        topologyKey: z.string(),
        maxSkew: z.number(),
        whenUnsatisfiable: z.string(),
        minDomains: z.number().exactOptional(),
        labelSelector: selector.exactOptional(),
        matchLabelKeys: z.array(z.string()).exactOptional(),
        nodeAffinityPolicy: z.string().exactOptional(),
        nodeTaintsPolicy: z.string().exactOptional(),
      }),
    )
    .exactOptional(),
});

const template = z.looseObject({
  metadata: z.looseObject({ labels: labels.exactOptional(), annotations: labels.exactOptional() }).exactOptional(),
  spec: podSpec,
});
const name = z.looseObject({
  name: z.string(),
  namespace: z.string().exactOptional(),
  labels: labels.exactOptional(),
  annotations: labels.exactOptional(),
});
const replicas = z.int().min(0).max(100_000);
const job = z.looseObject({ parallelism: replicas.exactOptional(), completions: replicas.exactOptional(), template });

const scaled = ['Deployment', 'ReplicaSet', 'StatefulSet', 'ReplicationController'] as const;

export const workloadSchema = z.discriminatedUnion('kind', [
  z.looseObject({ kind: z.literal('Pod'), metadata: name, spec: podSpec }),
  z.looseObject({
    kind: z.enum(scaled),
    metadata: name,
    spec: z.looseObject({ replicas: replicas.exactOptional(), template }),
  }),
  z.looseObject({ kind: z.literal('Job'), metadata: name, spec: job }),
  z.looseObject({ kind: z.literal('CronJob'), metadata: name, spec: z.looseObject({ jobTemplate: z.looseObject({ spec: job }) }) }),
]);

const hookSchema = z.looseObject({ metadata: z.looseObject({ annotations: z.looseObject({ 'helm.sh/hook': z.string() }) }) });

export type WorkloadManifest = z.output<typeof workloadSchema>;
const kinds: readonly string[] = ['Pod', ...scaled, 'Job', 'CronJob'];

/** Returns why an object creates no Pods that could need a new Node; undefined if it creates some. */
export function whyNoPods(object: Readonly<Record<string, unknown>>): string | undefined {
  const { kind } = object;
  if (kind === 'DaemonSet') return 'its Pods run on existing Nodes and never cause a scale-up';
  // An object without a kind is not skipped, so that validation reports the missing kind.
  if (typeof kind !== 'string' || kind === '') return undefined;
  if (!kinds.includes(kind)) return 'it makes no Pods';
  const hook = hookSchema.safeParse(object).data?.metadata.annotations['helm.sh/hook'];
  return hook?.split(',').every((event) => ['test', 'test-success', 'test-failure'].includes(event.trim())) === true
    ? 'only "helm test" makes it'
    : undefined;
}
