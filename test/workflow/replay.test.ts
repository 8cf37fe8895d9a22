import { readFile } from 'node:fs/promises';
import { historyToJSON } from '@temporalio/common/proto-utils';
import { expect, test } from 'vitest';
import { desiredCluster, withWorkers } from './cluster-fixture.ts';
import { createFakeWorld } from './fake-activities.ts';
import { replay } from './replay-histories.ts';
import { useClusters } from './use-clusters.ts';
import { workflowBundle } from './workflow-bundle.ts';

const { env, create, handleOf } = useClusters();

const replayed = (text: string): Promise<readonly string[]> => replay([{ workflowId: 'cluster/ordered', history: JSON.parse(text) }]);

test("replaying a workflow history with altered activities fails, which proves that the tests' replay check detects nondeterminism", async () => {
  const history = await withWorkers(env(), createFakeWorld(), async () => {
    await create(desiredCluster('ordered', 1, 0));
    return historyToJSON(await handleOf('ordered').fetchHistory());
  });
  expect(await replayed(history)).toEqual([]);
  const turned = history.replaceAll('"ensureInfrastructure"', '"provisionMachine"');
  expect(turned).not.toBe(history);
  expect(await replayed(turned)).toEqual([expect.stringContaining('DeterminismViolationError')]);
});

test("the workflows' bundle has no helper functions in place of object spreads and private fields", async () => {
  const code = await readFile(workflowBundle().codePath, 'utf8');
  expect(/function (_object_spread|_class_private_field_get)\(/.exec(code)?.[1]).toBeUndefined();
});
