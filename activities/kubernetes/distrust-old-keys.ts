import { setTimeout as sleep } from 'node:timers/promises';
import type { ApiClients } from './api-client.ts';
import { goneOrChanged, ifThere } from './errors.ts';
import { listAll } from './list-all.ts';
import { nameOf } from './object-api.ts';

const authentication = { name: 'extension-apiserver-authentication', namespace: 'kube-system' };
const pollMs = 500;
const restartGraceSeconds = 1;

/**
 * Makes a cluster stop trusting its old keys after it got new ones. Restarts Pods last, because they read CA certificates and tokens only
 * at startup.
 */
export async function distrustOldKeys(clients: ApiClients, signal: AbortSignal): Promise<void> {
  const own = Buffer.from(clients.config.getCurrentCluster()?.caData ?? '', 'base64')
    .toString('utf8')
    .trim();
  await dropOldAuthorities(clients, { own, signal });
  await renewTokens(clients, signal);
  await untilPodsAreTold(clients, { own, signal });
  await restartPods(clients, signal);
}

type Own = { readonly own: string; readonly signal: AbortSignal };

/**
 * Removes old CAs from the ConfigMap extension-apiserver-authentication by deleting it. The API server never removes a CA from that
 * ConfigMap, but recreates it with only the current CA.
 */
async function dropOldAuthorities(clients: ApiClients, { own, signal }: Own): Promise<void> {
  const core = clients.core(signal);
  for (;;) {
    // The ConfigMap is missing if an earlier attempt deleted it, and the API server has not recreated it yet.
    const found = await ifThere(core.readNamespacedConfigMap(authentication));
    if (found?.data?.['client-ca-file']?.trim() === own) return;
    if (found !== undefined) await ifThere(core.deleteNamespacedConfigMap(authentication));
    await sleep(pollMs, undefined, { signal });
  }
}

/** Deletes the tokens in Secrets, which never expire. Kubernetes then signs new ones. */
async function renewTokens(clients: ApiClients, signal: AbortSignal): Promise<void> {
  const tokens = await listAll((page) =>
    clients.core(signal).listSecretForAllNamespaces({ ...page, fieldSelector: 'type=kubernetes.io/service-account-token' }),
  );
  for (const { metadata, immutable } of tokens) {
    if (immutable === true) continue;
    // In a merge patch, null removes the key.
    await clients.objects(signal).send({ apiVersion: 'v1', kind: 'Secret', metadata: nameOf(metadata), data: { token: null } }, 'merge');
  }
}

/**
 * Waits until the controller manager has written the new authority into every namespace, except those that are being
 * deleted.
 */
async function untilPodsAreTold(clients: ApiClients, { own, signal }: Own): Promise<void> {
  const core = clients.core(signal);
  for (;;) {
    const [namespaces, told] = await Promise.all([
      listAll((page) => core.listNamespace(page)),
      listAll((page) => core.listConfigMapForAllNamespaces({ ...page, fieldSelector: 'metadata.name=kube-root-ca.crt' })),
    ]);
    const active = new Set(namespaces.filter(({ status }) => status?.phase !== 'Terminating').map(({ metadata }) => metadata?.name));
    // A namespace without this ConfigMap needs no waiting, because its Pods cannot start before it exists.
    if (told.every(({ metadata, data }) => !active.has(metadata?.namespace) || data?.['ca.crt']?.trim() === own)) return;
    await sleep(pollMs, undefined, { signal });
  }
}

/**
 * Deletes all running and starting Pods that a controller will recreate. At this point of a recovery only the first Machine has
 * joined, so all these Pods are on it.
 */
async function restartPods(clients: ApiClients, signal: AbortSignal): Promise<void> {
  const core = clients.core(signal);
  const pods = await listAll((page) => core.listPodForAllNamespaces(page));
  for (const { metadata, spec, status } of pods) {
    const isMadeAgain = metadata?.ownerReferences?.some(({ controller, kind }) => controller === true && kind !== 'Node') === true;
    const hasStarted = spec?.nodeName !== undefined && (status?.phase === 'Pending' || status?.phase === 'Running');
    if (!isMadeAgain || !hasStarted) continue;
    const body = { gracePeriodSeconds: restartGraceSeconds, preconditions: { uid: metadata?.uid ?? '' } };
    await ifThere(core.deleteNamespacedPod({ ...nameOf(metadata), body }), goneOrChanged);
  }
}
