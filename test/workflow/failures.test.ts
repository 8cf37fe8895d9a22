import { ApplicationFailure } from '@temporalio/common';
import { expect, test } from 'vitest';
import { DEFAULT_BACKUP_SCHEDULE } from '../../api/backup-schedule.ts';
import { clusterConditions } from '../../domain/status/cluster-conditions.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { clusterBlockedKey, clusterHealthyKey } from '../../workflows/contracts/search-attributes.ts';
import { countCalls, desiredCluster, operationEnded, operationOf, poolOf } from './cluster-fixture.ts';
import { createFakeWorld } from './fake-activities.ts';
import { useClusters } from './use-clusters.ts';

const { startWorld, startWithCluster, apply, send, until, untilEnded, handleOf } = useClusters();
const scale = (name: string, replicas: number) => send(name, 'scale', { owner: poolOf(name), replicas });
const pause = (name: string, paused: boolean) => send(name, 'pause', { paused });
const hasFailures = ({ failures }: ClusterState): boolean => failures !== undefined;
/** Creates an error that Temporal does not retry. */
const final = () => ApplicationFailure.nonRetryable('that can never be', 'RecordConflictError');
const managed = (state: ClusterState) => clusterConditions(state).conditions.find(({ type }) => type === 'Managed');

test('a cluster that cannot be observed reports this, accepts commands, and continues when it can be observed again', async () => {
  await using world = await startWithCluster('blind', 1, 2);
  world.failing.set('observePlanFacts', final);
  await scale('blind', 1);

  const failing = await until('blind', hasFailures);
  expect(failing.failures).toMatchObject([{ chore: 'plan', evidence: { error: 'RecordConflictError', message: 'that can never be' } }]);
  expect(managed(failing)).toMatchObject({ status: 'False', reason: 'RecordConflictError' });
  expect(operationOf(failing).phase).toBe('Running');
  const described = await handleOf('blind').describe();
  expect(described.status.name).toBe('RUNNING');
  await expect.poll(async () => (await handleOf('blind').describe()).typedSearchAttributes.get(clusterHealthyKey)).toBe(false);
  expect(described.typedSearchAttributes.get(clusterBlockedKey)).toBe(false);

  const looked = countCalls(world, 'observePlanFacts');
  await expect.poll(() => countCalls(world, 'observePlanFacts')).toBeGreaterThan(looked);
  const since = failing.failures?.[0]?.since;
  expect((await until('blind', hasFailures)).failures?.[0]?.since).toBe(since);

  expect((await pause('blind', true)).result).toBe('started');
  // Slipway does not observe a paused cluster, so it clears the recorded observation failure.
  await until('blind', (state) => !hasFailures(state));
  world.failing.clear();
  await pause('blind', false);
  const state = await untilEnded('blind');
  expect(operationOf(state).phase).toBe('Succeeded');
  expect(state.machines).toHaveLength(2);
  expect(managed(state)).toBeUndefined();
});

test("a cluster's workflow that cannot look up the outcome of its steps retries until it can", async () => {
  await using world = await startWorld();
  world.failing.set('lookUpSteps', final);
  world.hanging.add('runKubeadm init');
  await apply(desiredCluster('forgetful', 1, 1), { continueAsNewEveryPass: true });
  await until('forgetful', ({ steps }) => steps.some(({ kind, state }) => kind === 'InitControlPlane' && state === 'Running'));
  // Pausing makes the cluster's workflow continue as new, so its new run must look up the step that the previous run started.
  await pause('forgetful', true);
  const failing = await until('forgetful', hasFailures);
  expect(failing.failures).toMatchObject([{ chore: 'find steps' }]);
  expect((await handleOf('forgetful').describe()).status.name).toBe('RUNNING');
  await pause('forgetful', false);
  world.failing.clear();
  world.hanging.clear();
  const state = await until('forgetful', (seen) => operationEnded(seen) && !hasFailures(seen));
  expect(operationOf(state).phase).toBe('Succeeded');
});

test('a backup schedule that cannot be set delays nothing else', async () => {
  let problem: Error | undefined = final();
  const syncBackupSchedule = async () => {
    if (problem !== undefined) throw problem;
  };
  await using _world = await startWorld(createFakeWorld({ control: { syncBackupSchedule } }));
  await apply({ ...desiredCluster('unkept', 1, 1), backupSchedule: { ...DEFAULT_BACKUP_SCHEDULE, name: 'often' } });
  const state = await until('unkept', (seen) => operationEnded(seen) && hasFailures(seen));
  expect(operationOf(state).phase).toBe('Succeeded');
  expect(state.failures).toMatchObject([{ chore: 'keep the backup schedule' }]);
  problem = undefined;
  await until('unkept', (seen) => !hasFailures(seen));
});
