import { expect, test } from 'vitest';
import { createRecordActivities } from '../../../activities/store/record-activities.ts';
import { startOperation } from '../../../domain/state/accept-command.ts';
import { scale } from '../../../domain/commands/scale.ts';
import { newCluster } from '../../../domain/state/new-cluster.ts';
import { scratchOfTest } from '../../scratch.ts';
import { accepted } from '../../unit/domain/support/clusters.ts';
import { openTestStore } from './open-store.ts';
import { sampleDesired } from './sample-records.ts';

const owner = { role: 'worker', name: 'demo-md-0' } as const;
const now = Date.UTC(2026, 10, 21);

/** Opens a worker's activities for a store. Each call simulates a different worker. */
async function openWorker(folder: string) {
  const { store, records, secrets } = await openTestStore(folder);
  const schedules = { remove: async () => undefined };
  const activities = createRecordActivities(
    { records, secrets, schedules, patchSchedules: { remove: async () => undefined }, now: () => now },
    { find: async () => undefined },
  );
  const cluster = newCluster({ placement: { installation: store.id, uid: 'uid-1', host: 'local' }, desired: sampleDesired(), now });
  return { records, activities, created: startOperation(cluster, { verb: 'create', actor: 'ada@laptop', onFailure: 'block', now }) };
}

test('the store keeps each accepted specification with its author and reason, whichever Temporal worker records it', async () => {
  const directory = scratchOfTest();
  const { activities, records, created } = await openWorker(directory);
  await activities.recordCluster({ state: created, journal: [] });
  await activities.recordCluster({ state: { ...created, version: created.version + 1 }, journal: [] });
  const request = { owner, replicas: 5, actor: 'bob@desk', reason: 'more to do' };
  expect(scale(created, request, now + 1).action).toBe('refuse');
  const rested = { ...created, operations: created.operations.map((operation) => ({ ...operation, phase: 'Succeeded' as const })) };
  const scaled = accepted(scale(rested, request, now + 1));
  const later = await openWorker(directory);
  await later.activities.recordCluster({ state: scaled, journal: [] });
  await later.activities.recordCluster({ state: scaled, journal: [] });
  expect(await records.listRevisions('uid-1')).toMatchObject([
    { revision: 1, actor: 'ada@laptop', reason: '', desired: { machineDeployments: [{ replicas: 2 }] } },
    { revision: 2, actor: 'bob@desk', reason: 'more to do', at: now + 1, desired: { machineDeployments: [{ replicas: 5 }] } },
  ]);
});

test('the store refuses a second writer with another specification under the same revision', async () => {
  const directory = scratchOfTest();
  const { activities, created } = await openWorker(directory);
  await activities.recordCluster({ state: created, journal: [] });
  const other = await openWorker(directory);
  const state = { ...created, version: created.version + 1, desired: sampleDesired({ replicas: 9 }) };
  await expect(other.activities.recordCluster({ state, journal: [] })).rejects.toThrow('another specification');
});
