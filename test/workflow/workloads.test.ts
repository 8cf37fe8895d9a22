import { expect, test } from 'vitest';
import { createSimulatedWorkloadCluster } from '../../activities/simulator/workload-cluster.ts';
import type { DeliveredObject } from '../../api/delivered-objects.ts';
import type { PlanFacts } from '../../domain/plan/plan-facts.ts';
import { factsRequest } from '../../workflows/contracts/facts-request.ts';
import { simulatedDesired, type SimulatedWorld } from './simulated-world.ts';
import { unlessItHangs } from './simulator-calls.ts';
import { useClusters } from './use-clusters.ts';

const { startSimulation } = useClusters();

/** Applies Kubernetes objects to a simulated cluster, as a user would with kubectl. */
const applyObjects = ({ client }: SimulatedWorld, clusterUid: string, ...objects: readonly DeliveredObject[]) =>
  createSimulatedWorkloadCluster(client).apply({ clusterUid, server: '' }, objects, unlessItHangs());

const volume = (name: string, robustness: string, labels = { tier: 'db' }) => ({
  apiVersion: 'longhorn.io/v1beta2',
  kind: 'Volume',
  metadata: { name, namespace: 'storage', labels },
  status: { robustness },
});

test("the planner's facts report a check as passed only once its objects can be read and are healthy", async () => {
  await using world = await startSimulation();
  const objects = { apiVersion: 'longhorn.io/v1beta2', kind: 'Volume', namespace: 'storage', selector: { matchLabels: { tier: 'db' } } };
  const checks = [{ name: 'longhorn', objects, expression: 'object.status.robustness == "healthy"', timeoutMs: 60_000 }];
  const state = await world.create({ ...simulatedDesired('sim-check', 1, 0), checks });
  const { identity, allocation } = state;
  if (allocation === undefined) throw new Error('the cluster has no allocation');
  const observe = async (): Promise<PlanFacts['checks']> => (await world.observePlanFacts(factsRequest(state, allocation))).checks;

  expect(await observe()).toEqual([{ name: 'longhorn', problems: [expect.stringContaining('does not know this kind')] }]);
  await applyObjects(world, identity.uid, volume('a', 'healthy'), volume('b', 'degraded'), volume('c', 'degraded', { tier: 'scratch' }));
  expect(await observe()).toEqual([{ name: 'longhorn', problems: ['Volume storage/b: the expression is false'] }]);
  await applyObjects(world, identity.uid, volume('b', 'healthy'));
  expect(await observe()).toEqual([{ name: 'longhorn', problems: [] }]);
  await world.power(identity.uid, state.machines[0]?.name ?? '', false);
  expect(await observe()).toEqual([{ name: 'longhorn', problems: [expect.stringContaining('the API server does not answer')] }]);
});
