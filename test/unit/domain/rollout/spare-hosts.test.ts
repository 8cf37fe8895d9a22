import { expect, test } from 'vitest';
import { noteNoSpareHost } from '../../../../domain/rollout/spare-hosts.ts';
import { acceptedCluster, accepted } from '../support/clusters.ts';
import { changed, factsOf, onHosts, planOf, type Shape } from './support/on-hosts.ts';
import { applying } from '../support/commands.ts';
import { newestOperation } from '../support/newest-operation.ts';
import { projectSteps } from '../../../../domain/plan/project-steps.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { ownerOf } from '../../../../domain/state/owner.ts';

test('the lack of a spare host wakes the workflow once, because nothing else would make it plan again', () => {
  const state = acceptedCluster();
  const surge = [{ role: 'control-plane', owner: state.desired.controlPlane.name, count: 1, reasons: [] }] as const;
  const noted = noteNoSpareHost(state, surge.map(ownerOf));
  expect(noted).not.toBe(state);
  expect(noteNoSpareHost(noted, surge.map(ownerOf))).toBe(noted);
});

const replacing = (shape: Shape): ClusterState => {
  const state = onHosts(shape);
  const change = { infrastructure: { ssh: { pool: 'default' }, extraMounts: [] } };
  return accepted(applying(state, changed(state.desired, { controlPlane: change, pool: change })));
};

test.for([
  { free: 1, voters: [4, 3, 4, 3, 4, 3], workers: ['ProvisionMachine', 'JoinWorker', 'RemoveMachine'] },
  { free: 0, voters: [2, 3, 2, 3, 2, 3], workers: ['RemoveMachine', 'ProvisionMachine', 'JoinWorker'] },
])('with $free free hosts, the plan of a replacement shows the voters $voters', ({ free, voters, workers }) => {
  const steps = planOf(replacing({ controlPlanes: 3 }), free);
  expect(steps.flatMap(({ quorum }) => quorum?.after.voters ?? [])).toEqual(voters);
  expect(steps.filter(({ role }) => role === 'worker').map(({ kind }) => kind)).toEqual(workers);
});

test('the only control plane waits for a free host, also if its operation has already gone without a surge', () => {
  const fresh = replacing({ workers: 0 });
  const surge = [{ role: 'control-plane', owner: fresh.desired.controlPlane.name, count: 1, reasons: [] }] as const;
  for (const state of [fresh, noteNoSpareHost(fresh, surge.map(ownerOf))]) {
    const { steps, waits } = projectSteps(state, newestOperation(state).id, factsOf(state));
    expect(steps.flatMap(({ quorum }) => quorum?.after.voters ?? [])).toEqual([2, 1]);
    expect(waits).toMatchObject([{ reasons: [expect.stringContaining('host add')] }]);
  }
});
