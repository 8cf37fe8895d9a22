import { defined } from '../../api/defined.ts';
import type { DrainPod, EvictionAnswer } from '../../domain/drain/drain-pod.ts';
import type { AnswerOf, Eviction } from '../../simulator/protocol.ts';
import type { NodeMaintenance } from '../seams/node-maintenance.ts';
import type { ApiAccess } from '../seams/workload-cluster.ts';
import type { SimulatorClient } from './client.ts';
import { succeeds } from './errors.ts';

/** Cordons, drains and deletes Nodes of the simulated API. */
export function createSimulatedNodeMaintenance({ send }: SimulatorClient): NodeMaintenance {
  return {
    cordon: (access, node, signal) => found(send('cordonNode', { ...at(access, node), unschedulable: true, marked: true }, signal)),
    uncordon: (access, node, signal) => found(send('cordonNode', { ...at(access, node), unschedulable: false, marked: true }, signal)),
    listPods: async (access, node, signal) => (await send('listPods', at(access, node), signal)).map(toDrainPod),
    listPodsOfNamespace: async ({ clusterUid }, namespace, signal) =>
      (await send('listPodsOfNamespace', { cluster: clusterUid, namespace }, signal)).map(toDrainPod),
    listBudgets: ({ clusterUid }, signal) => send('listBudgets', { cluster: clusterUid }, signal),
    async listNamespaces({ clusterUid }, signal) {
      const namespaces = await send('listObjects', { cluster: clusterUid, apiVersion: 'v1', kind: 'Namespace' }, signal);
      return new Map(namespaces.map(({ metadata }) => [metadata.name, metadata.labels ?? {}]));
    },
    async evict(access, { namespace, name }, signal, graceSeconds) {
      const request = { cluster: access.clusterUid, namespace, name, ...defined({ graceSeconds }) };
      return toEvictionAnswer(await send('evictPod', request, signal));
    },
    async deletePod(access, { namespace, name }, graceSeconds, signal) {
      await send('deletePod', { cluster: access.clusterUid, namespace, name, graceSeconds }, signal);
    },
    async markNotReady(access, node, signal) {
      await found(send('markNotReady', at(access, node), signal));
    },
    async taintBreakfix(access, node, signal) {
      await found(send('taintBreakfix', at(access, node), signal));
    },
    async taintOutOfService(access, node, signal) {
      await found(send('declareOutOfService', { ...at(access, node), marked: true }, signal));
      // The simulator keeps no time for a taint, because it releases the Node's Pods at once.
      return Date.now();
    },
    returnToService: (access, node, signal) => send('returnToService', at(access, node), signal),
    listLeases: ({ clusterUid }, node, signal) => send('listLeases', { cluster: clusterUid, ...defined({ node }) }, signal),
    // The simulator attaches no volumes.
    listAttachedVolumes: async () => [],
    async deleteClaim(access, { namespace, name }, signal) {
      await send('deleteClaim', { cluster: access.clusterUid, namespace, name }, signal);
      return true;
    },

    async deleteNode(access, node, signal) {
      await send('deleteNode', at(access, node), signal);
    },
  };
}

function at(access: ApiAccess, node: string) {
  return { cluster: access.clusterUid, node };
}

function found(call: Promise<unknown>): Promise<boolean> {
  return succeeds(call, 'NodeNotFoundError');
}

/** Uses the name as UID, because simulated Pods never reuse a name. */
function toDrainPod({ namespace, name, node, labels, owner, emptyDir, deletingSince }: AnswerOf<'listPods'>[number]): DrainPod {
  return {
    namespace,
    name,
    uid: `${namespace}/${name}`,
    ...(owner !== 'none' && owner !== 'StaticPod' ? { controller: { kind: owner, name: name.replace(/-\d+$/, '') } } : {}),
    mirror: owner === 'StaticPod',
    emptyDir,
    phase: 'Running',
    ...defined({ node, labels, deletingSince }),
  };
}

function toEvictionAnswer({ status, message, budget }: Eviction): EvictionAnswer {
  switch (status) {
    case 201:
    case 404:
      return { kind: 'accepted' };
    case 429:
      return { kind: 'refused', budgets: budget === undefined ? [] : [budget], message };
    case 500:
      return { kind: 'several', message };
  }
}
