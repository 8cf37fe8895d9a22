import { describe, expect, test } from 'vitest';
import { applyReport } from '../../../../domain/progress/apply-report.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { mustBeRecorded } from '../../../../domain/state/must-be-recorded.ts';
import { recordStarted } from '../../../../domain/progress/record-started.ts';
import { addMachines } from '../../../../domain/state/update-state.ts';
import { clusterWith, machine, now, step } from '../support/clusters.ts';

const provision = (name: string) => step('ProvisionMachine', { machine: name });
const recorded = clusterWith([machine('w-1', 'Provisioning'), machine('w-2', 'Provisioning')], {
  steps: [provision('w-1'), provision('w-2')],
});
const end = (state: ClusterState, name: string) =>
  applyReport(state, { stepId: provision(name).id, generation: provision(name).generation, outcome: { kind: 'done' }, phases: [] }, now);

describe('changes that the store must record at once', () => {
  test.each<[string, ClusterState]>([
    [
      'a step that has begun, with its attempt number',
      recordStarted(recorded, { kind: 'ProvisionMachine', machine: 'w-3', reasons: [] }, now),
    ],
    ['a step that has begun again', recordStarted(recorded, { kind: 'ProvisionMachine', machine: 'w-1', reasons: [] }, now)],
    ["a new Machine's name", addMachines(recorded, [machine('w-3', 'Pending')])],
    ['a new specification', { ...recorded, revision: recorded.revision + 1 }],
    ['a pause', { ...recorded, paused: { actor: 'ada@laptop', at: now } }],
    ['the final state when no step runs any more', end(end(recorded, 'w-1'), 'w-2')],
  ])('%s', (_what, state) => {
    expect(mustBeRecorded(state, recorded)).toBe(true);
  });

  test('records the end of a step at once if a remaining step may wait for a person', () => {
    const draining = { ...recorded, steps: [...recorded.steps, step('RemoveMachine', { machine: 'w-0' })] };
    expect(mustBeRecorded(end(draining, 'w-1'), draining)).toBe(true);
  });

  test('records any state of a cluster that the store does not know yet', () => {
    expect(mustBeRecorded(recorded, undefined)).toBe(true);
  });

  test('the end of one of several running steps need not be recorded at once', () => {
    expect(mustBeRecorded(end(recorded, 'w-1'), recorded)).toBe(false);
  });
});
