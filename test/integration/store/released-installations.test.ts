import { createReadStream, existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createBackupKeys } from '../../../activities/backup/backup-keys.ts';
import { readBackup, specificationToRestore } from '../../../activities/backup/read-backup.ts';
import { createInventory } from '../../../activities/hosts/inventory.ts';
import { createClusterRecords } from '../../../activities/store/cluster-records.ts';
import { listFleets, readFleet } from '../../../activities/store/fleet-records.ts';
import { migrateStore } from '../../../activities/store/migrate-store.ts';
import { unlockStore } from '../../../activities/store/unlock-store.ts';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { parseStoreAddress } from '../../../api/store-address.ts';
import { specificationHash } from '../../../domain/commands/apply.ts';
import { membersOf } from '../../../domain/fleet/fleet-state.ts';
import { findSpec } from '../../../domain/hosts/order.ts';
import { projectSteps } from '../../../domain/plan/project-steps.ts';
import { canonicalHash } from '../../../domain/rollout/canonical-hash.ts';
import { templateHash } from '../../../domain/rollout/machine-template.ts';
import { wantedPublished } from '../../../domain/rollout/published.ts';
import { rolloutId } from '../../../domain/rollout/wanted-templates.ts';
import { existingMachines } from '../../../domain/state/breakfix.ts';
import { currentOperation } from '../../../domain/state/cluster-state.ts';
import type { Machine } from '../../../domain/state/machine.ts';
import { stateOf, type ClusterRecord } from '../../../stored/cluster-record.ts';
import { openStore } from '../../../workers/open-store.ts';
import { restoreReleasedStore, unpackReleasedHome } from '../../e2e/harness/released-home.ts';
import { scratchOfTest } from '../../scratch.ts';
import { factsOf } from '../../unit/domain/rollout/support/on-hosts.ts';
import { startPostgres } from './postgres-server.ts';

/** The quick form of test/e2e/take-over.test.ts and test/full/take-over-midway.test.ts: it needs neither Temporal nor the simulator. */

async function addressOf(home: string): Promise<string> {
  if (!existsSync(join(home, 'store.sql'))) return join(home, 'store');
  const postgres = await startPostgres();
  onTestFinished(postgres.remove);
  return restoreReleasedStore(home, postgres);
}

/** Migrates an installation, and reads all its documents and backups, which checks them against their schemas. */
async function migrate(release: string) {
  const home = scratchOfTest();
  await unpackReleasedHome(release, home);
  const store = await openStore(parseStoreAddress(await addressOf(home), 'the address'));
  onTestFinished(store.close);
  const box = await unlockStore(store, { kind: 'file', path: join(home, 'keys', 'store.json'), create: false });
  const deps = { store, box, location: 'here', assertAlone: async () => undefined, keepCopy: async () => 'a copy' };
  expect(await migrateStore(deps)).toMatchObject({ from: 2, damaged: [] });

  const records = createClusterRecords(store);
  const clusters = await records.list();
  for (const { identity, revision, desired } of clusters) {
    expect((await records.listRevisions(identity.uid)).at(-1)).toMatchObject({ revision, desired });
    expect(await records.readJournal(identity.uid)).not.toEqual([]);
  }
  const fleets = await Promise.all((await listFleets(store)).map((name) => readFleet(store, name)));
  const keys = await createBackupKeys({ store, box, now: Date.now }).list();
  const paths = globSync(join(home, 'backups/*/*/*.slipway-backup')).toSorted();
  const backups = await Promise.all(paths.map((path) => readBackup({ object: createReadStream(path), where: path, keys })));
  return {
    clusters,
    backups,
    members: fleets.flatMap((fleet) => (fleet ? membersOf(fleet) : [])),
    inventory: createInventory({ store, box }),
  };
}

/** Returns the owner of each Machine that has other settings than the specification. */
const withOtherSettings = (desired: DesiredCluster, machines: readonly Machine[]): readonly string[] =>
  machines.filter((machine) => machine.template !== templateHash(desired, machine)).map(({ owner }) => owner);

/** Returns the kinds of the steps that are left if every approval is given. Records of 0.3.0 and earlier have no operations to plan for. */
function stepsLeft(record: ClusterRecord): readonly string[] {
  const state = stateOf(record);
  const operation = state && currentOperation(state);
  return state && operation ? projectSteps(state, operation.id, factsOf(state)).steps.map(({ kind }) => kind) : [];
}

