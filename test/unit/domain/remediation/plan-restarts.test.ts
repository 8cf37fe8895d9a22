import { expect, test } from 'vitest';
import { planRestarts } from '../../../../domain/remediation/plan-restarts.ts';
import { clusterWith, machine, now } from '../support/clusters.ts';
import { newestOperation } from '../support/newest-operation.ts';

test.for([
  { phase: 'Running', restarted: [] },
  { phase: 'Deleting', restarted: ['cp-2'] },
] as const)(
  'a leaving control plane without a Node, beside one that is $phase, leads to the restarts $restarted',
  ({ phase, restarted }) => {
    const machines = [machine('cp-1', phase), { ...machine('cp-2', 'Running'), deletion: { actor: 'admin', at: now } }];
    const health = { lost: [], nodes: [{ machine: 'cp-2', signal: 'NodeGone', message: 'deleted', since: now }] };
    const state = clusterWith(machines, { health });
    expect(planRestarts(state, newestOperation(state)).start.map((step) => step.machine)).toEqual(restarted);
  },
);
