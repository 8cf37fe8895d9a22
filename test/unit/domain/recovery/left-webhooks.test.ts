import { expect, test } from 'vitest';
import { recoveredCluster } from '../../../../domain/recovery/recovered-cluster.ts';
import { decideLeftWebhooks } from '../../../../domain/recovery/webhooks/put-back.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { Operation } from '../../../../domain/state/operation.ts';
import { backup } from './recoveries.ts';

const begun = recoveredCluster({
  placement: { installation: 'i', uid: 'new', host: 'local' },
  restorable: backup(),
  from: { cluster: { name: 'old', uid: 'old' }, endpoint: 'https://192.0.2.1:6443', keys: 'own' },
  changeRequest: { actor: 'tester', changes: [], now: 0 },
});
const aside = (change: Partial<Operation>): ClusterState => ({
  ...begun,
  webhooksAside: true,
  operations: begun.operations.map((operation) => ({ ...operation, ...change })),
});
const { recovery: _ended, ...later } = aside({ verb: 'scale' });

test.each<[string, ClusterState, string]>([
  ['stay aside while the recovery is Blocked', aside({ phase: 'Blocked' }), 'leave'],
  ['stay aside while an apply finishes the recovery', aside({ verb: 'apply' }), 'leave'],
  ['stay aside in a cluster that is being deleted', { ...later, phase: 'Deleting' }, 'leave'],
  ['are put back after a cancel', aside({ phase: 'Cancelled' }), 'put back'],
  ['are put back after the recovery, even beside a later operation', later, 'put back'],
])('webhooks %s', (_rule, state, action) => {
  expect(decideLeftWebhooks(state).action).toBe(action);
});
