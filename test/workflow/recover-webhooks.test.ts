import { expect, test } from 'vitest';
import { workflowTypes } from '../../workflows/contracts/contracts.ts';
import { applyClosedWebhook, closedWebhook, readWebhooks } from './closed-webhook.ts';
import { applyObjects, simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { ask, startSimulation, send, until } = useClusters();

test("a recovery waits for a webhook's Pod, and a cancel puts the webhook back unchanged", async () => {
  const name = 'sim-hooked';
  await using world = await startSimulation(50);
  const created = await world.create(simulatedDesired(name, 1, 0));
  const { uid } = created.identity;
  await applyClosedWebhook(world.client, uid);
  await applyObjects(world, uid, {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'policy' },
    spec: { selector: { app: 'engine' } },
  });
  await ask(workflowTypes.backup, { cluster: name, origin: 'manual', actor: 'tester' });
  const backup = await ask('checkBackup', { cluster: name, uid });
  const { operationId } = await send(name, 'recover', { backup, survey: await ask('surveyRecovery', { ...created, backup }) });
  await until(name, ({ steps }) => steps.some(({ kind }) => kind === 'PutWebhooksBack'));
  const [closed, ...others] = closedWebhook.webhooks;
  const matchConditions = [{ name: 'slipway.dev/recovery', expression: expect.stringContaining('"engine"') }];
  expect(await readWebhooks(world.client, uid)).toEqual([{ ...closedWebhook, webhooks: [{ ...closed, matchConditions }, ...others] }]);

  await send(name, 'cancel', { operationId });
  const { operations } = await until(name, ({ webhooksAside }) => webhooksAside === undefined);
  expect(operations.at(-1)?.phase).toBe('Cancelled');
  expect(await readWebhooks(world.client, uid)).toEqual([closedWebhook]);
});
