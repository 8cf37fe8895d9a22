import { ApplicationFailure } from '@temporalio/common';
import { expect, test } from 'vitest';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { countCalls, desiredCluster, operationOf, positions } from './cluster-fixture.ts';
import { createFakeWorld } from './fake-activities.ts';
import { useClusters } from './use-clusters.ts';

const { startWorld, create } = useClusters();

const resourceSets = [{ name: 'tools', strategy: 'ApplyOnce', resources: [] }] as const;
const applied = { warnings: ['deprecated'], hasWorkloads: true, hasNetwork: false };

const warningsOf = ({ steps }: ClusterState) =>
  steps.flatMap(({ kind, phases }) => phases.flatMap(({ warnings = [] }) => warnings.map((warning) => `${kind}: ${warning}`)));

test('workloads of a set are awaited after all Nodes, and a failure of that wait is only a warning', async () => {
  await using world = await startWorld(createFakeWorld({ host: { applyResourceSet: async () => applied } }));
  world.failing.set('waitForResourceSets', () => ApplicationFailure.nonRetryable('no answer', 'ApiUnreachableError'));
  const state = await create({ ...desiredCluster('unchecked', 1, 1), resourceSets });
  expect(operationOf(state).phase).toBe('Succeeded');
  expect(countCalls(world, 'waitForResourceSets')).toBe(1);
  expect(positions(world, 'waitForResourceSets')[0]).toBeGreaterThan(Math.max(...positions(world, 'waitForNode')));
  expect(warningsOf(state)).toEqual([
    'InstallAddons: deprecated',
    expect.stringMatching(/^AwaitResourceSets: .* not be checked: no answer/),
  ]);
});

test('a set that brings the network is also watched at once, because no Node becomes Ready without it', async () => {
  const host = {
    applyResourceSet: async () => ({ ...applied, warnings: [], hasNetwork: true }),
    waitForResourceSets: async ({ untilNodeReady }: { untilNodeReady: boolean }) => ({ left: [untilNodeReady ? 'early' : 'late'] }),
  };
  await using _world = await startWorld(createFakeWorld({ host }));
  const state = await create({ ...desiredCluster('network', 1, 0), resourceSets, networkAddon: 'provided' });
  expect(operationOf(state).phase).toBe('Succeeded');
  expect(warningsOf(state)).toEqual(['InstallAddons: early', 'AwaitResourceSets: late']);
});

test('a change of the sets tells the delivery what they were, and only once', async () => {
  const seen: unknown[] = [];
  const applyResourceSet = async ({ earlierSets }: { earlierSets?: unknown }) => {
    seen.push(earlierSets);
    return { warnings: [], hasWorkloads: false, hasNetwork: false };
  };
  await using _world = await startWorld(createFakeWorld({ host: { applyResourceSet } }));
  const desired = { ...desiredCluster('changed-sets', 1, 0), resourceSets };
  await create(desired);
  const state = await create({ ...desired, resourceSets: [{ ...resourceSets[0], name: 'other' }] });
  expect(seen).toEqual([[], [resourceSets]]);
  expect(state.earlierSets).toBeUndefined();
});
