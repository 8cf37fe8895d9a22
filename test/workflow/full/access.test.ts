import { expect, test } from 'vitest';
import { z } from 'zod';
import { createSealingKeyPair } from '../../../api/secrets/sealed-box.ts';
import { accessTo } from '../../../cli/kubeconfig/get-kubeconfig.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { workflowTypes } from '../../../workflows/contracts/contracts.ts';
import { simulatedDesired, type SimulatedWorld } from '../simulated-world.ts';
import { useClusters } from '../use-clusters.ts';

const { ask, startSimulation, send, untilEnded } = useClusters();
const recipient = createSealingKeyPair().publicKey;
const issue = (state: ClusterState) => ask('issueKubeconfig', { cluster: accessTo(state), recipient });
const revoke = (state: ClusterState, id: string) => ask('revokeKubeconfig', { cluster: accessTo(state), id });

/** Returns the IDs of the kubeconfigs that have rights in a simulated cluster. */
async function granted(world: SimulatedWorld, { identity }: ClusterState): Promise<readonly string[]> {
  const found = await world.call('listObjects', {
    cluster: identity.uid,
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRoleBinding',
  });
  const bindings = z.array(z.object({ subjects: z.array(z.object({ name: z.string() })).default([]) })).parse(found);
  return bindings.flatMap(({ subjects }) => subjects.flatMap(({ name }) => /^slipway:kubeconfig:(.*)/.exec(name)?.[1] ?? []));
}

test('the health watch completes a grant and a revocation that the API server has missed', async () => {
  await using world = await startSimulation();
  const state = await world.create(simulatedDesired('missed', 1, 0));
  const { uid } = state.identity;
  const leaver = await issue(state);
  expect([leaver.pending, await granted(world, state)]).toEqual([undefined, [leaver.id]]);
  await world.fail(uid, 'listObjects', 'no answer');
  const newcomer = await issue(state);
  const answers = [newcomer, await revoke(state, leaver.id), await revoke(state, leaver.id)];
  expect(answers).toMatchObject(answers.map(() => ({ pending: expect.stringContaining('no answer') })));
  expect((await ask('listKubeconfigs', { uid }))[0]).not.toHaveProperty('isWithdrawn');
  await world.heal(uid);
  const look = () => world.watch.look(AbortSignal.timeout(60_000)).then(() => granted(world, state));
  await expect.poll(look).toEqual([newcomer.id]);
  expect((await ask('listKubeconfigs', { uid }))[0]).toMatchObject({ isWithdrawn: true });
  await expect(revoke(state, '000000000000')).rejects.toMatchObject({ cause: { cause: { type: 'KubeconfigNotFoundError' } } });
});

test("a cluster that takes a deleted one's place from its backup has that one's later kubeconfigs and revocations", async () => {
  await using world = await startSimulation();
  const old = await world.create(simulatedDesired('old', 1, 0));
  const leaver = await issue(old);
  const { backup } = await ask(workflowTypes.backup, { cluster: 'old', origin: 'manual', actor: 'tester' });
  const newcomer = await issue(old);
  await revoke(old, leaver.id);
  await untilEnded('old', (await send('old', 'delete', { prepared: [] })).operationId);
  const { checked } = await ask('checkSource', { name: 'new', from: 'old', id: backup.id });
  const { operationId } = await ask(workflowTypes.recoverOnto, { name: 'new', checked, allowClone: false, changes: [], actor: 'tester' });
  expect(await granted(world, await untilEnded('new', operationId))).toEqual([newcomer.id]);
});
