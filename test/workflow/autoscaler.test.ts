import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createLedger } from '../../activities/autoscaler/ledger.ts';
import { openFileStore } from '../../activities/store/file-store.ts';
import { inputOf } from '../../domain/autoscaler/read/input-of.ts';
import { NO_MEMORY } from '../../domain/autoscaler/memory.ts';
import { hostTaskQueue, workflowTypes, type AutoscaleInput, type AutoscaleResult } from '../../workflows/contracts/contracts.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { operationEnded } from './cluster-fixture.ts';
import { simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';
import { growing, waitingPods } from './waiting-pods.ts';

const { env, startSimulation, until, untilEnded } = useClusters();
test('an autoscaler decision starts its own operation, and repeating the decision changes nothing', async () => {
  const name = 'sim-autoscaler';
  await using world = await startSimulation(50);
  const state = await world.create(growing(simulatedDesired(name, 1, 1)));
  const { identity: cluster, host, machines, desired } = state;
  const [group = ''] = desired.machineDeployments.map((deployment) => deployment.name);
  const [worker = ''] = machines.filter(({ role }) => role === 'worker').map((machine) => machine.name);

  const ledger = createLedger(await openFileStore(join(world.folder, 'store')));
  const decision = await ledger.add(
    cluster.uid,
    inputOf(state, { objects: waitingPods([worker], 2), memory: NO_MEMORY, now: Date.now(), seed: 'a' }),
  );
  const input: AutoscaleInput = { cluster, host, decision };
  const carryOut = async (): Promise<AutoscaleResult> =>
    env().client.workflow.execute(workflowTypes.autoscale, {
      workflowId: `${clusterWorkflowId(name)}/autoscaler`,
      taskQueue: hostTaskQueue(host),
      args: [input],
    });

  expect(await carryOut()).toMatchObject({ changes: [{ group, from: 1, to: 3, reason: '2 Pods have no Node' }] });
  const grown = await until(name, (now) => operationEnded(now) && now.machines.filter(({ role }) => role === 'worker').length === 3);
  expect(grown.operations.at(-1)).toMatchObject({
    verb: 'scale',
    actor: 'autoscaler',
    phase: 'Succeeded',
    reason: '2 Pods have no Node',
  });
  expect(await ledger.list(cluster.uid)).toMatchObject([{ id: decision, chosen: group, changes: [{ from: 1, to: 3 }] }]);

  await carryOut();
  expect((await untilEnded(name)).operations).toHaveLength(grown.operations.length);
});
