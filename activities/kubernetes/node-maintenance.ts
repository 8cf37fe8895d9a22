import { ApiException, type V1Pod, type V1Taint, type V1Node, type V1Lease } from '@kubernetes/client-node';
import { defined } from '../../api/defined.ts';
import { isPodReady } from '../../domain/addons/workload-objects.ts';
import type { DrainPod, EvictionAnswer } from '../../domain/drain/drain-pod.ts';
import { breakfixTaint } from '../../domain/node/breakfix-taint.ts';
import { decideCordon, decideUncordon } from '../../domain/node/cordon.ts';
import type { NodeMaintenance } from '../seams/node-maintenance.ts';
import type { ApiAccess } from '../seams/workload-cluster.ts';
import type { ApiClients, createApiClients } from './api-client.ts';
import { goneOrChanged, ifThere, statusOf } from './errors.ts';
import { readEvictionRefusal } from './eviction-answer.ts';
import { listAll } from './list-all.ts';
import { listBudgets } from './budgets.ts';
import { nameOf } from './object-api.ts';
import {
  FENCED_ANNOTATION,
  hasFenceMark,
  type NodeLease,
  outOfServiceTaint,
  WITNESSES_ANNOTATION,
} from '../../domain/fencing/node-lease.ts';

/** Number of times that a patch is sent while other writers keep changing the Node. */
const patchAttempts = 5;

