import { describe, expect, test } from 'vitest';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { PlanFacts } from '../../../../domain/holds/facts.ts';
import { createMachines } from '../../../../domain/plan/lifecycle.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import type { OperationVerb } from '../../../../domain/state/operation-kinds.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { withOperations, clusterWith, machine } from '../support/clusters.ts';
import { newestOperation } from '../support/newest-operation.ts';
import { withMember } from '../support/steps.ts';

const machines = [machine('cp-1', 'Running'), machine('cp-2', 'Pending'), machine('cp-3', 'Pending'), machine('w-1', 'Pending')];
const growing = (verb: OperationVerb): ClusterState => withOperations(clusterWith(machines), { verb });
const well = healthyFacts(machines);
const withAlarm = withMember(well, 'cp-1', { healthy: false, alarms: ['NOSPACE'] });
const made = (state: ClusterState, facts?: PlanFacts) =>
  createMachines(state, newestOperation(state), facts).flatMap(({ start }) => start.map(({ machine: name }) => name));

describe('new Machines for a growing control plane', () => {
  test("a scale-up creates control-plane Machines only after checking etcd's health, but creates worker Machines at once", () => {
    expect(createMachines(growing('scale'), newestOperation(growing('scale')), undefined)).toMatchObject([
      { start: [{ machine: 'w-1' }], needsFacts: true },
    ]);
    expect(made(growing('scale'), well)).toEqual(['w-1', 'cp-2', 'cp-3']);
  });

  test('Slipway creates no control-plane Machine while etcd has an alarm, and says how to clear it', () => {
    expect(made(growing('scale'), withAlarm)).toEqual(['w-1']);
    expect(planSteps(growing('scale'), withAlarm).waiting).toContainEqual(
      expect.objectContaining({
        subject: 'demo-control-plane',
        recheck: true,
        reasons: [expect.stringMatching(/alarm NOSPACE.*slipway etcd defrag/)],
      }),
    );
  });

  test("Slipway creates no control-plane Machine while etcd's health is unknown", () => {
    expect(made(growing('scale'), { ...well, etcd: { known: false, reason: 'cp-1 does not answer', at: 0 } })).toEqual(['w-1']);
  });

  test('Slipway creates all Machines of a new cluster at once, because it has no data to lose yet', () => {
    expect(made(growing('create'))).toEqual(['cp-2', 'cp-3', 'w-1']);
  });
});
