import {
  type V1Pod,
  type KubeConfig,
  type V1Node,
  ApiException,
  PatchStrategy,
  setHeaderOptions,
  type CoreV1Api,
} from '@kubernetes/client-node';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ObservedComponent } from '../../domain/holds/facts.ts';
import { conditionPatch } from '../../domain/recovery/webhooks/condition.ts';
import { type ObservedNode, awaitedController } from '../../domain/state/observation.ts';
import { flannelPlace } from '../addons/flannel.ts';
import type { WorkloadCluster } from '../seams/workload-cluster.ts';
import { listAddonRollouts } from './addon-rollouts.ts';
import type { createApiClients } from './api-client.ts';
import { AnswerTooLargeError } from './bounded-answers.ts';
import { deleteLoadBalancers } from './delete-load-balancers.ts';
import { deliverObjects, findChanged } from './deliver-objects.ts';
import { ifThere, statusOf } from './errors.ts';
import { isServing } from './is-serving.ts';
import { moveEndpoint } from './move-endpoint.ts';
import { conditionsOf, observeNode } from './node-status.ts';
import { openAnswer } from './open-answer.ts';
import { readEvents } from './read-events.ts';
import { listAll, SECRETS_PER_PAGE } from './list-all.ts';
import { nameOf } from './object-api.ts';
import { approveServingRequests } from './serving-requests.ts';
import { extendedResourcesOf, forgetConditions, stateOf, updateNode } from './update-node.ts';
import { waitForKubelet } from './wait-for-kubelet.ts';

const silenceMs = 30_000;

const watchSeconds = 60;

type Event = { readonly type: string; readonly object: V1Node };

/** Maps the `component` label of kubeadm's static Pods to Cluster API's name for their health condition. */
const typeOf: Readonly<Record<string, ObservedComponent['type']>> = {
  'kube-apiserver': 'APIServerPodHealthy',
  'kube-controller-manager': 'ControllerManagerPodHealthy',
  'kube-scheduler': 'SchedulerPodHealthy',
  etcd: 'EtcdPodHealthy',
};

const controlPlanePodSelector = 'tier=control-plane';

const retryDelayMs = 300;

/** Accesses the API of a real cluster through its load balancer. */
export function createWorkloadCluster(clientsOf: ReturnType<typeof createApiClients>): WorkloadCluster {
  return {
    async isReady(access, signal) {
      const { core } = await clientsOf(access);
      try {
        // Probes the API by reading a Namespace instead of /readyz, because a read also tests etcd and Slipway's permissions.
        await core(signal).readNamespace({ name: 'kube-system' });
        return true;
      } catch (error) {
        signal.throwIfAborted();
        // Waiting does not help if the API server rejects the client's certificate or permissions.
        if (statusOf(error) === 401 || statusOf(error) === 403 || error instanceof AnswerTooLargeError) throw error;
        return false;
      }
    },

    async listNodes(access, signal) {
      const { core } = await clientsOf(access);
      const list = await core(signal).listNode();
      return list.items.map(observeNode);
    },

    async readNodes(access, signal) {
      const { core } = await clientsOf(access);
      return (await core(signal).listNode()).items.map((node) => ({
        name: node.metadata?.name ?? '',
        ...stateOf(node),
        capacity: extendedResourcesOf(node),
        conditions: conditionsOf(node),
      }));
    },

    async readObjects(access, query, { signal, onPage }) {
      await (await clientsOf(access)).objects(signal).readPages(query, onPage);
    },

    async hasNetworkAddon(access, signal) {
      const { apps } = await clientsOf(access);
      const { items } = await apps(signal).listNamespacedDaemonSet({
        namespace: flannelPlace.namespace,
        fieldSelector: `metadata.name=${flannelPlace.name}`,
      });
      return items.length > 0;
    },

    async hasKubeadmConfig(access, signal) {
      const { core } = await clientsOf(access);
      const isThere = async (name: string): Promise<boolean> => {
        const { items } = await core(signal).listNamespacedConfigMap({ namespace: 'kube-system', fieldSelector: `metadata.name=${name}` });
        return items.length > 0;
      };
      return (await Promise.all(['kubeadm-config', 'kubelet-config'].map(isThere))).every(Boolean);
    },

    async listComponents(access, signal) {
      const { core } = await clientsOf(access);
      const list = await core(signal).listNamespacedPod({ namespace: 'kube-system', labelSelector: controlPlanePodSelector });
      return list.items.flatMap(observeComponent);
    },

    async listAddonRollouts(access, signal) {
      return listAddonRollouts(await clientsOf(access), signal);
    },

    async waitForNodeReady(access, node, { signal, onProgress }) {
      for (;;) {
        // Asks in each round, because that throws if the cluster's jump host is away.
        const { config } = await clientsOf(access);
        signal.throwIfAborted();
        onProgress(`Node ${node} to register`);
        try {
          for await (const observed of watchNode(config, { server: access.server, node, signal })) {
            if (observed.uninitialized) onProgress(`${awaitedController} from Node ${node}`);
            else if (observed.ready === 'True') return observed;
            else onProgress(`Node ${node}: ${observed.reason}: ${observed.message}`);
          }
        } catch (error) {
          signal.throwIfAborted();
          if (error instanceof AnswerTooLargeError) throw error;
        }
        await sleep(retryDelayMs, undefined, { signal });
      }
    },

    async waitForKubelet(access, node, options) {
      await waitForKubelet(await clientsOf(access), node, options);
    },

    async updateNode(access, node, wanted, signal) {
      const { core } = await clientsOf(access);
      return updateNode(core(signal), node, wanted);
    },

    async forgetConditions(access, node, types, signal) {
      const { core } = await clientsOf(access);
      await forgetConditions(core(signal), node, types);
    },

    async approveServingRequests(access, machines, signal) {
      return approveServingRequests((await clientsOf(access)).certificates(signal), machines);
    },

    async reachesKubelet(access, name, signal) {
      const { core } = await clientsOf(access);
      try {
        await core(signal).connectGetNodeProxyWithPath({ name, path: 'healthz' });
        return true;
      } catch {
        signal.throwIfAborted();
        return false;
      }
    },

    async rewriteSecrets(access, signal) {
      await rewriteSecrets((await clientsOf(access)).core(signal));
    },

    async deleteLoadBalancers(access, signal) {
      return deleteLoadBalancers((await clientsOf(access)).core(signal));
    },

    async apply(access, wanted, signal) {
      const { objects } = await clientsOf(access);
      const api = objects(signal);
      // Applies the objects one after the other, because a namespace must exist before the objects in it.
      for (const object of wanted) await api.send(object, 'apply');
    },

    async patchObject(access, patch, signal) {
      await ifThere((await clientsOf(access)).objects(signal).send(patch, 'merge'));
    },

    async deleteObject(access, { apiVersion, kind, metadata: { name, namespace } }, signal) {
      const metadata = { name, ...(typeof namespace === 'string' && { namespace }) };
      await ifThere((await clientsOf(access)).objects(signal).delete({ apiVersion, kind, metadata }));
    },

    async deliver(access, delivery, signal) {
      const clients = await clientsOf(access);
      return deliverObjects({ api: clients.objects(signal), ...delivery, signal });
    },

    async findChanged(access, objects, signal) {
      return findChanged((await clientsOf(access)).objects(signal), objects);
    },

    isServing,

    async setWebhookCondition(access, { kind, configuration, name }, expression, signal) {
      const head = { apiVersion: 'admissionregistration.k8s.io/v1', kind, metadata: { name: configuration } };
      await ifThere((await clientsOf(access)).objects(signal).send({ ...head, ...conditionPatch(name, expression) }, 'strategicMerge'));
    },

    async moveEndpoint(access, move, signal) {
      await moveEndpoint(await clientsOf(access), move, signal);
    },
  };
}