/** Cordons, drains and deletes Nodes through a cluster's API. */
export function createNodeMaintenance(clientsOf: ReturnType<typeof createApiClients>): NodeMaintenance {
  /** Patches the Node with what `change` returns for it. Returns false if there is no such Node. */
  const changeNode = async (access: ApiAccess, name: string, signal: AbortSignal, change: NodeChange): Promise<boolean> => {
    const { core, objects } = await clientsOf(access);
    for (let attempt = 1; ; attempt += 1) {
      try {
        const node = await core(signal).readNode({ name });
        const patch = change(node);
        if (patch === undefined) return true;
        // A patch replaces the whole list of taints. With resourceVersion the API server answers 409 if the Node has changed meanwhile.
        const metadata = { name, ...patch.metadata, ...defined({ resourceVersion: node.metadata?.resourceVersion }) };
        await objects(signal).send({ apiVersion: 'v1', kind: 'Node', metadata, spec: patch.spec }, 'merge');
        return true;
      } catch (error) {
        if (statusOf(error) === 404) return false;
        if (statusOf(error) !== 409 || attempt === patchAttempts) throw error;
      }
    }
  };

  const deletePod: NodeMaintenance['deletePod'] = async (access, pod, graceSeconds, signal) => {
    const { core } = await clientsOf(access);
    const { name, namespace, uid } = pod;
    const body = { gracePeriodSeconds: graceSeconds, preconditions: { uid } };
    await ifThere(core(signal).deleteNamespacedPod({ name, namespace, body }), goneOrChanged);
  };

  return {
    cordon: (access, node, signal) => changeNode(access, node, signal, changeCordon(decideCordon)),

    async uncordon(access, node, signal) {
      await changeNode(access, node, signal, removeTaint(breakfixTaint));
      return changeNode(access, node, signal, changeCordon(decideUncordon));
    },

    async listPods(access, node, signal) {
      const { core } = await clientsOf(access);
      const pods = await listAll((page) => core(signal).listPodForAllNamespaces({ ...page, fieldSelector: `spec.nodeName=${node}` }));
      return pods.map(readPod);
    },

    async listPodsOfNamespace(access, namespace, signal) {
      const { core } = await clientsOf(access);
      return listAll(async (page) => {
        const { items, metadata } = await core(signal).listNamespacedPod({ ...page, namespace });
        return { items: items.map(readPod), metadata };
      });
    },

    async listBudgets(access, signal) {
      return listBudgets((await clientsOf(access)).objects(signal));
    },

    async listNamespaces(access, signal) {
      const { core } = await clientsOf(access);
      const namespaces = await listAll((page) => core(signal).listNamespace(page));
      return new Map(namespaces.map(({ metadata }) => [metadata?.name ?? '', metadata?.labels ?? {}]));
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

    deletePod,

    async taintOutOfService(access, node, signal) {
      let timeAdded = new Date();
      await changeNode(access, node, signal, (found) => {
        timeAdded = found.spec?.taints?.find(({ key }) => key === outOfServiceTaint.key)?.timeAdded ?? timeAdded;
        const patch = addTaint({ ...outOfServiceTaint, timeAdded })(found);
        return patch && { ...patch, metadata: { annotations: { [FENCED_ANNOTATION]: timeAdded.toISOString() } } };
      });
      return timeAdded.getTime();
    },

    async returnToService(access, node, signal) {
      let wasFenced = false;
      await changeNode(access, node, signal, (found) => {
        wasFenced = hasFenceMark({ annotations: found.metadata?.annotations ?? {} });
        const metadata = { annotations: { [FENCED_ANNOTATION]: null } };
        return wasFenced ? { spec: {}, ...removeTaint(outOfServiceTaint)(found), metadata } : undefined;
      });
      return wasFenced;
    },

    async listLeases(access, node, signal) {
      const { coordination } = await clientsOf(access);
      const named = { namespace: 'kube-node-lease', ...(node !== undefined && { fieldSelector: `metadata.name=${node}` }) };
      return listAll(async (page) => {
        const { items, metadata } = await coordination(signal).listNamespacedLease({ ...page, ...named });
        return { items: items.map((lease) => readLease(lease, metadata?.resourceVersion ?? '')), metadata };
      });
    },

    async markNotReady(access, node, signal) {
      const clients = await clientsOf(access);
      const found = await ifThere(clients.core(signal).readNode({ name: node }));
      const index = found?.status?.conditions?.findIndex(({ type }) => type === 'Ready') ?? -1;
      if (index === -1) return;
      const path = `/status/conditions/${index}`;
      const value = {
        type: 'Ready',
        status: 'Unknown',
        reason: 'NodeStatusUnknown',
        message: 'Slipway has stopped the kubelet.',
        lastTransitionTime: new Date(),
      };
      await clients.core(signal).patchNodeStatus({
        name: node,
        body: [
          { op: 'test', path: `${path}/type`, value: 'Ready' },
          { op: 'replace', path, value },
        ],
      });
      await releaseLeases(clients, node, signal);
    },

    async taintBreakfix(access, node, signal) {
      await changeNode(access, node, signal, addTaint(breakfixTaint));
    },

    async listAttachedVolumes(access, node, signal) {
      const { core, storage } = await clientsOf(access);
      const attachments = await listAll((page) => storage(signal).listVolumeAttachment(page));
      const names = attachments.flatMap(({ spec }) => (spec.nodeName === node ? (spec.source.persistentVolumeName ?? []) : []));
      return Promise.all(
        names.map(async (name) => {
          const claim = (await ifThere(core(signal).readPersistentVolume({ name })))?.spec?.claimRef;
          return claim === undefined ? { name } : { name, claim: `${claim.namespace}/${claim.name}` };
        }),
      );
    },

    async deleteClaim(access, { namespace, name, uid, successor }, signal) {
      const core = (await clientsOf(access)).core(signal);
      // Lists the Pods first. If the old claim exists afterwards, none of them uses a new claim of the same name.
      const pods = await listAll((page) => core.listNamespacedPod({ ...page, namespace }));
      if ((await ifThere(core.readNamespacedPersistentVolumeClaim({ namespace, name })))?.metadata?.uid !== uid) return true;
      await ifThere(core.deleteNamespacedPersistentVolumeClaim({ namespace, name, body: { preconditions: { uid } } }), goneOrChanged);
      const isInTheWay = (pod: V1Pod): boolean =>
        readPod(pod).claims?.includes(`${namespace}/${name}`) === true && (pod.spec?.nodeName !== undefined || successor === undefined);
      for (const pod of pods.filter(isInTheWay)) await deletePod(access, readPod(pod), 0, signal);
      return false;
    },

    async deleteNode(access, node, signal) {
      const clients = await clientsOf(access);
      await ifThere(clients.core(signal).deleteNode({ name: node }), goneOrChanged);
      await releaseLeases(clients, node, signal);
    },
  };
}

const leaderLeases = ['kube-controller-manager', 'kube-scheduler'] as const;

async function releaseLeases(clients: ApiClients, node: string, signal: AbortSignal): Promise<void> {
  await Promise.all(leaderLeases.map((lease) => ifThere(releaseLease(clients, { lease, node, signal }), goneOrChanged)));
}

/**
 * Releases a leader-election Lease that a process on a stopped Node holds. Otherwise the cluster would have no controller manager or
 * scheduler for 15 s, until the Lease expires.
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

/** Returns a merge patch for the Node, or undefined if it needs none. */
type NodeChange = (node: V1Node) => { readonly metadata?: object; readonly spec: object } | undefined;

function changeCordon(decide: typeof decideCordon): NodeChange {
  return ({ metadata, spec }) => {
    const change = decide({ unschedulable: spec?.unschedulable === true, annotations: metadata?.annotations ?? {} });
    return change && { metadata: { annotations: change.annotations }, spec: { unschedulable: change.unschedulable } };
  };
}

function addTaint(taint: V1Taint): NodeChange {
  return ({ spec: { taints = [] } = {} }) =>
    taints.some(({ key }) => key === taint.key) ? undefined : { spec: { taints: [...taints, taint] } };
}

function removeTaint(taint: V1Taint): NodeChange {
  return ({ spec: { taints = [] } = {} }) => {
    const left = taints.filter(({ key }) => key !== taint.key);
    return left.length < taints.length ? { spec: { taints: left } } : undefined;
  };
}

/** The kubelet's credential can write any text to its Lease, so the list of witnesses is bounded here. */
function readLease({ metadata, spec }: V1Lease, readAt: string): NodeLease {
  const witnesses = metadata?.annotations?.[WITNESSES_ANNOTATION]?.match(/[a-z0-9.-]{1,253}/g)?.slice(0, 4);
  return {
    node: metadata?.name ?? '',
    // The client's types call it a Date, but it arrives as text.
    renewedAt: String(spec?.renewTime),
    version: metadata?.resourceVersion ?? '',
    readAt,
    ...defined({ witnesses }),
  };
}

function answerOf(error: unknown): EvictionAnswer {
  if (!(error instanceof ApiException)) throw error;
  if (goneOrChanged.includes(error.code)) return { kind: 'accepted' };
  return readEvictionRefusal(error.code, error.body);
}

function readPod(pod: V1Pod): DrainPod {
  const { metadata, spec, status } = pod;
  const controller = metadata?.ownerReferences?.find((owner) => owner.controller === true);
  const deleting = metadata?.deletionTimestamp;
  const claims =
    spec?.volumes?.flatMap(({ name, persistentVolumeClaim, ephemeral }) => {
      // Kubernetes names the claim of an ephemeral volume after the Pod and the volume.
      const claim = ephemeral === undefined ? persistentVolumeClaim?.claimName : `${metadata?.name}-${name}`;
      return claim === undefined ? [] : `${metadata?.namespace}/${claim}`;
    }) ?? [];
  return {
    ...nameOf(metadata),
    uid: metadata?.uid ?? '',
    ...defined({ node: spec?.nodeName, labels: metadata?.labels }),
    ...(controller === undefined ? {} : { controller: { kind: controller.kind, name: controller.name } }),
    mirror: metadata?.annotations?.['kubernetes.io/config.mirror'] !== undefined,
    emptyDir: spec?.volumes?.some((volume) => volume.emptyDir !== undefined) ?? false,
    ...(claims.length === 0 ? {} : { claims }),
    phase: phases.find((phase) => phase === status?.phase) ?? 'Unknown',
    ...(isPodReady(pod) && { ready: true }),
    ...(deleting === undefined ? {} : { deletingSince: new Date(deleting).getTime() }),
  };
}

const phases = ['Pending', 'Running', 'Succeeded', 'Failed'] as const;
