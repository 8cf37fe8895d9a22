import { expect, test } from 'vitest';
import { createSealingKeyPair, seal, unseal } from '../../api/secrets/sealed-box.ts';
import { controlTaskQueue, workflowTypes } from '../../workflows/contracts/contracts.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { operationOf } from './cluster-fixture.ts';
import { createSimulatedWorld, simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { env, ask, send, untilEnded, handleOf } = useClusters();
const [name, actor] = ['sim-taken', 'tester'];
const failure = (text: string) => ({ cause: { cause: { message: expect.stringContaining(text) } } });

test('an adoption keeps later writes and newer Machines, and a delete in the old installation removes nothing', async () => {
  const before = await createSimulatedWorld(env());
  const { publicKey, privateKey } = createSealingKeyPair();
  const { id, state, sealed } = await before.withWorkers(async () => {
    await before.create(simulatedDesired(name, 1, 1));
    const { backup } = await ask(workflowTypes.backup, { cluster: name, origin: 'manual', actor });
    return {
      id: backup.id,
      state: await before.create(simulatedDesired(name, 1, 2)),
      ...(await ask('exportBackupKeys', { recipient: publicKey })),
    };
  });
  const [{ identity, machines }, keys] = [state, unseal(privateKey, sealed, 'backup-keys')];
  await before.write(identity.uid, 'later');
  await handleOf(name).terminate('its installation is lost');

  const after = await createSimulatedWorld(env(), 100, before);
  await after.withWorkers(async () => {
    const key = seal((await ask('describeInstallation')).sealingKey, Buffer.from(keys).toString(), 'backup-key');
    const adopt = (leavesUnknown: boolean) => ask('adoptFromBackup', { name, key, actor, leavesUnknown });
    await expect(adopt(false)).rejects.toMatchObject(failure(`${machines[2]?.name}, which is not in the backup`));
    await expect(ask('adoptCluster', { name, actor })).rejects.toMatchObject(failure('add --key'));
    expect(await adopt(true)).toMatchObject({ machines: 2, changes: [expect.stringContaining('keeps running without Slipway')] });
    await expect(adopt(true)).rejects.toMatchObject(failure('already manages'));

    const { operationId } = await after.apply(simulatedDesired(name, 1, 2));
    await send(name, 'pause', { paused: false });
    expect(operationOf(await untilEnded(name, operationId)).phase).toBe('Succeeded');
  });

  await handleOf(name).terminate('the old installation needs the namespace');
  await before.withWorkers(async () => {
    const start = { workflowId: clusterWorkflowId(name), taskQueue: controlTaskQueue, args: [{ name, state }] };
    await env().client.workflow.start(workflowTypes.cluster, start);
    await send(name, 'delete', { prepared: [] });
    await handleOf(name).result();
    await expect(ask('deleteBackup', { cluster: name, id })).rejects.toMatchObject(failure('another installation'));
    const held = await after.read(identity.uid);
    expect(held.etcd.values).toMatchObject({ later: 'later' });
    expect(held.nodes.map((node) => node.name)).toEqual(expect.arrayContaining(machines.map((machine) => machine.name)));
    expect(held.machines).toHaveLength(4);
  });
});
