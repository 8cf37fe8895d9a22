import { type V1DaemonSet, type V1Deployment, type V1StatefulSet, type V1ObjectMeta } from '@kubernetes/client-node';
import { moveKubeconfig, moveClusterConfiguration } from '../../domain/kubeadm/move-kubeconfig.ts';
import { urlAddress } from '../../domain/network/reach.ts';
import { moveContainers, type PodTemplateSpec, listConfigMaps, moveEntries } from '../../domain/recovery/move-containers.ts';
import type { EndpointMove } from '../seams/workload-cluster.ts';
import type { ApiClients } from './api-client.ts';
import { distrustOldKeys } from './distrust-old-keys.ts';
import { ifThere } from './errors.ts';
import { listAll } from './list-all.ts';
import { nameOf, type PlainObject } from './object-api.ts';
import { defined } from '../../api/defined.ts';

const kubeProxy = { name: 'kube-proxy', namespace: 'kube-system' };
const configMaps = [
  { metadata: { name: 'kubeadm-config', namespace: 'kube-system' }, key: 'ClusterConfiguration', change: moveClusterConfiguration },
  { metadata: { name: 'cluster-info', namespace: 'kube-public' }, key: 'kubeconfig', change: moveKubeconfig },
  { metadata: kubeProxy, key: 'kubeconfig.conf', change: moveKubeconfig },
];
/**
 * Annotation on kube-proxy's Pod template with the API server's current URL. Changing it makes the DaemonSet replace
 * its Pods.
 */
const movedAnnotation = 'slipway.dev/api-server';

/**
 * Replaces the API server's old address in kubeadm's ConfigMaps, and in workloads that reach the API server directly instead of through its
 * Service.
 */
export async function moveEndpoint(clients: ApiClients, move: EndpointMove, signal: AbortSignal): Promise<void> {
  if (move.keys === 'own') await distrustOldKeys(clients, signal);
  for (const { metadata, key, change } of configMaps) {
    const text = (await ifThere(clients.core(signal).readNamespacedConfigMap(metadata)))?.data?.[key];
    const moved = text && change(text, move.to);
    if (moved) await patch(clients, { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { [key]: moved } }, signal);
  }
  await restartKubeProxy(clients, move, signal);
  const [from, to] = [urlAddress(move.from), urlAddress(move.to)];
  for (const { workload, kind } of await listWorkloads(clients, signal)) {
    const [spec, metadata]: [PodTemplateSpec, V1ObjectMeta | undefined] = [workload.spec?.template.spec ?? {}, workload.metadata];
    const moved = moveContainers(spec, { from: from.host, to: to.host, ...(from.port === to.port ? {} : { port: to.port }) });
    let isOutdated = false;
    for (const name of new Set(listConfigMaps(spec))) {
      if (await moveConfigMap(clients, { name, namespace: metadata?.namespace ?? '' }, move, signal)) isOutdated = true;
    }
    const restart = isOutdated && workload.spec?.template.metadata?.annotations?.[movedAnnotation] !== move.to;
    if (moved === undefined && !restart) continue;
    const template = { ...defined({ spec: moved }), ...(restart && { metadata: { annotations: { [movedAnnotation]: move.to } } }) };
    await patch(clients, { apiVersion: 'apps/v1', kind, metadata: nameOf(metadata), spec: { template } }, signal);
  }
}

/** Returns true if the ConfigMap has got the new address, now or in an earlier attempt. */
async function moveConfigMap(
  clients: ApiClients,
  place: typeof kubeProxy,
  { from, to }: EndpointMove,
  signal: AbortSignal,
): Promise<boolean> {
  const found = await ifThere(clients.core(signal).readNamespacedConfigMap(place));
  const data = found?.immutable === true ? {} : moveEntries(found?.data ?? {}, urlAddress(from), urlAddress(to));
  if (Object.keys(data).length === 0) return found?.metadata?.annotations?.[movedAnnotation] === to;
  await patch(
    clients,
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { ...place, annotations: { [movedAnnotation]: to } }, data },
    signal,
  );
  return true;
}

async function restartKubeProxy(clients: ApiClients, { to }: EndpointMove, signal: AbortSignal): Promise<void> {
  const daemonSet = await ifThere(clients.apps(signal).readNamespacedDaemonSet(kubeProxy));
  if (daemonSet === undefined || daemonSet.spec?.template.metadata?.annotations?.[movedAnnotation] === to) return;
  // A running kube-proxy does not read its kubeconfig again, so its Pods must be replaced.
  const template = { metadata: { annotations: { [movedAnnotation]: to } } };
  await patch(clients, { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: kubeProxy, spec: { template } }, signal);
}

type Workload = V1DaemonSet | V1Deployment | V1StatefulSet;

const ofKind = (kind: string, items: readonly Workload[]) => items.map((workload) => ({ kind, workload }));

async function listWorkloads({ apps }: ApiClients, signal: AbortSignal) {
  const api = apps(signal);
  const daemonSets = await listAll((page) => api.listDaemonSetForAllNamespaces(page));
  const deployments = await listAll((page) => api.listDeploymentForAllNamespaces(page));
  const statefulSets = await listAll((page) => api.listStatefulSetForAllNamespaces(page));
  return [...ofKind('DaemonSet', daemonSets), ...ofKind('Deployment', deployments), ...ofKind('StatefulSet', statefulSets)];
}

async function patch({ objects }: ApiClients, change: PlainObject, signal: AbortSignal): Promise<void> {
  await objects(signal).send(change, 'strategicMerge');
}
