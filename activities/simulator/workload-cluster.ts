import { selects } from '../../api/label-selector.ts';
import type { ApiAccess, WorkloadCluster } from '../seams/workload-cluster.ts';
import { longPoll, type SimulatorClient } from './client.ts';
import { SimulatedRefusalError } from './errors.ts';
import { makesNodesReady } from './pod-network.ts';
import { readStoredObject, readWorkloadObject } from './read-objects.ts';
import { withCondition } from './webhooks.ts';

/** Accesses the simulated Kubernetes API. */
export function createSimulatedWorkloadCluster({ send }: SimulatorClient): WorkloadCluster {
  const apply = async (access: ApiAccess, values: readonly unknown[], signal: AbortSignal): Promise<void> => {
    const objects = values.map(readWorkloadObject).filter((object) => object !== undefined);
    const network = values.some(makesNodesReady) ? { network: true as const } : {};
    await send('apply', { cluster: access.clusterUid, objects, stored: values.flatMap(readStoredObject), ...network }, signal);
  };
  return {
    isReady: ({ clusterUid }, signal) => send('apiReady', { cluster: clusterUid }, signal),
    listNodes: ({ clusterUid }, signal) => send('listNodes', { cluster: clusterUid }, signal),
    readNodes: ({ clusterUid }, signal) => send('readNodes', { cluster: clusterUid }, signal),
    async readObjects({ clusterUid }, { apiVersion, kind, namespace, name, selector = {} }, { signal, onPage }) {
      const objects = await send('listObjects', { cluster: clusterUid, apiVersion, kind }, signal);
      onPage(
        objects.filter(
          ({ metadata }) =>
            (namespace === undefined || namespace === (metadata.namespace ?? 'default')) &&
            (name === undefined || name === metadata.name) &&
            selects(selector, metadata.labels ?? {}),
        ),
      );
    },
    hasNetworkAddon: ({ clusterUid }, signal) => send('hasNetworkAddon', { cluster: clusterUid }, signal),
    hasKubeadmConfig: ({ clusterUid }, signal) => send('hasKubeadmConfig', { cluster: clusterUid }, signal),
    listComponents: ({ clusterUid }, signal) => send('listComponents', { cluster: clusterUid }, signal),
    listAddonRollouts: ({ clusterUid }, signal) => send('listAddonRollouts', { cluster: clusterUid }, signal),
    async waitForNodeReady({ clusterUid }, node, { signal, onProgress }) {
      return (await longPoll((waitMs) => send('waitForNode', { cluster: clusterUid, node, waitMs }, signal), onProgress)).node;
    },
    async waitForKubelet({ clusterUid }, node, { signal, onProgress }) {
      await longPoll((waitMs) => send('waitForNode', { cluster: clusterUid, node, waitMs, reporting: true }, signal), onProgress);
    },
    async updateNode({ clusterUid }, name, { labels, annotations, taints }, signal) {
      const wanted = { labels: { ...labels }, annotations: { ...annotations }, ...(taints === undefined ? {} : { taints: [...taints] }) };
      return send('updateNode', { cluster: clusterUid, node: name, ...wanted }, signal);
    },
    // Simulated Nodes have no conditions from other programs.
    forgetConditions: async () => undefined,
    // Simulated kubelets request no certificates, and a simulated API server stores no Secrets or Services.
    approveServingRequests: async (_access, machines) => machines.map(({ name }) => name),
    reachesKubelet: async () => true,
    rewriteSecrets: async () => undefined,
    deleteLoadBalancers: async () => [],
    apply,
    // Slipway patches objects only in clusters on hosts.
    patchObject: async (_access, { kind }) => Promise.reject(new TypeError(`the simulator cannot patch a ${kind}`)),
    async deleteObject({ clusterUid }, object, signal) {
      for (const stored of readStoredObject(object)) await send('deleteObject', { cluster: clusterUid, object: stored }, signal);
    },
    deliver: (access, { objects }, signal) => apply(access, objects, signal).then(() => []),
    // In a simulated cluster only Slipway changes the objects of ClusterResourceSets, so they never drift.
    findChanged: async () => [],
    async isServing({ uid }, signal) {
      try {
        return await send('apiReady', { cluster: uid }, signal);
      } catch (error) {
        // The simulator has no such cluster, or has deleted it.
        if (error instanceof SimulatedRefusalError) return false;
        throw error;
      }
    },
    async setWebhookCondition(access, { kind, configuration, name }, expression, signal) {
      const all = await send('listObjects', { cluster: access.clusterUid, apiVersion: 'admissionregistration.k8s.io/v1', kind }, signal);
      const changed = all
        .filter(({ metadata }) => metadata.name === configuration)
        .map((object) => withCondition(object, name, expression));
      await apply(access, changed, signal);
    },
    async moveEndpoint({ clusterUid }, { to, keys }, signal) {
      await send('moveEndpoint', { cluster: clusterUid, to, keys }, signal);
    },
  };
}
