import { expect } from 'vitest';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { operationEnded, operationOf } from '../cluster-fixture.ts';
import type { MatrixWorld } from './matrix-world.ts';
import { readHeld } from './snapshot.ts';
import { untilAnswered } from './until-answered.ts';

/** Waits until a recovery has ended, and checks that etcd has the key written before the backup but not the one written after it. */
export async function expectRestored(world: MatrixWorld, cluster: string, operationId: string, members: number): Promise<ClusterState> {
  const state = await untilAnswered(
    world,
    cluster,
    (seen) => operationOf(seen).id === operationId && (operationEnded(seen) || operationOf(seen).phase === 'Blocked'),
  );
  expect(operationOf(state)).toMatchObject({ verb: 'recover', phase: 'Succeeded' });
  expect(state.recovery).toBeUndefined();
  const { uid } = state.identity;
  const names = state.machines.map(({ name }) => name).toSorted();
  const held = await readHeld(world.simulator, uid);
  expect(held.etcd.values).toMatchObject({ before: 'before' });
  expect(held.etcd.values).not.toHaveProperty('after');
  expect(held.etcd.members.map(({ learner }) => learner)).toEqual(Array(members).fill(false));
  expect(held.machines.map(({ name }) => name).toSorted()).toEqual(names);
  expect(held.nodes.map(({ name }) => name).toSorted()).toEqual(names);
  expect(Object.keys(held.ports).toSorted()).toEqual([...names, 'apiServer'].toSorted());
  await untilTrue('the journal to have its end', async () =>
    (await world.records.readJournal(uid)).some(({ id }) => id === `${operationId}/ended`),
  );
  return state;
}
