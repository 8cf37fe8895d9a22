import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import { suspectNamespaces, warnOfBudgets, type Budget, type PlannedDrain } from '../../domain/drain/blocking-budgets.ts';
import { needsNamespaces } from '../../domain/drain/drain-rules.ts';
import type { NodeMaintenance } from '../seams/node-maintenance.ts';
import type { ApiAccess, WorkloadCluster } from '../seams/workload-cluster.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import type { ObjectApi } from './object-api.ts';

const parallelLists = 8;

const amount = z.union([z.number(), z.templateLiteral([z.number(), '%'])]).optional();
const requirement = z.object({
  key: z.string(),
  operator: z.enum(['In', 'NotIn', 'Exists', 'DoesNotExist']),
  values: z.array(z.string()).optional(),
});

const budgetSchema = z.object({
  metadata: z.object({ namespace: z.string(), name: z.string() }),
  spec: z.object({
    selector: z
      .object({ matchLabels: z.record(z.string(), z.string()).optional(), matchExpressions: z.array(requirement).optional() })
      .optional(),
    minAvailable: amount,
    maxUnavailable: amount,
  }),
  status: z.object({ observedGeneration: z.number().optional(), expectedPods: z.number().optional() }).prefault({}),
});

export async function listBudgets(api: Pick<ObjectApi, 'readPages'>): Promise<readonly Budget[]> {
  const objects: unknown[] = [];
  await api.readPages({ apiVersion: 'policy/v1', kind: 'PodDisruptionBudget' }, (page) => objects.push(...page));
  return objects.map((object) => {
    const { metadata, spec, status } = budgetSchema.parse(object);
    // A new budget has expectedPods 0 before its controller has counted.
    const expectedPods = status.observedGeneration === undefined ? undefined : status.expectedPods;
    return { ...metadata, ...defined({ ...spec, expectedPods }) };
  });
}

/** Returns the warnings of `warnOfBudgets`. Reads Pods only in namespaces whose budgets could cause one, and never once per Machine. */
export async function findBlockingBudgets(request: {
  readonly maintenance: Pick<NodeMaintenance, 'listBudgets' | 'listPodsOfNamespace' | 'listNamespaces'>;
  readonly workload: Pick<WorkloadCluster, 'listNodes'>;
  readonly access: ApiAccess;
  readonly drains: readonly PlannedDrain[];
  readonly signal: AbortSignal;
}): Promise<readonly string[]> {
  const { maintenance, workload, access, drains, signal } = request;
  const budgets = await maintenance.listBudgets(access, signal);
  const suspects = suspectNamespaces(budgets);
  if (suspects.length === 0) return [];
  const [pods, nodes, namespaces] = await Promise.all([
    inBatches(suspects, parallelLists, (namespace) => maintenance.listPodsOfNamespace(access, namespace, signal)),
    workload.listNodes(access, signal),
    drains.some(({ rules }) => needsNamespaces(rules)) ? maintenance.listNamespaces(access, signal) : undefined,
  ]);
  return warnOfBudgets({ drains, budgets, pods: pods.flat(), nodes, namespaces });
}
