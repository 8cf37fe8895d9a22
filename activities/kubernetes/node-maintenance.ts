import { ApiException, type V1Pod, type V1Taint } from '@kubernetes/client-node';
import { defined } from '../../api/defined.ts';
import type { DrainPod, EvictionAnswer } from '../../domain/drain/drain-pod.ts';
import { breakfixTaint } from '../../domain/node/breakfix-taint.ts';
import { decideCordon, decideUncordon } from '../../domain/node/cordon.ts';
import type { NodeMaintenance } from '../seams/node-maintenance.ts';
import type { ApiAccess } from '../seams/workload-cluster.ts';
import type { ApiClients, createApiClients } from './api-client.ts';
import { readEvictionRefusal } from './eviction-answer.ts';
import { listAll } from './list-all.ts';

const outOfService = { key: 'node.kubernetes.io/out-of-service', value: 'nodeshutdown', effect: 'NoExecute' };

/** Cordons, drains and deletes Nodes through a cluster's API. */
export function createNodeMaintenance(clientsOf: ReturnType<typeof createApiClients>): NodeMaintenance {
  const patchNode: NodePatch = async (access, node, change, signal) => {
    const { objects } = await clientsOf(access);
    const patch = { apiVersion: 'v1', kind: 'Node', metadata: { name: node, ...change.metadata }, spec: change.spec };
    await objects(signal).send(patch, 'merge');
  };

  const changeCordon = ({ access, node, signal }: NodeRequest, decide: typeof decideCordon): Promise<boolean> =>
    found(async () => {
      const { core } = await clientsOf(access);
      const { metadata, spec } = await core(signal).readNode({ name: node });
      const change = decide({ unschedulable: spec?.unschedulable === true, annotations: metadata?.annotations ?? {} });
      if (change === undefined) return;
      const { annotations, unschedulable } = change;
      await patchNode(access, node, { metadata: { annotations }, spec: { unschedulable } }, signal);
    });

  const addTaint = ({ access, node, signal }: NodeRequest, taint: V1Taint): Promise<boolean> =>
    found(async () => {
      const { core } = await clientsOf(access);
      const { spec } = await core(signal).readNode({ name: node });
      const taints = spec?.taints ?? [];
      if (taints.some(({ key }) => key === taint.key)) return;
      await patchNode(access, node, { spec: { taints: [...taints, taint] } }, signal);
    });

  const removeTaint = ({ access, node, signal }: NodeRequest, { key }: V1Taint): Promise<boolean> =>
    found(async () => {
      const { core } = await clientsOf(access);
      const { spec } = await core(signal).readNode({ name: node });
      const taints = spec?.taints ?? [];
      const left = taints.filter((taint) => taint.key !== key);
      if (left.length < taints.length) await patchNode(access, node, { spec: { taints: left } }, signal);
    });

  return {
    async cordon(access, node, signal) {
      return changeCordon({ access, node, signal }, decideCordon);
    },

    async uncordon(access, node, signal) {
      await removeTaint({ access, node, signal }, breakfixTaint);
      return changeCordon({ access, node, signal }, decideUncordon);
    },

    async listPods(access, node, signal) {
      const { core } = await clientsOf(access);
      const pods = await listAll((page) => core(signal).listPodForAllNamespaces({ ...page, fieldSelector: `spec.nodeName=${node}` }));
      return pods.map(readPod);
    },

    async evict(access, pod, signal, graceSeconds) {
      const { core } = await clientsOf(access);
      const { name, namespace, uid } = pod;
      const body = {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name, namespace },
        deleteOptions: { preconditions: { uid }, ...defined({ gracePeriodSeconds: graceSeconds }) },
      };
      try {
        await core(signal).createNamespacedPodEviction({ name, namespace, body });
        return { kind: 'accepted' };
      } catch (error) {
        signal.throwIfAborted();
        return answerOf(error);
      }
    },

    async deletePod(access, pod, graceSeconds, signal) {
      const { core } = await clientsOf(access);
      const { name, namespace, uid } = pod;
      const body = { gracePeriodSeconds: graceSeconds, preconditions: { uid } };
      await found(() => core(signal).deleteNamespacedPod({ name, namespace, body }));
    },

    async taintOutOfService(access, node, signal) {
      await addTaint({ access, node, signal }, outOfService);
    },

    async taintBreakfix(access, node, signal) {
      await addTaint({ access, node, signal }, breakfixTaint);
    },

    async listAttachedVolumes(access, node, signal) {
      const { core, storage } = await clientsOf(access);
      const attachments = await listAll((page) => storage(signal).listVolumeAttachment(page));
      const names = attachments.flatMap(({ spec }) => (spec.nodeName === node ? (spec.source.persistentVolumeName ?? []) : []));
      return Promise.all(
        names.map(async (name) => {
          let claim: string | undefined;
          await found(async () => {
            const { spec } = await core(signal).readPersistentVolume({ name });
            claim = spec?.claimRef === undefined ? undefined : `${spec.claimRef.namespace}/${spec.claimRef.name}`;
          });
          return claim === undefined ? { name } : { name, claim };
        }),
      );
    },

    async deleteNode(access, node, signal) {
      const clients = await clientsOf(access);
      await found(() => clients.core(signal).deleteNode({ name: node }));
      await Promise.all(leaderLeases.map((lease) => found(() => releaseLease(clients, { lease, node, signal }))));
    },
  };
}

