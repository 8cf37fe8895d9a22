import { expect, test } from 'vitest';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import { findBackupRefusal } from '../../../../domain/backup/admit-backup.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { OperationPhase } from '../../../../domain/state/operation.ts';
import { acceptedCluster, machine, now } from '../support/clusters.ts';
import { inPhase } from '../support/newest-operation.ts';
import { recordStarted } from '../../../../domain/progress/record-started.ts';

const running: ClusterState = {
  ...acceptedCluster(),
  phase: 'Provisioned',
  machines: [machine('cp-1', 'Running'), machine('w-1', 'Running')],
};

const recovery = { backup: { id: 'b', createdAt: 0, kubernetesVersion: '' }, acceptedAt: now, lost: [] };

function recovering(phase: OperationPhase): ClusterState {
  return inPhase(startOperation(running, { verb: 'recover', actor: 'tester', onFailure: 'block', changes: [], now }), phase);
}

test('a cluster can be backed up while it runs, also before its create has finished', () => {
  expect(findBackupRefusal(running)).toBeUndefined();
  expect(findBackupRefusal({ ...running, phase: 'Provisioning' })).toBeUndefined();
});

test.for<readonly [string, ClusterState, RegExp]>([
  ['that is being recovered', recovering('Running'), /is being recovered \(operation demo-recover-\d+\)/],
  ['whose recovery is Blocked', recovering('Blocked'), /is being recovered/],
  ['whose recovery was cancelled', { ...recovering('Cancelled'), recovery }, /its last recovery did not finish/],
  ['that is being deleted', { ...running, phase: 'Deleting' }, /is being deleted/],
  ['without a control plane', { ...running, machines: [machine('cp-1', 'Bootstrapping')] }, /has no control plane yet/],
])('refuses to back up a cluster %s', ([, state, reason]) => {
  expect(findBackupRefusal(state)).toMatch(reason);
});

test('a cluster can be backed up again once its recovery has succeeded', () => {
  expect(findBackupRefusal(recovering('Succeeded'))).toBeUndefined();
});

test.for(['TakeBackup', 'RotateKeys'] as const)('the step %s gets its backup at the end of a recovery', (kind) => {
  expect(findBackupRefusal(recordStarted(recovering('Running'), { kind, reasons: [] }, now))).toBeUndefined();
});

test('a restored cluster is backed up while its recovery is Blocked', () => {
  expect(findBackupRefusal({ ...recovering('Blocked'), recovery: { ...recovery, restored: true } })).toBeUndefined();
});
