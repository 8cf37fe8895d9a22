import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import type { CheckedBackup } from '../../../domain/recovery/checked-backup.ts';
import type { RecoverLostInput } from '../../../workflows/contracts/backup-contracts.ts';
import { workflowTypes } from '../../../workflows/contracts/contracts.ts';
import { note } from '../../e2e/harness/note.ts';
import { clusterHandle, namesOf, operationEnded, sendTo } from '../cluster-fixture.ts';
import { applyDesired, simulatedDesired } from '../simulated-world.ts';
import { useTemporal } from '../temporal.ts';
import { chooseKills } from './choose-faults.ts';
import { expectRestored } from './expect-restored.ts';
import { killIn, killKinds, type Fault } from './faults.ts';
import { createMatrixWorld, type MatrixWorld } from './matrix-world.ts';
import { rowOf } from './rows.ts';
import { untilAnswered } from './until-answered.ts';
import { anyAnswer } from '../simulator-calls.ts';

const seed = inject('faultMatrixSeed');
/** Activities that run only in a recovery, or have another task in it. */
const own = [
  'stopControlPlane',
  'setBackends',
  'deliverSnapshot',
  'runKubeadm restore',
  'waitForApiServer',
  'restoreKubeconfigs',
  'deleteLostNodes',
  'uncordonRestoredNodes',
  'resetForReuse',
  'markNodeNotReady',
  'removeFormerData',
];
const lifeTimeoutMs = 20 * 60_000;
const cluster = 'recovered';

const { env, ask } = useTemporal({ isShared: true });
let world: MatrixWorld;
let uid = '';
let backup: CheckedBackup;

const look = (done: (state: ClusterState) => boolean) => untilAnswered(world, cluster, done);

beforeAll(async () => {
  world = await createMatrixWorld(env());
  await createCluster();
}, lifeTimeoutMs);
afterAll(async () => world.remove());

async function createCluster(): Promise<void> {
  await applyDesired(env(), simulatedDesired(cluster, 3, 1));
  uid = (await look(operationEnded)).identity.uid;
  await world.write(uid, 'before');
  const taken = await ask(workflowTypes.backup, { cluster, origin: 'manual', actor: 'tester' });
  backup = await ask('checkBackup', { cluster, uid, id: taken.backup.id });
}

/** Writes a value that the backup does not have, and switches one of three members off for good, so that a recovery both reuses and replaces. */
async function loseMember(): Promise<readonly string[]> {
  await world.write(uid, 'after');
  const old = namesOf(await look(operationEnded), 'control-plane');
  for (const machine of old.slice(2)) {
    await world.simulator.call('control/setPower', { cluster: uid, machine, on: false }, anyAnswer());
  }
  return old;
}

const restorable = () => {
  const { etcdRevision: _revision, bytes: _bytes, ...rest } = backup;
  return rest;
};

async function recoverInPlace(): Promise<string> {
  const survey = await ask('surveyRecovery', { ...(await look(operationEnded)), backup });
  return (await sendTo(clusterHandle(env(), cluster))('recover', { backup: restorable(), survey })).operationId;
}

/** Removes the cluster from Temporal and from the store, keeping only the backup key, and then recovers it from its backup. */
async function recoverLost(): Promise<string> {
  await clusterHandle(env(), cluster).terminate('its database is lost');
  for (const prefix of [`clusters/${uid}/`, `names/${cluster}/`]) {
    for (const key of await world.store.list(prefix)) await world.store.delete(key);
  }
  const input: RecoverLostInput = { name: cluster, uid, backup: restorable(), changes: [], actor: 'tester' };
  return (await ask(workflowTypes.recoverLost, input)).operationId;
}

/** Checks a cluster after its recovery, whichever workers were killed. */
async function expectRecovered(operationId: string, old: readonly string[]): Promise<void> {
  const { machines } = await expectRestored(world, cluster, operationId, 3);
  expect(machines.map(({ name }) => name).filter((name) => old.includes(name))).toEqual(old.slice(0, 2));
}

async function strike(faults: readonly Fault[]): Promise<void> {
  await world.worker.forget();
  await world.worker.arm(faults);
}

/** These recoveries run in a single test, because each one starts from the cluster that the previous one has left. */
test(
  `a recovery completes even if the Temporal worker is killed in every activity, seed ${seed}`,
  { timeout: (killKinds.length + 1) * lifeTimeoutMs },
  async () => {
    let old = await loseMember();
    await strike([]);
    await expectRecovered(await recoverInPlace(), old);
    const runs = new Map(world.worker.ran);
    expect([...runs.keys()]).toEqual(expect.arrayContaining(own));
    expect([...runs.keys()].filter((subject) => rowOf(subject) === undefined)).toEqual([]);

    for (const life of killKinds.keys()) {
      old = await loseMember();
      const kills = chooseKills(runs, seed, life);
      note(`recovery, life ${life}, seed ${seed} (SLIPWAY_TEST_SEED repeats it): ${kills.length} kills`);
      await strike(kills);
      await expectRecovered(await recoverInPlace(), old);
      expect(world.worker.pending().map(({ subject }) => subject)).toEqual([]);
    }
  },
);

test('a lost cluster is recovered from the same backup again and again, with killed workers', { timeout: lifeTimeoutMs }, async () => {
  for (const kind of killKinds) {
    const old = await loseMember();
    note(`recovery of a cluster that nobody knows any more: ${kind}`);
    await strike(['seedCluster', 'ensureInfrastructure', 'runKubeadm restore'].map((subject) => killIn(subject, kind, 20)));
    await expectRecovered(await recoverLost(), old);
    expect(world.worker.pending().map(({ subject }) => subject)).toEqual([]);
  }
});
