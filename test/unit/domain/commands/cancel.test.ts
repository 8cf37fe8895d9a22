import { expect, test } from 'vitest';
import { cancel } from '../../../../domain/commands/cancel.ts';
import { deleteCluster } from '../../../../domain/commands/delete.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';
import { accepted, acceptedCluster, now } from '../support/clusters.ts';
import { actor } from '../support/commands.ts';
import { inPhase } from '../support/newest-operation.ts';

const creating = acceptedCluster();
const cancelling = { state: { operations: [{ phase: 'Cancelling', cancelled: { actor, at: now } }] } };

test.each<[string, ClusterState, string, object]>([
  ['stops a Running operation', creating, 'demo-create-1', cancelling],
  ['stops a Blocked operation', inPhase(creating, 'Blocked'), 'demo-create-1', cancelling],
  ['is refused for an unknown operation', creating, 'demo-scale-9', { refusal: 'NotFound' }],
  ['is refused for an operation that has ended', wholeCluster(), 'demo-create-1', { refusal: 'Conflict' }],
  ['is refused for a create that is being undone', inPhase(creating, 'Undoing'), 'demo-create-1', { refusal: 'Conflict' }],
  ['is refused for a delete', accepted(deleteCluster(creating, { actor, prepared: [] }, now)), 'demo-delete-2', { refusal: 'Conflict' }],
])('a cancel %s', (_rule, state, operationId, expected) => {
  expect(cancel(state, { operationId, actor }, now)).toMatchObject(expected);
});
