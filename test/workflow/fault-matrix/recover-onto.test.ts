import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import { z } from 'zod';
import { draw } from '../../../simulator/rules/random.ts';
import type { RecoverOntoInput } from '../../../workflows/contracts/backup-contracts.ts';
import { workflowTypes } from '../../../workflows/contracts/contracts.ts';
import { note } from '../../e2e/harness/note.ts';
import { until } from '../../e2e/harness/until.ts';
import { operationEnded, operationOf } from '../cluster-fixture.ts';
import { applyDesired, simulatedDesired } from '../simulated-world.ts';
import { useTemporal } from '../temporal.ts';
import { createMatrixWorld, type MatrixWorld } from './matrix-world.ts';
import { rowOf } from './rows.ts';
import { readHeld, readRecords } from './snapshot.ts';
import type { ResultOf } from '../../../cli/temporal/run-workflow.ts';
import { untilAnswered } from './until-answered.ts';

const seed = inject('faultMatrixSeed');
/** Kinds of faults. The scenario runs once for each, so that every activity is killed in every way. */
const kinds = ['killed before', 'killed during', 'killed after'] as const;
/** Activities that run when a cluster is made from a backup, but not in an ordinary create. */
const own = [
  'isSourceServing',
  'seedNewCluster',
  'concludeSeed',
  'deliverSnapshot',
  'runKubeadm restore',
  'moveEndpoint',
  'deleteLostNodes',
];
const lifeTimeoutMs = 20 * 60_000;
const old = 'original';

const { env, ask } = useTemporal();
let world: MatrixWorld;
let source: ResultOf<'checkSource'>;

const write = (cluster: string, key: string) =>
  world.simulator.call('control/write', { cluster, key, value: key }, { signal: AbortSignal.timeout(5000), answer: z.unknown() });

beforeAll(async () => {
  world = await createMatrixWorld(env());
  await applyDesired(env(), simulatedDesired(old, 1, 1));
  const { uid } = (await untilAnswered(world, old, operationEnded)).identity;
  await write(uid, 'before');
  const { backup } = await ask(workflowTypes.backup, {
    cluster: old,
    origin: 'manual',
    actor: 'tester',
  });
  await write(uid, 'after');
  source = await ask('checkSource', { name: 'any', from: old, id: backup.id });
});
afterAll(async () => world.remove());

async function recoverOnto(name: string): Promise<void> {
  const input: RecoverOntoInput = { name, checked: source.checked, allowClone: true, changes: [], actor: 'tester' };
  const { operationId } = await Promise.race([ask(workflowTypes.recoverOnto, input), world.worker.broken]);
  const state = await untilAnswered(
    world,
    name,
    (seen) => operationOf(seen).id === operationId && (operationEnded(seen) || operationOf(seen).phase === 'Blocked'),
  );
  expect(operationOf(state)).toMatchObject({ verb: 'recover', phase: 'Succeeded' });
  const { uid } = state.identity;
  const names = state.machines.map(({ name: machine }) => machine).toSorted();
  const held = await readHeld(world.simulator, uid);
  expect(held.etcd.values).toMatchObject({ before: 'before' });
  expect(held.etcd.values).not.toHaveProperty('after');
  expect(held.etcd.members.map(({ learner }) => learner)).toEqual([false]);
  expect(held.machines.map(({ name: machine }) => machine).toSorted()).toEqual(names);
  expect(held.nodes.map(({ name: machine }) => machine).toSorted()).toEqual(names);
  expect(Object.keys(held.ports).toSorted()).toEqual([...names, 'apiServer'].toSorted());
  await until('the journal to have its end', async () => {
    const { journal } = await readRecords(world, { name, uid });
    return journal.some(({ id }) => id === `${operationId}/ended`) ? true : undefined;
  });
  // Only one cluster has this name, and a later apply finds its UID.
  expect((await world.records.listByName(name)).map((one) => one.uid)).toEqual([uid]);
  expect(await world.records.reserveUid(name)).toBe(uid);
}

test(
  `a cluster is made from another's backup whichever activity the worker is killed in, seed ${seed}`,
  { timeout: (kinds.length + 1) * lifeTimeoutMs },
  async () => {
    await world.worker.forget();
    await recoverOnto('in-peace');
    const runs = new Map(world.worker.ran);
    expect([...runs.keys()]).toEqual(expect.arrayContaining(own));
    expect([...runs.keys()].filter((subject) => rowOf(subject) === undefined)).toEqual([]);
    for (const life of kinds.keys()) {
      const kills = [...runs].map(([subject, [typical = 0]]) => {
        const kind = kinds[(Math.floor(draw(seed, subject) * kinds.length) + life) % kinds.length] ?? 'killed before';
        return { subject, kind, afterMs: Math.round(draw(seed, `${subject}/${life}/moment`) * typical), late: false, endless: false };
      });
      note(`a cluster from a backup, life ${life}, seed ${seed} (SLIPWAY_TEST_SEED repeats it): ${kills.length} kills`);
      await world.worker.forget();
      await world.worker.arm(kills);
      await recoverOnto(`life-${life}`);
      expect(world.worker.pending().map(({ subject }) => subject)).toEqual([]);
    }
  },
);
