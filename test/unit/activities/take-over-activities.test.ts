import { expect, test } from 'vitest';
import { createTakeOverActivities } from '../../../activities/temporal/take-over-activities.ts';
import type { OlderWorkflow, OlderWorkflows } from '../../../activities/temporal/older-workflows.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { newCluster } from '../../../domain/state/new-cluster.ts';
import type { Step } from '../../../domain/state/step.ts';
import { sampleDesired } from '../../integration/store/sample-records.ts';

const run: OlderWorkflow = { workflowId: 'cluster/demo', runId: 'run-1', type: 'clusterWorkflow' };

function record(state: ClusterState | undefined) {
  const calls: string[] = [];
  const older: OlderWorkflows = {
    find: async () => [run],
    readState: async () => state,
    end: async (workflowId) => void calls.push(`end ${workflowId}`),
    beginAnew: async ({ workflowId }, from) => void calls.push(`begin ${workflowId} at version ${from?.version}`),
  };
  return { calls, activities: createTakeOverActivities({ older }) };
}

const step = (id: string, more: Partial<Step>): Step => ({
  id,
  kind: 'JoinWorker',
  operation: 'demo-create-1',
  generation: 1,
  reasons: [],
  state: 'Running',
  startedAt: 0,
  phases: [],
  ...more,
});

test('taking over a cluster from an older Slipway release first terminates its running step workflows, so that it does not wait for them', async () => {
  const created = newCluster({ placement: { installation: 'store', uid: 'uid', host: 'local' }, desired: sampleDesired(), now: 0 });
  const steps = [
    step('cluster/demo/machine/a/join', {}),
    step('cluster/demo/machine/b/join', { state: 'Done' }),
    step('cluster/demo/infrastructure', { kind: 'EnsureInfrastructure', runsIn: 'cluster' }),
  ];
  const { calls, activities } = record({ ...created, steps });
  expect(await activities.takeOverCluster(run)).toBe(true);
  expect(calls).toEqual(['end cluster/demo/machine/a/join', 'begin cluster/demo at version 1']);
});

test('taking over from an older Slipway release terminates a cluster workflow that has never accepted a command', async () => {
  const { calls, activities } = record(undefined);
  expect(await activities.takeOverCluster(run)).toBe(false);
  expect(calls).toEqual(['end cluster/demo']);
});
