import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { fetchFleet, sendToFleet } from '../../client/fleet/ask-fleet.ts';
import { createClient } from '../../client/client.ts';
import { clusterWorkflowId, fleetWorkflowId } from '../../workflows/contracts/messages.ts';
import { simulatedDesired } from './simulated-world.ts';
import { sessionOf } from './temporal.ts';
import { useClusters } from './use-clusters.ts';

const { env, ask, startSimulation, send, until } = useClusters();
const actor = 'tester';

test("a program applies a manifest twice without the CLI, and a person's cancel holds", async () => {
  await using world = await startSimulation(1000);
  const slipway = createClient(sessionOf(env()));
  const example = readFileSync(new URL('../../examples/in-memory.yaml', import.meta.url), 'utf8');
  const manifest = example.replaceAll('replicas: 3', 'replicas: 1');
  await expect(slipway.apply(example.replace('replicas: 3', 'replicas: 2'))).rejects.toMatchObject({ kind: 'invalidManifest' });
  expect(await slipway.get('in-memory')).toBeUndefined();
  expect(await slipway.follow(await slipway.apply(manifest))).toMatchObject({ id: 'in-memory-create-1', phase: 'Succeeded' });
  await expect(slipway.apply(manifest.replace('192.168.0.0', '172.30.0.0'))).rejects.toMatchObject({ kind: 'notSupported' });

  await world.hang((await slipway.get('in-memory'))?.uid ?? '', 'kubeadm/preflight');
  const scale = await slipway.scale({ cluster: 'in-memory', machineDeployment: 'in-memory-md-0' }, 2);
  await send('in-memory', 'cancel', { operationId: scale.operationId });
  expect(await slipway.follow(scale)).toMatchObject({ phase: 'Cancelled' });
  const grown = manifest.replace('replicas: 1\n  selector', 'replicas: 2\n  selector');
  expect(await slipway.follow(await slipway.apply(grown))).toMatchObject({ id: scale.operationId, phase: 'Cancelled' });
  expect(await slipway.apply(grown, { resume: true })).toMatchObject({ result: 'resumed' });
});

test('a fleet goes on from the store after its workflow is lost, waits for an approval, and waits for a cluster without a workflow', async () => {
  await using _world = await startSimulation(1000);
  const session = sessionOf(env());
  const admitted = await ask('admitClusters', { manifests: ['early', 'late'].map((name) => simulatedDesired(name, 1, 0)) });
  const members = admitted.map(({ name, placement, stored }) => ({
    identity: { installation: placement.installation, uid: placement.uid, name },
    manifest: '',
    change: { desired: stored, hash: '' },
  }));
  const waves = ['early', 'late'].map((name) => ({ name, clusters: [name], maxConcurrency: 1, soakMs: 1, approval: name === 'late' }));
  await sendToFleet(session, 'shop', 'apply', { actor, onFailure: 'block', fleet: { name: 'shop', waves }, members });
  await expect.poll(async () => (await fetchFleet(session, 'shop')).phase).toBe('WaitingForApproval');
  await sendToFleet(session, 'shop', 'pause', { actor });

  const handle = env().client.workflow.getHandle(fleetWorkflowId('shop'));
  await handle.terminate();
  await sendToFleet(session, 'shop', 'approve', { actor, wave: 'late' });
  expect(await fetchFleet(session, 'shop')).toMatchObject({ phase: 'Paused', clusters: [{ phase: 'Done' }, { phase: 'Pending' }] });
  await sendToFleet(session, 'shop', 'resume', { actor });
  await handle.result();
  expect(await fetchFleet(session, 'shop')).toMatchObject({ phase: 'Succeeded' });
  expect(await until('late', () => true)).toMatchObject({ phase: 'Provisioned' });

  await env().client.workflow.getHandle(clusterWorkflowId('early')).terminate();
  const again = members.map(({ change, ...member }) => ({ ...member, ...(member.identity.name === 'late' && { change }) }));
  await sendToFleet(session, 'shop', 'apply', { actor, onFailure: 'block', fleet: { name: 'shop', waves }, members: again });
  await expect.poll(async () => (await fetchFleet(session, 'shop')).clusters[0]?.reasons.join()).toContain('it has no workflow');
  expect(await fetchFleet(session, 'shop')).toMatchObject({ phase: 'Running' });
});