/**
 * Returns the health of a control-plane Pod as its kubelet reports it. Like Cluster API
 * (workload_cluster_conditions.go), requires the Pod to be Ready and not being deleted. Empty for other Pods.
 */
function observeComponent(pod: V1Pod): readonly ObservedComponent[] {
  const type = typeOf[pod.metadata?.labels?.['component'] ?? ''];
  const machine = pod.spec?.nodeName;
  if (type === undefined || machine === undefined) return [];
  const ready = pod.status?.conditions?.find((condition) => condition.type === 'Ready');
  if (pod.metadata?.deletionTimestamp !== undefined) return [{ machine, type, healthy: false, message: 'its Pod is being deleted' }];
  if (ready?.status === 'True') return [{ machine, type, healthy: true, message: '' }];
  const phase = pod.status?.phase ?? 'Unknown';
  return [{ machine, type, healthy: false, message: ready?.message ?? `its Pod is ${phase} and not Ready` }];
}

/**
 * Yields the Node now and after each change until the server ends the watch. Yields nothing while the Node does not
 * exist.
 */
async function* watchNode(
  config: KubeConfig,
  request: { readonly server: string; readonly node: string; readonly signal: AbortSignal },
): AsyncGenerator<ObservedNode> {
  const { server, node, signal } = request;
  const query = new URLSearchParams({ watch: 'true', fieldSelector: `metadata.name=${node}`, timeoutSeconds: String(watchSeconds) });
  const url = `${server}/api/v1/nodes?${query.toString()}`;
  const answer = await openAnswer(config, url, { signal, timeout: silenceMs });
  for await (const { type, object } of readEvents<Event>(url, answer)) {
    if (type === 'ADDED' || type === 'MODIFIED') yield observeNode(object);
  }
}

/**
 * Re-encrypts all Secrets by sending each an empty patch. A retry is cheap, because the API server rewrites only Secrets that are still
 * encrypted with another key.
 */
async function rewriteSecrets(core: Pick<CoreV1Api, 'listSecretForAllNamespaces' | 'patchNamespacedSecret'>): Promise<void> {
  // Lists all names first, because the token for the next page expires after five minutes.
  const found = await listAll(async (page) => {
    const { items, metadata } = await core.listSecretForAllNamespaces({ ...page, limit: SECRETS_PER_PAGE });
    return { items: items.map((secret) => nameOf(secret.metadata)), metadata };
  });
  for (const secret of found) {
    try {
      await core.patchNamespacedSecret({ ...secret, body: {} }, setHeaderOptions('Content-Type', PatchStrategy.MergePatch));
    } catch (error) {
      if (!(error instanceof ApiException)) throw error;
      if (error.code === 404) continue;
      // Does not attach the API server's error as `cause`, because an admission webhook's answer may quote the Secret.
      // oxlint-disable-next-line preserve-caught-error
      throw new Error(
        `Secret ${secret.namespace}/${secret.name} could not be encrypted with the new key: the API server answered ${error.code}`,
      );
    }
  }
}
