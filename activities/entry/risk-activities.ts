import type { V1EndpointSlice, V1Namespace } from '@kubernetes/client-node';
import { findObstacle, type ServingDeps } from '../backup-server/serve-backup.ts';
import { findBlockingBudgets } from '../kubernetes/budgets.ts';
import { list } from '../kubernetes/read-data.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { DesiredCluster, ResourceSet } from '../../api/desired-cluster.ts';
import type { Machine } from '../../domain/state/machine.ts';
import type { PlannedDrain } from '../../domain/drain/blocking-budgets.ts';
import type { Services } from '../services/services.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { createObserver } from '../watch/observer.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { warnOfNoRehearsal } from '../../domain/rollout/rehearsal.ts';
import { webhookKinds } from '../../domain/recovery/webhooks/condition.ts';
import { type AdmissionWebhook, refusedWithoutPod, warnOfRemovedApis, warnOfWebhook } from '../../domain/plan/risks.ts';
import { type MarkedNode, findMarksByHand, warnOfMarks } from '../../domain/node/marks-by-hand.ts';
import { describeEnded, findEnded } from '../../domain/access/grants.ts';
import { grantsOf } from '../store/grant-history.ts';
import { revealSecret } from '../store/reveal-secret.ts';
import { toCluster, withRoutes } from '../runtime/placement.ts';

type Reading = Parameters<typeof list>[0];

type RiskRequest = ClusterScope & {
  readonly drains: readonly PlannedDrain[];
  /** The Machines that get a replacement, and the manifests before and after the change. */
  readonly replaced?: { readonly machines: readonly Machine[]; readonly manifests: readonly DesiredCluster[] };
  /** Set for a minor upgrade to `version`. */
  readonly upgrade?: { readonly version: string; readonly rehearse: string; readonly controlPlanes: readonly Machine[] };
};

export function createRiskActivities(
  deps: Pick<Services, 'workload' | 'maintenance' | 'bootstrapper' | 'secrets' | 'box' | 'now'> &
    Pick<ServingDeps, 'toolsOf' | 'toolDownloads'>,
) {
  const { workload, maintenance, bootstrapper } = deps;
  const observe = createObserver({ now: deps.now, patienceMs: 8000 });
  const activities = {
    /** Returns a line for each access that ends when the ClusterResourceSets change. */
    async previewEndedAccess(sets: Readonly<Record<'before' | 'after', readonly ResourceSet[]>>): Promise<readonly string[]> {
      const read = (which: keyof typeof sets) => grantsOf(sets[which], (value) => revealSecret(deps, value));
      const [before, after] = await Promise.all([read('before'), read('after')]);
      return describeEnded(after, findEnded({ ...after, withdrawn: [] }, [], [before]));
    },

    /** Returns warnings of what could hold up or break a plan's steps. Leaves out those for which the cluster does not answer. */
    async findRisks({ drains, replaced, upgrade, ...scope }: RiskRequest): Promise<readonly string[]> {
      const ask = async (find: (reading: Reading) => Promise<readonly string[]>): Promise<readonly string[]> => {
        const found = await observe((signal) => find({ workload, access: apiAccess(scope), signal }));
        return found.known ? found.value : [];
      };
      const obstacle = upgrade && (await findObstacle(deps, upgrade.rehearse));
      const warnings = await Promise.all([
        ask(async (reading) => (drains.length === 0 ? [] : findBlockingBudgets({ ...reading, workload, maintenance, drains }))),
        ask((reading) =>
          findWebhooks(
            reading,
            drains.flatMap(({ machines }) => machines),
          ),
        ),
        ask(async (reading) => (replaced === undefined ? [] : findMarks(reading, replaced))),
        // Each API server counts only its own requests.
        ...(upgrade?.controlPlanes.map((machine) =>
          ask(async ({ signal }) =>
            warnOfRemovedApis(await bootstrapper.readDeprecatedUse(sshTarget({ ...scope, machine }), signal), upgrade.version),
          ),
        ) ?? []),
      ]);
      return [...new Set(warnings.flat()), ...(obstacle === undefined ? [] : [warnOfNoRehearsal(obstacle)])];
    },
  };
  return withRoutes(activities, { findRisks: toCluster });
}

async function findWebhooks(reading: Reading, drained: readonly string[]): Promise<readonly string[]> {
  const lists = webhookKinds.map((kind) =>
    list(
      reading,
      { apiVersion: 'admissionregistration.k8s.io/v1', kind },
      (each: { readonly webhooks?: readonly AdmissionWebhook[] }) => each.webhooks ?? [],
    ),
  );
  const webhooks = (await Promise.all(lists)).flat();
  if (webhooks.length === 0) return [];
  const system = await list(reading, { apiVersion: 'v1', kind: 'Namespace' }, ({ metadata }: V1Namespace) =>
    ['kube-system', 'kube-flannel'].includes(metadata?.name ?? '') ? [metadata?.labels ?? {}] : [],
  );
  const warnings = webhooks.map(async (webhook) => {
    const [{ service }, refused] = [webhook.clientConfig, refusedWithoutPod(webhook, system)];
    if (service === undefined || refused.length === 0) return [];
    const selector = { matchLabels: { 'kubernetes.io/service-name': service.name } };
    const query = { apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', namespace: service.namespace, selector };
    const endpoints = await list(reading, query, (slice: V1EndpointSlice) => slice.endpoints ?? []);
    const nodes = endpoints.flatMap(({ conditions, nodeName = '' }) => (conditions?.ready === false ? [] : nodeName));
    return warnOfWebhook({ name: webhook.name, refused, nodes, drained });
  });
  return (await Promise.all(warnings)).flat();
}

async function findMarks(reading: Reading, { machines, manifests }: NonNullable<RiskRequest['replaced']>): Promise<readonly string[]> {
  const byName = new Map(machines.map((machine) => [machine.name, machine]));
  const nodes = await list(reading, { apiVersion: 'v1', kind: 'Node' }, (node: MarkedNode) => {
    const machine = byName.get(node.metadata.name);
    return machine === undefined ? [] : [{ name: machine.name, marks: findMarksByHand(node, machine, manifests) }];
  });
  return warnOfMarks(nodes);
}
