import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { KeyRotation } from '../../domain/state/key-rotation.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { reportProgress } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { ClusterKeys } from '../../domain/backup/backup-manifest.ts';
import { decideRestarts, describeDependents, mayHaveOldKeys, type RotatedPod } from '../../domain/drain/decide-restarts.ts';
import { firstCertificate } from '../pki/certificate-authority.ts';

type Deps = Pick<Services, 'workload' | 'maintenance' | 'secrets' | 'kubeconfigs' | 'now'>;
type Request = ClusterScope & { readonly desired: DesiredCluster; readonly rotation: KeyRotation };

const pollMs = 2_000;
/** Time without a further restart after which the remaining Pods are left to a person. */
const patienceMs = 3 * 60_000;

/** Restarts Slipway's own Pods, and with `restartPods` all that can be. Returns what still needs the old keys, one line for each kind. */
export async function reviewKeys(deps: Deps, request: Request, signal: AbortSignal): Promise<readonly string[]> {
  const { cluster, desired, rotation } = request;
  const { to, renewedAt = 0 } = rotation;
  if (to.ca === undefined && to.serviceAccount === undefined) return [];
  const access = apiAccess(request);
  const read = async <Item>(schema: z.ZodType<Item>, apiVersion: string, kind: string): Promise<readonly Item[]> => {
    const found: Item[] = [];
    const onPage = (objects: readonly unknown[]) => found.push(...objects.flatMap((object) => schema.safeParse(object).data ?? []));
    await deps.workload.readObjects(access, { apiVersion, kind }, { signal, onPage });
    return found;
  };
  const readPods = async () => (await read(podSchema, 'v1', 'Pod')).map(toRotatedPod);
  const first = await readPods();
  const old = new Set(first.filter((pod) => mayHaveOldKeys(pod, renewedAt)).map(({ uid }) => uid));
  let pods = first;
  for (let movedAt = performance.now(); performance.now() - movedAt < patienceMs; pods = await readPods()) {
    const { action, evicted, reasons } = decideRestarts({ first, pods, old, all: desired.rotateKeys?.restartPods === true });
    if (action === 'done') break;
    reportProgress({ phase: 'Pods', waitingFor: reasons.join('; ') });
    for (const pod of evicted) if ((await deps.maintenance.evict(access, pod, signal)).kind === 'accepted') movedAt = performance.now();
    await sleep(pollMs, undefined, { signal });
  }
  const ring = await deps.secrets.loadKeyRing(cluster.uid);
  const bundles =
    to.ca === undefined
      ? []
      : await Promise.all(withBundles.map(async ([version, kind]) => ({ kind, all: await read(bundleSchema, version, kind) })));
  const issued = to.ca === undefined ? [] : await deps.kubeconfigs.list(cluster.uid);
  const tokens = to.serviceAccount === undefined ? [] : await read(tokenSchema, 'v1', 'Secret');
  return describeDependents({
    'kubeconfigs; get them anew': issued
      .filter(
        ({ issued: { issuedAt, expiresAt }, revoked }) => revoked === undefined && issuedAt < ring.changedAt && expiresAt > deps.now(),
      )
      .map(({ issued: { id, user } }) => `${id} of ${user}`),
    'tokens in Secrets; create them anew': tokens
      .filter(({ metadata }) => Date.parse(metadata.creationTimestamp) < renewedAt)
      .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`),
    'Pods that may have read the old keys only at their start; restart them, or set restartPods': pods
      .filter(({ uid }) => old.has(uid))
      .map(({ namespace, name }) => `${namespace}/${name}`),
    'caBundles with only the old authority': bundles.flatMap(({ kind, all }) =>
      all
        .filter(({ pems }) => pems.some((pem) => has(pem, ring.settled) && !has(pem, ring.next?.keys)))
        .map(({ name }) => `${kind}/${name}`),
    ),
  });
}

const has = (pem: string, keys: ClusterKeys | undefined): boolean => pem.includes(firstCertificate(keys?.ca.certificatePem ?? '-'));

const withBundles = [
  ['admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration'],
  ['admissionregistration.k8s.io/v1', 'MutatingWebhookConfiguration'],
  ['apiregistration.k8s.io/v1', 'APIService'],
  ['apiextensions.k8s.io/v1', 'CustomResourceDefinition'],
] as const;

/** These kinds keep their bundles at different depths. */
const bundleSchema = z.looseObject({ metadata: z.object({ name: z.string() }) }).transform((object) => ({
  name: object.metadata.name,
  pems: [...JSON.stringify(object).matchAll(/"caBundle":"([^"]+)"/g)].map(([, bundle = '']) =>
    Buffer.from(bundle, 'base64').toString('utf8'),
  ),
}));

const named = { name: z.string(), namespace: z.string() };
const tokenSchema = z.object({
  type: z.literal('kubernetes.io/service-account-token'),
  metadata: z.object({ ...named, creationTimestamp: z.string() }),
});

const podSchema = z.object({
  metadata: z.object({
    ...named,
    uid: z.string(),
    labels: z.record(z.string(), z.string()).default({}),
    deletionTimestamp: z.string().optional(),
    ownerReferences: z.array(z.object({ kind: z.string(), name: z.string(), controller: z.boolean().optional() })).default([]),
  }),
  spec: z.object({
    volumes: z
      .array(z.object({ projected: z.object({ sources: z.array(z.object({ serviceAccountToken: z.unknown().optional() })) }).optional() }))
      .default([]),
  }),
  status: z.object({
    phase: z.enum(['Pending', 'Running']),
    conditions: z.array(z.object({ type: z.string(), status: z.string() })).default([]),
    containerStatuses: z.array(z.object({ state: z.object({ running: z.object({ startedAt: z.string() }).optional() }) })).default([]),
  }),
});

function toRotatedPod({ metadata, spec, status }: z.output<typeof podSchema>): RotatedPod {
  const { name, namespace, uid, labels, deletionTimestamp, ownerReferences } = metadata;
  const isReady = status.conditions.some(({ type, status: value }) => type === 'Ready' && value === 'True');
  return {
    name,
    namespace,
    uid,
    labels,
    phase: status.phase,
    mirror: false,
    emptyDir: false,
    ...defined({
      controller: ownerReferences.find(({ controller }) => controller),
      deletingSince: deletionTimestamp === undefined ? undefined : Date.parse(deletionTimestamp),
    }),
    ...(isReady && { ready: true }),
    hasToken: spec.volumes.some(({ projected }) => projected?.sources.some(({ serviceAccountToken }) => serviceAccountToken !== undefined)),
    startedAt: Math.min(...status.containerStatuses.flatMap(({ state: { running } }) => (running ? Date.parse(running.startedAt) : []))),
  };
}
