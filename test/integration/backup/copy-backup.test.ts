import { spawnSync } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { createBackupCatalog } from '../../../activities/backup/backup-catalog.ts';
import { createBackupKey } from '../../../activities/backup/backup-key.ts';
import { createBackupCopyActivities } from '../../../activities/entry/backup-copy-activities.ts';
import { createDirectoryDestination } from '../../../activities/backup/directory-destination.ts';
import type { CommandRunner } from '../../../activities/seams/command-runner.ts';
import { recordOf } from '../../../stored/cluster-record.ts';
import { copiesFolder } from '../../../domain/backup/copy-backup.ts';
import { running } from '../../unit/domain/recovery/recoveries.ts';
import { demo, openBackups, run } from './open-backups.ts';

const key = createBackupKey(1);
const [older, newer] = ['20261121-100000-aaaaaa', '20261121-120000-aaaaaa'] as const;

/** Makes a cluster of three control planes and a worker, with Slipway on the first. Each host's folder is a local one. */
async function setUp() {
  const backups = await openBackups();
  const state = running(3, 1);
  const machines = state.machines.map((machine, index) => (index === 0 ? { ...machine, runsSlipway: true as const } : machine));
  const faults = new Map<string, 'silent' | 'cut off'>();
  const send: CommandRunner['send'] = async ({ machine }, script, { input }) => {
    if (faults.get(machine) === 'silent') throw new Error('no answer');
    const bytes = (await buffer(input)).subarray(0, faults.has(machine) ? 100 : undefined);
    const local = script.replaceAll(copiesFolder, join(backups.folder, machine));
    const { status, stderr } = spawnSync('sh', ['-c', local], { input: bytes, encoding: 'utf8' });
    return { exitCode: status ?? 1, stdout: '', stderr };
  };
  const records = { load: async () => recordOf({ ...state, machines }) };
  const { copyNewestBackup } = createBackupCopyActivities({ ...backups, records, runner: { send } });
  return {
    ...backups,
    faults,
    names: machines.map(({ name }) => name),
    copy: () => run(() => copyNewestBackup({ cluster: demo })),
    heldBy: async (machine = '') => {
      const catalog = createBackupCatalog(createDirectoryDestination({ path: join(backups.folder, machine), create: false }));
      return (await catalog.list(demo, new AbortController().signal)).backups.map(({ id }) => id);
    },
  };
}

test('two other control planes hold the newest backup, in a folder that serves as a destination', async () => {
  const { put, copy, copies, heldBy, names, folder } = await setUp();
  await put(key, older, 0);
  await copy();
  await put(key, newer, 1);
  for (const _ of [1, 2]) await copy();
  expect([await heldBy(names[1]), await heldBy(names[2])]).toEqual([[newer], [newer]]);
  expect(await copies.find(demo.uid)).toMatchObject({ id: newer, machines: [names[1], names[2]] });
  expect(await readdir(join(folder, names[1] ?? ''))).toContain('.slipway-backups');
});

test('a copy that arrives incomplete leaves the earlier one, and the next host gets the backup', async () => {
  const { put, copy, copies, heldBy, names, faults } = await setUp();
  const [, second = '', third = '', worker] = names;
  await put(key, older, 0);
  await copy();
  await put(key, newer, 1);
  faults.set(second, 'cut off').set(third, 'silent');
  await copy();
  expect([await heldBy(second), await heldBy(worker)]).toEqual([[older], [newer]]);
  const problem = `${second}: the copy arrived incomplete; ${third}: no answer`;
  expect(await copies.find(demo.uid)).toMatchObject({ machines: [worker], problem });
});
