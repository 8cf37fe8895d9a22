import { expect, test } from 'vitest';
import { createSealingKeyPair, seal, unseal } from '../../api/secrets/sealed-box.ts';
import { workflowTypes } from '../../workflows/contracts/contracts.ts';
import { operationOf } from './cluster-fixture.ts';
import { createSimulatedWorld, simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const [old, next] = [useClusters(), useClusters()];
const [name, actor] = ['sim-taken', 'tester'];
const failure = (text: string) => ({ cause: { cause: { message: expect.stringContaining(text) } } });

test('an adoption keeps later writes and newer Machines, and a delete in the old installation removes nothing', async () => {
  await using before = await old.startSimulation();
  const { identity } = await before.create(simulatedDesired(name, 1, 1));
  const { backup } = await old.ask(workflowTypes.backup, { cluster: name, origin: 'manual', actor });
  const { machines } = await before.create(simulatedDesired(name, 1, 2));
  await before.write(identity.uid, 'later');
  const { publicKey, privateKey } = createSealingKeyPair();
  const keys = unseal(privateKey, (await old.ask('exportBackupKeys', { recipient: publicKey })).sealed, 'backup-keys');

  const after = await createSimulatedWorld(next.env(), 100, before);
  await after.withWorkers(async () => {
    const key = seal((await next.ask('describeInstallation')).sealingKey, Buffer.from(keys).toString(), 'backup-key');
    const adopt = (leavesUnknown: boolean) => next.ask('adoptFromBackup', { name, key, actor, leavesUnknown });
    await expect(adopt(false)).rejects.toMatchObject(failure(`${machines[2]?.name}, which is not in the backup`));
    await expect(next.ask('adoptCluster', { name, actor })).rejects.toMatchObject(failure('add --key'));
    expect(await adopt(true)).toMatchObject({ machines: 2, changes: [expect.stringContaining('keeps running without Slipway')] });
    await expect(adopt(true)).rejects.toMatchObject(failure('already manages'));

    await old.send(name, 'delete', {});
    await old.handleOf(name).result();
    await expect(old.ask('deleteBackup', { cluster: name, id: backup.id })).rejects.toMatchObject(failure('another installation'));

    const { operationId } = await after.apply(simulatedDesired(name, 1, 2));
    await next.send(name, 'pause', { paused: false });
    expect(operationOf(await next.untilEnded(name, operationId)).phase).toBe('Succeeded');
    const held = await after.read(identity.uid);
    expect(held.etcd.values).toMatchObject({ later: 'later' });
    expect(held.nodes.map((node) => node.name)).toEqual(expect.arrayContaining(machines.map((machine) => machine.name)));
    expect(held.machines).toHaveLength(4);
  });
});
