import { expect, onTestFinished, test, vi } from 'vitest';
import { createWorkflowKeeper } from '../../../activities/continuation/workflow-keeper.ts';
import type { WorkflowRun, WorkflowRuns } from '../../../activities/temporal/workflow-runs.ts';
import { recordOf } from '../../../stored/cluster-record.ts';
import { machinesIn, clusterWith } from '../../unit/domain/support/clusters.ts';
import { openTestStore } from '../store/open-store.ts';

const idOf = (name: string): string => `cluster/${name}`;
const unused = () => Promise.reject(new Error('not part of this test'));

/** Stores idle clusters, each with a running workflow. Deleting from `open` ends a workflow, and `listed` is Temporal's list. */
async function keeperOf(count: number) {
  const { store, records, installation } = await openTestStore();
  const base = clusterWith(machinesIn({ 'cp-1': 'Running' }));
  const states = Array.from({ length: count }, (_, index) => ({
    ...base,
    identity: { installation, name: `c${index}`, uid: `uid-${index}` },
  }));
  await Promise.all(states.flatMap((state) => [records.takeName(state.identity.name, state.identity.uid), records.save(recordOf(state))]));
  const open = new Map(
    states.map(({ identity: { name, uid }, version }): [string, WorkflowRun] => {
      const ids = { workflowId: idOf(name), runId: uid, type: 'cluster' };
      return [idOf(name), { ...ids, isOpen: true, generation: 'same', dataVersion: 0, restsAt: `${uid}/${version}` }];
    }),
  );
  const listed = new Map(open);
  const runs = {
    listOpen: async () => [...listed.values()],
    find: vi.fn<WorkflowRuns['find']>(async (id) => open.get(id)),
    begin: vi.fn<WorkflowRuns['begin']>(),
    readLastInput: async () => ({ input: {}, isDone: true, updates: [] }),
    readArguments: unused,
    end: unused,
  } satisfies WorkflowRuns;
  const keeper = createWorkflowKeeper({
    store,
    records,
    runs,
    now: Date.now,
    marks: { read: unused, write: unused },
    serves: () => false,
    repeated: [],
    isSuperseded: async () => false,
    listDamaged: async () => [],
    startOwn: async () => undefined,
    workflow: { type: 'cluster', idOf, steps: [] },
    fleets: { store, runs, workflow: { type: 'fleet', idOf: (name) => `fleet/${name}` } },
    findAdoptable: unused,
    forget: unused,
    warn: () => undefined,
  });
  return { keeper, runs, open, listed, lookedUp: () => new Set(runs.find.mock.calls.flat()).size };
}

test('a worker starts after it has checked a few of many idle clusters, and checks the others afterwards', async () => {
  const { keeper, lookedUp } = await keeperOf(120);
  const keepContinuing = await keeper.start();
  expect(lookedUp()).toBe(20);
  const stopped = new AbortController();
  const continuing = keepContinuing(stopped.signal, (round) => round());
  onTestFinished(() => (stopped.abort(), continuing));
  await expect.poll(lookedUp, { timeout: 30_000 }).toBe(120);
});

test("among a few clusters, a workflow is missed although Temporal's list still has it", async () => {
  const { keeper, open } = await keeperOf(3);
  await keeper.start();
  open.delete('cluster/c1');
  expect(await keeper.listUnmanaged()).toMatchObject([{ subject: 'cluster/c1' }]);
  expect((await keeper.continueAll()).continued).toMatchObject([{ subject: 'cluster/c1', reason: 'it had no workflow' }]);
});

test("among many clusters, only the workflows that Temporal's list lacks are looked up", async () => {
  const { keeper, runs, open, listed, lookedUp } = await keeperOf(120);
  await keeper.start();
  runs.find.mockClear();
  for (const each of [open, listed]) each.delete('cluster/c77');
  listed.delete('cluster/c78');
  expect(await keeper.listUnmanaged()).toMatchObject([{ subject: 'cluster/c77' }]);
  expect((await keeper.continueAll()).continued).toMatchObject([{ subject: 'cluster/c77' }]);
  expect(lookedUp()).toBe(2);
});
