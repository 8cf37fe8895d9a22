import { expect, test } from 'vitest';
import { flannelImage } from '../../api/versions.mjs';
import type { Step } from '../../domain/state/step.ts';
import { applyAgreed, ofVersion, planOf } from './agreed-plan.ts';
import { operationOf } from './cluster-fixture.ts';
import { withOldFlannel } from './old-flannel.ts';
import { simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';
import { startWriting } from './write-sequence.ts';

const { env, startSimulation, until, untilEnded } = useClusters();

test('an upgrade of three control planes and two workers follows exactly the plan that the user confirmed, and no acknowledged write is lost', async () => {
  await using world = await startSimulation(50);
  const before = ofVersion(simulatedDesired('sim-up', 3, 2), 'v1.33.13');
  const created = await world.create(before);
  const { uid } = created.identity;
  await world.call('apply', withOldFlannel(uid));
  const writing = startWriting(world.client, uid);
  const plan = await planOf(env(), ofVersion(before, 'v1.34.4'));
  expect(plan).toMatchObject({ action: 'change', waiting: [] });
  // Delays the add-ons' upgrade until the first new worker Machine exists, so that this Machine always starts with the old kube-proxy.
  await world.hang(uid, 'listAddonRollouts');
  const { operationId } = await applyAgreed(env(), ofVersion(before, 'v1.34.4'), plan);
  const isWorkerMade = (step: Step): boolean =>
    step.operation === operationId && step.kind === 'ProvisionMachine' && step.machine?.includes('-md-') === true && step.state === 'Done';
  const { steps } = await until('sim-up', (seen) => seen.steps.some(isWorkerMade));
  expect(steps.find(isWorkerMade)?.phases.map(({ name }) => name)).toContain('add-on images');
  await world.heal(uid);
  const state = await untilEnded('sim-up', operationId);
  expect(operationOf(state)).toMatchObject({ phase: 'Succeeded' });
  expect(state.machines.map(({ version }) => version)).toEqual(Array(5).fill('v1.34.4'));
  const lastJoin = state.steps.findLast(({ kind }) => kind === 'JoinControlPlane');
  const phaseOf = (name: string) => lastJoin?.phases.find((phase) => phase.name === name);
  // The old Machine, which has the images, may be removed as soon as the new API server runs.
  for (const copy of ['add-on images', 'flannel images']) {
    expect(phaseOf(copy)?.endedAt).toBeLessThanOrEqual(phaseOf('kubeadm join: API server')?.startedAt ?? 0);
  }
  // kube-proxy and CoreDNS are upgraded before the workers.
  expect(state.steps.find(({ kind }) => kind === 'UpgradeAddons')?.phases.map(({ name }) => name)).toEqual([
    'add-on images',
    'kubeadm add-ons',
    'flannel version',
    'flannel images',
    'flannel',
    'add-ons rolled out',
  ]);
  expect(JSON.stringify(await world.call('listObjects', { cluster: uid, apiVersion: 'apps/v1', kind: 'DaemonSet' }))).toContain(
    flannelImage,
  );
  expect(await world.call('listAddonRollouts', { cluster: created.identity.uid })).toEqual([
    { name: 'kube-proxy', wanted: 5, updated: 5, available: 5, old: 0 },
    { name: 'coredns', wanted: 2, updated: 2, available: 2, old: 0 },
  ]);
  const old = created.machines.map(({ name }) => name);
  expect(state.machines.filter(({ name }) => old.includes(name))).toEqual([]);
  const { etcd, nodes, machines } = await world.read(uid);
  expect(nodes.map(({ name }) => name).toSorted()).toEqual(machines.map(({ name }) => name).toSorted());
  expect(etcd.members).toHaveLength(3);
  const { acknowledged } = await writing.stop();
  const { etcd: atRest } = await world.read(uid);
  expect(acknowledged.filter((key) => atRest.values[key] !== key)).toEqual([]);
});

test('a plan that has changed since the user confirmed it is not carried out until the user has seen the difference', async () => {
  await using world = await startSimulation(100);
  const before = ofVersion(simulatedDesired('sim-other', 1, 1), 'v1.33.13');
  await world.create(before);
  const wanted = ofVersion(before, 'v1.34.4');
  const plan = await planOf(env(), wanted);
  const order = { hash: 'another', lanes: { ...plan.order?.lanes, 'machinedeployment/sim-other-md-0': [] } };
  await applyAgreed(env(), wanted, { order });
  const state = await until('sim-other', (seen) => operationOf(seen).phase === 'Blocked');
  expect(operationOf(state).evidence).toMatchObject({ error: 'PlanChangedError' });
  expect(operationOf(state).evidence?.message).toContain('the approved plan has no further step; the current plan has JoinWorker');
  expect(state.machines.map(({ version }) => version)).toEqual(['v1.33.13', 'v1.33.13']);
});
