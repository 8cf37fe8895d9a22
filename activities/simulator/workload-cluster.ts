import { z } from 'zod';
import type { AddonRollout } from '../../domain/kubeadm/addon-rollout.ts';
import type { WatchedNode } from '../../domain/health/judge-nodes.ts';
import type { ObservedNode } from '../../domain/state/observation.ts';
import type { ApiAccess, WorkloadCluster } from '../seams/workload-cluster.ts';
import type { SimulatorClient } from './client.ts';
import { SimulatedRefusalError } from './errors.ts';
import { makesNodesReady } from './pod-network.ts';
import { readWorkloadObject } from './read-objects.ts';

const nothing = z.null();
const node = z.object({
  name: z.string(),
  ready: z.enum(['True', 'False', 'Unknown']),
  reason: z.string(),
  message: z.string(),
  kubeletVersion: z.string(),
  readySince: z.number(),
}) satisfies z.ZodType<ObservedNode>;
const texts = z.record(z.string(), z.string());
const nodeMetadata = z.object({
  name: z.string(),
  labels: texts,
  annotations: texts,
  taints: z.array(z.object({ key: z.string(), value: z.string().exactOptional(), effect: z.string() })),
  conditions: z.array(
    z.object({
      type: z.string(),
      status: z.enum(['True', 'False', 'Unknown']),
      reason: z.string(),
      message: z.string(),
      changedAt: z.number().exactOptional(),
    }),
  ),
}) satisfies z.ZodType<WatchedNode>;
const ready = z.object({ node });
const components = z.array(
  z.object({
    machine: z.string(),
    type: z.enum(['APIServerPodHealthy', 'ControllerManagerPodHealthy', 'SchedulerPodHealthy', 'EtcdPodHealthy']),
    healthy: z.boolean(),
    message: z.string(),
  }),
);

const count = z.number().int().min(0);
const addonRollouts = z.array(
  z.object({ name: z.string(), wanted: count, updated: count, available: count, old: count }),
) satisfies z.ZodType<AddonRollout[]>;

/** Accesses the simulated Kubernetes API. */
export function createSimulatedWorkloadCluster(client: SimulatorClient): WorkloadCluster {
  const apply = async (access: ApiAccess, values: readonly unknown[], signal: AbortSignal): Promise<void> => {
    const objects = values.map(readWorkloadObject).filter((object) => object !== undefined);
    const network = values.some(makesNodesReady) ? { network: true as const } : {};
    await client.call('apply', { cluster: access.clusterUid, objects, ...network }, { signal, answer: nothing });
  };
  return {
    async isReady({ clusterUid }, signal) {
      return client.call('apiReady', { cluster: clusterUid }, { signal, answer: z.boolean() });
    },
    async listNodes({ clusterUid }, signal) {
      return client.call('listNodes', { cluster: clusterUid }, { signal, answer: z.array(node) });
    },
    async readNodes({ clusterUid }, signal) {
      return client.call('readNodes', { cluster: clusterUid }, { signal, answer: z.array(nodeMetadata) });
    },
    async hasNetworkAddon({ clusterUid }, signal) {
      return client.call('hasNetworkAddon', { cluster: clusterUid }, { signal, answer: z.boolean() });
    },
    async hasKubeadmConfig({ clusterUid }, signal) {
      return client.call('hasKubeadmConfig', { cluster: clusterUid }, { signal, answer: z.boolean() });
    },
    async listComponents({ clusterUid }, signal) {
      return client.call('listComponents', { cluster: clusterUid }, { signal, answer: components });
    },
    async listAddonRollouts({ clusterUid }, signal) {
      return client.call('listAddonRollouts', { cluster: clusterUid }, { signal, answer: addonRollouts });
    },
    async waitForNodeReady({ clusterUid }, name, options) {
      const request = (waitMs: number) => ({ cluster: clusterUid, node: name, waitMs });
      return (await client.waitFor('waitForNode', request, { ...options, done: ready })).node;
    },
    async waitForKubelet({ clusterUid }, name, options) {
      const request = (waitMs: number) => ({ cluster: clusterUid, node: name, waitMs, reporting: true as const });
      await client.waitFor('waitForNode', request, { ...options, done: ready });
    },
    async updateNode({ clusterUid }, name, { labels, annotations, taints }, signal) {
      const wanted = { labels: { ...labels }, annotations: { ...annotations }, ...(taints === undefined ? {} : { taints: [...taints] }) };
      return client.call('updateNode', { cluster: clusterUid, node: name, ...wanted }, { signal, answer: z.boolean() });
    },
    // Simulated Nodes have no conditions from other programs.
    forgetConditions: async () => undefined,
    // Simulated kubelets request no certificates, and a simulated API server stores no Secrets.
    approveServingRequests: async (_access, machines) => machines.map(({ name }) => name),
    rewriteSecrets: async () => undefined,
    apply,
    async deliver(access, { objects }, signal) {
      await apply(access, objects, signal);
    },
    async isServing({ uid }, signal) {
      try {
        return await client.call('apiReady', { cluster: uid }, { signal, answer: z.boolean() });
      } catch (error) {
        // The simulator has no such cluster, or has deleted it.
        if (error instanceof SimulatedRefusalError) return false;
        throw error;
      }
    },
    async moveEndpoint({ clusterUid }, { to, keys }, signal) {
      await client.call('moveEndpoint', { cluster: clusterUid, to, keys }, { signal, answer: nothing });
    },
  };
}
