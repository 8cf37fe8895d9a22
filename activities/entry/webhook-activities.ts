import { setTimeout as sleep } from 'node:timers/promises';
import type { V1EndpointSlice, V1Service, V1ValidatingWebhookConfiguration } from '@kubernetes/client-node';
import { bringsNetwork } from '../../api/delivered-objects.ts';
import { conditionExpression, conditionName, webhookKinds, writtenGroups } from '../../domain/recovery/webhooks/condition.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { list } from '../kubernetes/read-data.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { WorkloadCluster } from '../seams/workload-cluster.ts';
import { onHostQueue } from '../runtime/placement.ts';

type Reading = Parameters<typeof list>[0];
type Named = { readonly namespace: string; readonly name: string };

const pollMs = 1000;

/** Activities that set admission webhooks aside during a recovery, and put them back. */
export function createWebhookActivities({ workload }: { readonly workload: WorkloadCluster }) {
  const readingOf = (scope: ClusterScope): Reading => ({ workload, access: apiAccess(scope), signal: cancellationSignal() });
  return onHostQueue({
    /** Extends the condition that the restore's script has written to the Pods of the network add-on and of the webhooks themselves. */
    async setWebhooksAside(scope: ClusterScope): Promise<{ readonly webhooksAside: boolean }> {
      const reading = readingOf(scope);
      const webhooks = (await listWebhooks(reading)).filter(({ mayBlock, isAside }) => mayBlock || isAside);
      if (webhooks.length === 0) return { webhooksAside: false };
      const networkNamespaces = await list(reading, { apiVersion: 'apps/v1', kind: 'DaemonSet' }, (set: { readonly metadata: Named }) =>
        bringsNetwork(set) ? [set.metadata.namespace] : [],
      );
      // Slipway's flannel does not mount the CNI folder, and the snapshot may be older than its DaemonSet.
      const needed = { networkNamespaces: ['kube-flannel', ...networkNamespaces], services: await readServices(reading, webhooks) };
      for (const webhook of webhooks) {
        await workload.setWebhookCondition(reading.access, webhook, conditionExpression(needed), reading.signal);
      }
      return { webhooksAside: true };
    },

    /** Waits up to `waitMs` until the webhooks have ready Pods, and then puts them back in any case. Returns the Services that have none. */
    async putWebhooksBack(request: ClusterScope & { readonly waitMs: number }): Promise<{ readonly unready: readonly string[] }> {
      const reading = readingOf(request);
      const listAside = async () => (await listWebhooks(reading)).filter(({ isAside }) => isAside);
      const unready =
        request.waitMs === 0 ? [] : await waitForServices(reading, await readServices(reading, await listAside()), request.waitMs);
      for (const webhook of await listAside()) await workload.setWebhookCondition(reading.access, webhook, undefined, reading.signal);
      return { unready };
    },
  });
}

async function listWebhooks(reading: Reading) {
  const lists = webhookKinds.map((kind) =>
    list(
      reading,
      { apiVersion: 'admissionregistration.k8s.io/v1', kind },
      ({ metadata, webhooks = [] }: V1ValidatingWebhookConfiguration) =>
        webhooks.map(({ name, failurePolicy, rules = [], matchConditions = [], clientConfig }) => ({
          kind,
          configuration: metadata?.name ?? '',
          name,
          service: clientConfig.service,
          mayBlock:
            failurePolicy !== 'Ignore' && rules.some(({ apiGroups = [] }) => apiGroups.some((group) => writtenGroups.includes(group))),
          isAside: matchConditions.some((condition) => condition.name === conditionName),
        })),
    ),
  );
  return (await Promise.all(lists)).flat();
}

/** Reads the webhooks' Services, each once. Leaves out those that are missing or have no selector. */
async function readServices(reading: Reading, webhooks: readonly { readonly service: Named | undefined }[]) {
  const distinct = new Map(
    webhooks.flatMap(({ service }) => (service === undefined ? [] : [[`${service.namespace}/${service.name}`, service]])),
  );
  const lists = [...distinct.values()].map(({ namespace, name }) =>
    list(reading, { apiVersion: 'v1', kind: 'Service', namespace, name }, ({ spec }: V1Service) =>
      spec?.selector === undefined ? [] : [{ namespace, name, selector: spec.selector }],
    ),
  );
  return (await Promise.all(lists)).flat();
}

async function waitForServices(reading: Reading, services: readonly Named[], waitMs: number): Promise<readonly string[]> {
  const deadline = Date.now() + waitMs;
  for (;;) {
    const unready: string[] = [];
    for (const { namespace, name } of services) {
      const selector = { matchLabels: { 'kubernetes.io/service-name': name } };
      const query = { apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', namespace, selector };
      const endpoints = await list(reading, query, (slice: V1EndpointSlice) => slice.endpoints ?? []);
      if (endpoints.every(({ conditions }) => conditions?.ready === false)) unready.push(`${namespace}/${name}`);
    }
    if (unready.length === 0 || Date.now() >= deadline) return unready;
    reportProgress({ phase: 'webhooks put back', waitingFor: `a ready Pod of Service ${unready.join(', ')}` });
    await sleep(pollMs, undefined, { signal: reading.signal });
  }
}
