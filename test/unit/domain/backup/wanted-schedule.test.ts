import { expect, test } from 'vitest';
import { DEFAULT_BACKUP_SCHEDULE } from '../../../../api/backup-schedule.ts';
import type { MachineInfrastructure } from '../../../../api/desired-cluster.ts';
import { warnOfNoSchedule } from '../../../../domain/backup/wanted-schedule.ts';
import { desired, now } from '../support/clusters.ts';

const on = (infrastructure: Partial<MachineInfrastructure>) => ({
  ...desired(),
  controlPlane: { ...desired().controlPlane, infrastructure: { extraMounts: [], ...infrastructure } },
});
const schedule = { name: 'demo', ...DEFAULT_BACKUP_SCHEDULE };

test('only a cluster on hosts that has a backup schedule from neither its manifest nor a command gets a warning', () => {
  const hosts = on({ ssh: {} });
  expect(warnOfNoSchedule({ desired: hosts })).toEqual([expect.stringMatching(/^cluster demo has no backup schedule/)]);
  expect(warnOfNoSchedule({ desired: { ...hosts, backupSchedule: schedule } })).toEqual([]);
  expect(warnOfNoSchedule({ desired: hosts, backupSchedule: { schedule, actor: 'ada', at: now } })).toEqual([]);
  expect([on({}), on({ inMemory: {} })].flatMap((each) => warnOfNoSchedule({ desired: each }))).toEqual([]);
});