test.for([
  ['8bf4e5a', 4, 0],
  ['8f7c8551', 5, 0],
  ['244a7d0f', 6, 0],
  ['d916cd7a', 8, 1],
  ['deb28ec8', 8, 1],
  ['a930135a', 8, 1],
] as const)('the installation of release %s migrates, and gives Slipway nothing new to do', async ([release, count, waiting]) => {
  const { clusters, backups, members } = await migrate(release);
  expect(clusters).toHaveLength(count);
  for (const { desired, machines, standing } of clusters) {
    expect(withOtherSettings(desired, existingMachines({ machines, ...standing }))).toEqual([]);
    // The upgrade of halfway has not begun, so its cluster still has the configuration of its Machines' version.
    const wanted = wantedPublished(desired, machines[0] ?? desired.controlPlane);
    expect(wanted).toMatchObject(standing?.published ?? wanted);
  }
  expect(clusters.filter(({ identity }) => !['halfway', 'blocked'].includes(identity.name)).flatMap(stepsLeft)).toEqual([]);

  expect(backups).not.toEqual([]);
  for (const backup of backups) expect(withOtherSettings(specificationToRestore(backup), backup.manifest.machines)).toEqual([]);

  const changes = members.flatMap(({ change, manifest, identity: { name } }) =>
    change === undefined ? [] : [{ ...change, manifest, name }],
  );
  expect(changes).toHaveLength(waiting);
  for (const change of changes) {
    const hash = canonicalHash(change.desired);
    const seenSpecification = specificationHash(clusters.find(({ identity }) => identity.name === change.name)?.desired);
    expect(change).toMatchObject({ hash, manifest: hash, seenSpecification });
  }
});

test('a change in place that 0.4.0 has left half done goes on in place, and hosts and orders on PostgreSQL stay with their cluster', async () => {
  const { clusters, backups, inventory } = await migrate('a930135a-hosts');
  const [metal, tuned] = clusters.toSorted((a, b) => a.identity.name.localeCompare(b.identity.name));
  if (metal === undefined || tuned === undefined) throw new Error('a cluster is missing');

  expect(withOtherSettings(tuned.desired, tuned.machines)).toEqual(['tuned-md-0', 'tuned-md-0']);
  expect(stepsLeft(tuned)).toEqual(['ConfigureMachine', 'ConfigureMachine']);
  const rollout = rolloutId(tuned.desired);
  expect(tuned.standing?.rollouts).toMatchObject({ approvals: [{ gate: 'control-plane', rollout }], ways: { rollout } });
  // The first backup precedes the change, and restores the settings that its Machines had.
  const outdatedAfterRecovery = backups.map((backup) => withOtherSettings(specificationToRestore(backup), backup.manifest.machines));
  expect(outdatedAfterRecovery).toEqual([[], ['tuned-md-0', 'tuned-md-0']]);

  expect(withOtherSettings(metal.desired, metal.machines)).toEqual([]);
  const claims = (await inventory.list()).map(({ host, claim }) => [host.pool, claim?.machine]);
  const [controlPlane, worker] = metal.machines;
  expect(claims).toEqual([
    ['cloud', worker?.name],
    ['racks', controlPlane?.name],
    ['racks', undefined],
  ]);
  const pools = await inventory.pools.list();
  const wanted = findSpec({ role: 'worker', requirements: { pool: 'cloud' } }, metal.identity, pools);
  expect(pools.flatMap(({ orders }) => orders)).toMatchObject([{ phase: 'ready', spec: { hash: wanted?.spec.hash } }]);
});

test('a rotation of keys that 0.4.0 has left half done has only its last phases left', async () => {
  const { clusters, backups } = await migrate('a930135a-rotation');
  expect(clusters.map(({ desired, machines }) => withOtherSettings(desired, machines))).toEqual([[]]);
  expect(clusters.map(stepsLeft)).toEqual([['RotateKeys', 'RotateKeys']]);
  expect(backups.map((backup) => withOtherSettings(specificationToRestore(backup), backup.manifest.machines))).toEqual([[], []]);
  expect(backups.map(({ manifest }) => manifest.sayings?.keys?.rotation?.phase)).toEqual([undefined, 'review']);
});
