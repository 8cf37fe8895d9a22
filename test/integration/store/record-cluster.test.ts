import { expect, test } from 'vitest';
import { createRecordActivities } from '../../../activities/entry/record-activities.ts';
import { startOperation } from '../../../domain/state/accept-command.ts';
import { scale } from '../../../domain/commands/scale.ts';
import { newCluster } from '../../../domain/state/new-cluster.ts';
import { scratchOfTest } from '../../scratch.ts';
import { accepted } from '../../unit/domain/support/clusters.ts';
import { openTestStore } from './open-store.ts';
import { sampleDesired } from './sample-records.ts';
import { stateOf } from '../../../stored/cluster-record.ts';
import { StaleWorkflowError } from '../../../activities/store/errors.ts';
import { annotate } from '../../../domain/commands/annotate.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';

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
  const scaled = { ...accepted(scale(rested, request, now + 1)), version: created.version + 2 };
  const later = await openWorker(directory);
  await later.activities.recordCluster({ state: scaled, journal: [] });
  await later.activities.recordCluster({ state: scaled, journal: [] });
  expect(await records.listRevisions('uid-1')).toMatchObject([
    { revision: 1, actor: 'ada@laptop', reason: '', desired: { machineDeployments: [{ replicas: 2 }] } },
    { revision: 2, actor: 'bob@desk', reason: 'more to do', at: now + 1, desired: { machineDeployments: [{ replicas: 5 }] } },
  ]);
});

test('the record has the whole state', async () => {
  const { activities, records, created } = await openWorker(scratchOfTest());
  const state = { ...created, paused: { actor: 'ada@laptop', at: now }, previous: created.desired };
  await activities.recordCluster({ state, journal: [], after: 0 });
  const record = await records.load('uid-1');
  expect(record && stateOf(record)).toEqual(state);
  expect(record?.standing).toEqual({ paused: state.paused });
});

test('the store accepts a repeated save, and refuses a workflow that does not know its record', async () => {
  const { activities, created } = await openWorker(scratchOfTest());
  const save = (state: ClusterState, after: number) => activities.recordCluster({ state, journal: [], after });
  const paused = { ...created, version: 7, paused: { actor: 'ada@laptop', at: now } };
  await save(paused, 0);
  await save(paused, 0);
  for (const version of [6, 7, 8]) await expect(save({ ...created, version }, 5)).rejects.toThrow(StaleWorkflowError);
  await save({ ...paused, version: 8 }, 7);
});

test('an annotation of the cluster is saved by a worker that has not seen its revision', async () => {
  const directory = scratchOfTest();
  const { activities, records, created } = await openWorker(directory);
  await activities.recordCluster({ state: created, journal: [] });
  const annotated = accepted(annotate(created, { actor: 'ada', set: { 'slipway.dev/deletion-protection': 'true' }, remove: [] }, now));
  const state = { ...annotated, version: created.version + 1 };
  await (await openWorker(directory)).activities.recordCluster({ state, journal: [], after: created.version });
  expect((await records.load('uid-1'))?.desired).toEqual(state.desired);
});

test('a revision that no record refers to is replaced', async () => {
  const { activities, records, created } = await openWorker(scratchOfTest());
  await activities.recordCluster({ state: created, journal: [] });
  await records.saveRevision('uid-1', 2, { desired: sampleDesired({ replicas: 9 }), actor: 'lost', reason: '', at: now });
  await activities.recordCluster({ state: { ...created, version: 9, revision: 2 }, journal: [], after: created.version });
  expect((await records.listRevisions('uid-1'))[1]?.desired).toEqual(created.desired);
});
