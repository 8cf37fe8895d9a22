import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { workflowTypes } from '../../../workflows/contracts/contracts.ts';
import { localVolume } from '../../volumes.ts';
import { namesOf, operationOf } from '../cluster-fixture.ts';
import { applyObjects, simulatedDesired } from '../simulated-world.ts';
import { useClusters } from '../use-clusters.ts';

const { ask, startSimulation, send, untilEnded, handleOf } = useClusters();

test.each([
  { role: 'worker', taken: 'before', lost: 'nothing' },
  { role: 'worker', taken: 'during', lost: 'nothing' },
  { role: 'worker', taken: 'before', lost: 'workflow' },
  { role: 'worker', taken: 'during', lost: 'store' },
  { role: 'control-plane', taken: 'before', lost: 'workflow' },
  { role: 'control-plane', taken: 'during', lost: 'store' },
] as const)(
  'a $role with data stays in breakfix after a recovery from a backup taken $taken it, with $lost lost',
  async ({ role, taken, lost }) => {
    await using world = await startSimulation(50);
    const cluster = `${role}-${taken}-${lost}`;
    const created = await world.create(simulatedDesired(cluster, role === 'worker' ? 1 : 3, 1));
    const [{ uid }, [machine = '']] = [created.identity, namesOf(created, role)];
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'db' }, spec: { nodeName: machine, terminationGracePeriodSeconds: 0 } };
    await applyObjects(world, uid, pod, ...localVolume('db', machine));
    const backUp = () => ask(workflowTypes.backup, { cluster, origin: 'manual', actor: 'tester' });
    if (taken === 'before') await backUp();
    const before = await untilEnded(cluster, (await send(cluster, 'remediate', { machine, action: 'breakfix' })).operationId);
    if (taken === 'during') await backUp();

    const backup = await ask('checkBackup', { cluster, uid });
    if (lost !== 'nothing') await handleOf(cluster).terminate('its database is lost');
    // Without the API, the data is only found in the restored cluster.
    if (lost === 'store') for (const name of namesOf(before, 'control-plane')) await world.power(uid, name, false);
    const store = await openFileStore(join(world.folder, 'store'));
    for (const prefix of lost === 'store' ? [`clusters/${uid}/`, `names/${cluster}/`] : []) {
      for (const key of await store.list(prefix)) await store.delete(key);
    }
    const { operationId } =
      lost === 'nothing'
        ? await send(cluster, 'recover', { backup, survey: await ask('surveyRecovery', { ...before, backup }) })
        : await ask(workflowTypes.recoverLost, { name: cluster, uid, backup, changes: [], actor: 'tester' });

    const recovered = await untilEnded(cluster, operationId);
    expect(operationOf(recovered)).toMatchObject({ phase: 'Succeeded' });
    expect(recovered.breakfix).toMatchObject([{ machine: { name: machine } }]);
    const { machines, nodes } = await world.read(uid);
    expect(machines.map(({ name }) => name)).toContain(machine);
    expect(nodes.filter(({ name }) => name === machine)).toMatchObject(
      role === 'worker' ? [{ unschedulable: true, taints: [{ key: 'slipway.dev/breakfix' }] }] : [],
    );
    expect(await world.call('listPodsOfNamespace', { cluster: uid, namespace: 'default' })).toEqual([]);
  },
);
