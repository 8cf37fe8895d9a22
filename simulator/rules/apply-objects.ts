import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import type { RequestOf, StoredObject, WorkloadObject } from '../protocol.ts';
import { answer, refuse, type Outcome } from './outcome.ts';
import { key, withWorkloads } from './pods.ts';
import type { Controller, SimulatedCluster, SimulatedPod } from './state.ts';

/** Adds or replaces a Kubernetes object in a simulated cluster. Applying the same object again changes nothing. */
export function applyObject(cluster: SimulatedCluster, object: WorkloadObject): SimulatedCluster {
  const { workloads } = cluster;
  const kind = object.kind === 'Other' ? object.of : object.kind;
  const id = `${kind}/${object.namespace}/${object.name}`;
  const remembered = workloads.applied.includes(id) ? cluster : withWorkloads(cluster, { applied: [...workloads.applied, id] });
  switch (object.kind) {
    case 'Other':
      return remembered;
    case 'Pod':
      return workloads.applied.includes(id) ? cluster : withWorkloads(remembered, { pods: [...workloads.pods, barePod(object)] });
    case 'PodDisruptionBudget': {
      const { kind: _kind, ...budget } = object;
      const others = workloads.budgets.filter(({ namespace, name }) => namespace !== object.namespace || name !== object.name);
      return withWorkloads(remembered, { budgets: [...others, budget] });
    }
    case 'Deployment':
    case 'StatefulSet':
    case 'DaemonSet': {
      const { node: _node, ...rest } = object;
      const controller: Controller = { ...rest, kind: object.kind };
      return withWorkloads(remembered, { controllers: [...workloads.controllers.filter((other) => key(other) !== id), controller] });
    }
  }
}

function barePod(object: Extract<WorkloadObject, { readonly replicas: number }>): SimulatedPod {
  const { namespace, name, labels, emptyDir, graceSeconds, node } = object;
  return { namespace, name, labels, owner: 'none', emptyDir, graceSeconds, ...defined({ node }) };
}

/** Stores an object for listObjects, in place of an earlier version of it. */
export function storeObject(cluster: SimulatedCluster, object: StoredObject): SimulatedCluster {
  const others = (cluster.workloads.stored ?? []).filter((other) => idOf(other) !== idOf(object));
  return withWorkloads(cluster, { stored: [...others, object] });
}

/** Deletes an object with the Pods that it controls. The volume of a claim is released. */
export function deleteObject(cluster: SimulatedCluster, object: StoredObject): SimulatedCluster {
  const { namespace = '', name } = object.metadata;
  if (object.kind === 'PersistentVolumeClaim') return deleteClaim(cluster, { namespace, name });
  const { stored = [], controllers, pods, budgets } = cluster.workloads;
  const id = `${object.kind}/${namespace}/${name}`;
  return withWorkloads(cluster, {
    stored: stored.filter((other) => idOf(other) !== idOf(object)),
    controllers: controllers.filter((controller) => key(controller) !== id),
    pods: pods.filter(({ controller }) => controller !== id),
    budgets: budgets.filter((budget) => `PodDisruptionBudget/${budget.namespace}/${budget.name}` !== id),
  });
}

function idOf({ apiVersion, kind, metadata }: StoredObject): string {
  return [apiVersion, kind, metadata.namespace, metadata.name].join(' ');
}

/** Returns the stored objects of a kind. A custom kind is unknown until an object of it, or a CRD of its API group, is applied. */
export function listObjects(cluster: SimulatedCluster, { apiVersion, kind }: RequestOf<'listObjects'>): Outcome<readonly StoredObject[]> {
  const { stored = [], applied } = cluster.workloads;
  const found = stored.filter((object) => object.apiVersion === apiVersion && object.kind === kind).map(withStatus);
  const [group = ''] = apiVersion.split('/');
  const isBuiltIn = !group.includes('.') || group.endsWith('.k8s.io');
  const isDefined = applied.some((id) => id.startsWith('CustomResourceDefinition/') && id.endsWith(`.${group}`));
  if (found.length > 0 || isBuiltIn || isDefined) return answer(cluster, found);
  return refuse(cluster, 'UnknownKindError', `the API server does not know ${kind} of ${apiVersion}`);
}

const withoutStatus = z.object({
  apiVersion: z.literal('apps/v1'),
  spec: z.object({ replicas: z.number().default(1) }),
  status: z.strictObject({ replicas: z.literal(0).optional(), availableReplicas: z.literal(0).optional() }).nullish(),
});

/** Reports a workload as available, because the simulator pulls no images and admits all Pods. A test can apply its own status instead. */
function withStatus(object: StoredObject): StoredObject {
  const replicas = withoutStatus.safeParse(object).data?.spec.replicas;
  if (replicas === undefined) return object;
  const status = { replicas, updatedReplicas: replicas, readyReplicas: replicas, availableReplicas: replicas };
  return { ...object, status: { observedGeneration: object.metadata['generation'] ?? 1, ...(object.kind !== 'DaemonSet' && status) } };
}

const boundVolume = z.object({ claimRef: z.object({ namespace: z.string(), name: z.string() }) });

/** Deletes a PersistentVolumeClaim. Its volume stays, in the phase Released. */
export function deleteClaim(cluster: SimulatedCluster, { namespace, name }: Omit<RequestOf<'deleteClaim'>, 'cluster'>): SimulatedCluster {
  const id = idOf({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { namespace, name } });
  const stored = (cluster.workloads.stored ?? [])
    .filter((object) => idOf(object) !== id)
    .map((object) => {
      const claim = object.kind === 'PersistentVolume' ? boundVolume.safeParse(object.spec).data?.claimRef : undefined;
      return claim?.namespace === namespace && claim.name === name ? { ...object, status: { phase: 'Released' } } : object;
    });
  return withWorkloads(cluster, { stored });
}
