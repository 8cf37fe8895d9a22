import { expect, test } from 'vitest';
import { machinesFor } from '../../../../domain/steps/step-input.ts';
import { pendingMachines } from '../../domain/support/clusters.ts';

test.each([
  { kind: 'JoinWorker', machine: 'w-40', names: ['cp-1', 'cp-2', 'cp-3', 'w-40'] },
  { kind: 'JoinControlPlane', machine: 'cp-2', names: ['cp-1', 'cp-2', 'cp-3'] },
  { kind: 'InstallAddons', names: ['cp-1', 'cp-2', 'cp-3'] },
] as const)('in a cluster of a hundred workers, the step $kind gets only the Machines $names as input', ({ names, ...step }) => {
  expect(machinesFor(pendingMachines(3, 100), step).map(({ name }) => name)).toEqual(names);
});

test.each(['UpgradeAddons', 'UpdateNodes'] as const)('the step %s gets all Machines of the cluster as input', (kind) => {
  expect(machinesFor(pendingMachines(3, 100), { kind })).toHaveLength(103);
});