const leaderLeases = ['kube-controller-manager', 'kube-scheduler'] as const;

/**
 * Releases a leader's Lease if a process on the deleted Node holds it. Otherwise the cluster would have no controllers
 * or no scheduler for 15 s, until the Lease expires.
 */
async function releaseLease(
  { coordination, objects }: ApiClients,
  { lease, node, signal }: { readonly lease: string; readonly node: string; readonly signal: AbortSignal },
): Promise<void> {
  const named = { name: lease, namespace: 'kube-system' };
  const { metadata, spec } = await coordination(signal).readNamespacedLease(named);
  if (spec?.holderIdentity?.startsWith(`${node}_`) !== true) return;
  // With resourceVersion the API server refuses the patch if another process has taken the Lease meanwhile.
  const unchanged = { ...named, ...defined({ resourceVersion: metadata?.resourceVersion }) };
  const patch = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: unchanged, spec: { holderIdentity: '' } };
  await objects(signal).send(patch, 'merge');
}

type NodeRequest = { readonly access: ApiAccess; readonly node: string; readonly signal: AbortSignal };

type NodePatch = (
  access: ApiAccess,
  node: string,
  change: { readonly metadata?: object; readonly spec: object },
  signal: AbortSignal,
) => Promise<void>;

/** Sends a request about a Kubernetes object. Returns false if it does not exist (404), or if one with another UID has its name (409). */
async function found(request: () => Promise<unknown>): Promise<boolean> {
  try {
    await request();
    return true;
  } catch (error) {
    if (error instanceof ApiException && (error.code === 404 || error.code === 409)) return false;
    throw error;
  }
}

function answerOf(error: unknown): EvictionAnswer {
  if (!(error instanceof ApiException)) throw error;
  if (error.code === 404 || error.code === 409) return { kind: 'accepted' };
  return readEvictionRefusal(error.code, error.body);
}

function readPod({ metadata, spec, status }: V1Pod): DrainPod {
  const controller = metadata?.ownerReferences?.find((owner) => owner.controller === true);
  const deleting = metadata?.deletionTimestamp;
  const claims =
    spec?.volumes?.flatMap(({ persistentVolumeClaim }) =>
      persistentVolumeClaim === undefined ? [] : `${metadata?.namespace}/${persistentVolumeClaim.claimName}`,
    ) ?? [];
  return {
    namespace: metadata?.namespace ?? '',
    name: metadata?.name ?? '',
    uid: metadata?.uid ?? '',
    ...(controller === undefined ? {} : { controller: { kind: controller.kind, name: controller.name } }),
    mirror: metadata?.annotations?.['kubernetes.io/config.mirror'] !== undefined,
    emptyDir: spec?.volumes?.some((volume) => volume.emptyDir !== undefined) ?? false,
    ...(claims.length === 0 ? {} : { claims }),
    phase: phases.find((phase) => phase === status?.phase) ?? 'Unknown',
    ...(deleting === undefined ? {} : { deletingSince: new Date(deleting).getTime() }),
  };
}

const phases = ['Pending', 'Running', 'Succeeded', 'Failed'] as const;
