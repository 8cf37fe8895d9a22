import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import type { RecoverOntoInput } from '../../../workflows/contracts/backup-contracts.ts';
import { workflowTypes } from '../../../workflows/contracts/contracts.ts';
import { note } from '../../e2e/harness/note.ts';
import { applyClosedWebhook, closedWebhook, readWebhooks } from '../closed-webhook.ts';
import { operationEnded } from '../cluster-fixture.ts';
import { applyDesired, simulatedDesired } from '../simulated-world.ts';
import { useTemporal } from '../temporal.ts';
import { chooseKills } from './choose-faults.ts';
import { expectRestored } from './expect-restored.ts';
import { killKinds } from './faults.ts';
import { createMatrixWorld, type MatrixWorld } from './matrix-world.ts';
import { rowOf } from './rows.ts';
import type { ResultOf } from '../../../client/temporal/run-workflow.ts';
import { untilAnswered } from './until-answered.ts';

const seed = inject('faultMatrixSeed');
/** Activities that run when a cluster is made from a backup, but not in an ordinary create. */
const own = [
  'isSourceServing',
  'seedNewCluster',
  'concludeSeed',
  'deliverSnapshot',
  'runKubeadm restore',
  'moveEndpoint',
  'setWebhooksAside',
  'putWebhooksBack',
  'restoreKubeconfigs',
  'deleteLostNodes',
  'uncordonRestoredNodes',
];
const lifeTimeoutMs = 20 * 60_000;
const old = 'original';

const { env, ask } = useTemporal();
let world: MatrixWorld;
let source: ResultOf<'checkSource'>;

beforeAll(async () => {
  world = await createMatrixWorld(env());
  await applyDesired(env(), simulatedDesired(old, 1, 1));
  const { uid } = (await untilAnswered(world, old, operationEnded)).identity;
  await world.write(uid, 'before');
  await applyClosedWebhook(world.simulator, uid);
  const { backup } = await ask(workflowTypes.backup, {
    cluster: old,
    origin: 'manual',
    actor: 'tester',
  });
  await world.write(uid, 'after');
  source = await ask('checkSource', { name: 'any', from: old, id: backup.id });
});
afterAll(async () => world.remove());

async function recoverOnto(name: string): Promise<void> {
  const input: RecoverOntoInput = { name, checked: source.checked, allowClone: true, changes: [], actor: 'tester' };
  const { operationId } = await Promise.race([ask(workflowTypes.recoverOnto, input), world.worker.broken]);
  const { uid } = (await expectRestored(world, name, operationId, 1)).identity;
  expect(await readWebhooks(world.simulator, uid)).toEqual([closedWebhook]);
  // Only one cluster has this name, and a later apply finds its UID.
  expect((await world.records.listByName(name)).map((one) => one.uid)).toEqual([uid]);
  expect(await world.records.reserveUid(name)).toBe(uid);
}

test(
  `a new cluster is restored from a backup even if the Temporal worker is killed in every activity, seed ${seed}`,
  { timeout: (killKinds.length + 1) * lifeTimeoutMs },
  async () => {
    await world.worker.forget();
    await recoverOnto('in-peace');
    const runs = new Map(world.worker.ran);
    expect([...runs.keys()]).toEqual(expect.arrayContaining(own));
    expect([...runs.keys()].filter((subject) => rowOf(subject) === undefined)).toEqual([]);
    for (const life of killKinds.keys()) {
      const kills = chooseKills(runs, seed, life);
      note(`a cluster from a backup, life ${life}, seed ${seed} (SLIPWAY_TEST_SEED repeats it): ${kills.length} kills`);
      await world.worker.forget();
      await world.worker.arm(kills);
      await recoverOnto(`life-${life}`);
      expect(world.worker.pending().map(({ subject }) => subject)).toEqual([]);
    }
  },
);
