import { describe, expect, test } from 'vitest';
import { applyReport } from '../../../../domain/progress/apply-report.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { mustBeRecorded } from '../../../../domain/journal/must-be-recorded.ts';
import { recordStarted } from '../../../../domain/progress/record-started.ts';
import { addMachines } from '../../../../domain/state/update-state.ts';
import { clusterWith, machine, now, step } from '../support/clusters.ts';

const provision = (name: string) => step('ProvisionMachine', { machine: name });
const recorded = clusterWith([machine('w-1', 'Provisioning'), machine('w-2', 'Provisioning')], {
  steps: [provision('w-1'), provision('w-2')],
});
const end = (state: ClusterState, name: string) =>
  applyReport(state, { stepId: provision(name).id, generation: provision(name).generation, outcome: { kind: 'done' }, phases: [] }, now);

describe("a cluster's state is persisted at once", () => {
  test.each<[string, ClusterState]>([
    ['when a step begins', recordStarted(recorded, { kind: 'ProvisionMachine', machine: 'w-3', reasons: [] }, now)],
    ['when a step begins another attempt', recordStarted(recorded, { kind: 'ProvisionMachine', machine: 'w-1', reasons: [] }, now)],
    ['when a new Machine gets its name', addMachines(recorded, [machine('w-3', 'Pending')])],
    ['when the specification changes', { ...recorded, revision: recorded.revision + 1 }],
    ['when the cluster is paused', { ...recorded, paused: { actor: 'ada@laptop', at: now } }],
    ['when the last running step ends', end(end(recorded, 'w-1'), 'w-2')],
  ])("a cluster's state is persisted at once %s", (_what, state) => {
    expect(mustBeRecorded(state, recorded)).toBe(true);
  });

  test("a cluster's state is persisted at once when a step ends during a Machine's removal, which may wait for a user", () => {
    const draining = { ...recorded, steps: [...recorded.steps, step('RemoveMachine', { machine: 'w-0' })] };
    expect(mustBeRecorded(end(draining, 'w-1'), draining)).toBe(true);
  });

  test("a cluster's state is persisted at once if it has never been persisted before", () => {
    expect(mustBeRecorded(recorded, undefined)).toBe(true);
  });

  test("a cluster's state is not persisted at once when only one of several provisioning steps ends", () => {
    expect(mustBeRecorded(end(recorded, 'w-1'), recorded)).toBe(false);
  });
});
