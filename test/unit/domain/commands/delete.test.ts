import { expect, test } from 'vitest';
import { type Annotations, DELETION_PROTECTION_ANNOTATION } from '../../../../api/annotations.ts';
import { annotate } from '../../../../domain/commands/annotate.ts';
import { deleteCluster } from '../../../../domain/commands/delete.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';
import { accepted, acceptedCluster, now } from '../support/clusters.ts';
import { actor } from '../support/commands.ts';
import { inPhase } from '../support/newest-operation.ts';

const deleting = accepted(deleteCluster(wholeCluster(), { actor, prepared: [] }, now));

test.each<[string, ClusterState, string, string]>([
  ['starts on an idle cluster', wholeCluster(), 'started', 'demo-delete-2'],
  ['starts during a create', acceptedCluster(), 'started', 'demo-delete-2'],
  ['starts again if the earlier one is Blocked', inPhase(deleting, 'Blocked'), 'started', 'demo-delete-3'],
  ['follows one that is running', deleting, 'attached', 'demo-delete-2'],
  ['follows one that has just succeeded', inPhase(deleting, 'Succeeded'), 'attached', 'demo-delete-2'],
  ['follows a create that was undone', inPhase(acceptedCluster(), 'Undone'), 'attached', 'demo-create-1'],
])('a delete %s', (_rule, state, result, operationId) => {
  expect(deleteCluster(state, { actor, prepared: [] }, now)).toMatchObject({ answer: { result, operationId } });
});

test('a delete that has not looked for data is refused', () => {
  expect(deleteCluster(wholeCluster(), { actor }, now)).toMatchObject({ refusal: 'Conflict' });
});

const change = (state: ClusterState, set: Annotations, remove: readonly string[] = []) =>
  accepted(annotate(state, { set, remove, actor: 'ada' }, now));

test('a protected cluster is not deleted until a user removes the annotation', () => {
  const guarded = change(acceptedCluster(), { [DELETION_PROTECTION_ANNOTATION]: 'true' });
  expect(deleteCluster(guarded, { actor: 'ada', prepared: [] }, now)).toMatchObject({ action: 'refuse', refusal: 'Conflict' });
  expect(deleteCluster(change(guarded, {}, [DELETION_PROTECTION_ANNOTATION]), { actor: 'ada', prepared: [] }, now).action).toBe('accept');
});
