import { expect, test } from 'vitest';
import { healthyFacts } from '../../healthy-facts.ts';
import { applyAgreed, ofVersion, planOf } from '../agreed-plan.ts';
import { operationOf } from '../cluster-fixture.ts';
import { simulatedDesired } from '../simulated-world.ts';
import { useClusters } from '../use-clusters.ts';

const { env, startSimulation, startWithCluster, send, until, untilEnded } = useClusters();

test('a confirmed upgrade plan stays valid after a Machine is replaced, but a step that deviates from the plan waits for the user', async () => {
  const name = 'sim-held';
  await using world = await startSimulation(50);
  const before = ofVersion(simulatedDesired(name, 3, 1), 'v1.33.13');
  const created = await world.create(before);
  const wanted = ofVersion(before, 'v1.34.4');
  const { order } = await planOf(env(), wanted);
  // Falsifies a late step of the approved plan, the removal of a worker Machine. The upgrade then matches the plan at first, and deviates
  // from it at the end.
  const lanes = Object.fromEntries(
    Object.entries(order?.lanes ?? {}).map(([lane, steps]) => [
      lane,
      lane.startsWith('machinedeployment/')
        ? steps.map((step) => (step.kind === 'RemoveMachine' ? { ...step, change: 'another → none' } : step))
        : steps,
    ]),
  );
  await applyAgreed(env(), wanted, { order: { hash: order?.hash ?? '', lanes } });
  await until(name, (seen) => operationOf(seen).plan?.checked === true);
  const victim = created.machines.find(({ role }) => role === 'control-plane')?.name ?? '';
  await send(name, 'replace', { machine: victim, reason: 'its disk is old' });
  const held = await until(name, (seen) => operationOf(seen).phase !== 'Running');
  expect(operationOf(held)).toMatchObject({ verb: 'apply', phase: 'Blocked', evidence: { error: 'PlanChangedError' } });
  expect(operationOf(held).evidence?.message).toMatch(/the approved plan has RemoveMachine .*; the current plan has /);
  expect(held.machines.map((machine) => machine.name)).not.toContain(victim);
  expect(held.machines.find(({ role }) => role === 'worker')).toMatchObject({ version: 'v1.33.13' });

  await send(name, 'resume', { how: 'retry' });
  const state = await untilEnded(name);
  expect(operationOf(state)).toMatchObject({ phase: 'Succeeded' });
  expect(state.machines.map(({ version }) => version)).toEqual(Array(4).fill('v1.34.4'));
});

test('an upgrade over several minor versions takes them one after the other', async () => {
  await using world = await startSimulation(100);
  const before = ofVersion(simulatedDesired('sim-chain', 1, 1), 'v1.32.2');
  await world.create(before);
  const wanted = ofVersion(before, 'v1.34.4');
  const plan = await planOf(env(), wanted);
  expect(plan.changes.join('\n')).toContain('v1.32.2 → v1.33.13 → v1.34.4');
  expect(plan).toMatchObject({ action: 'change', waiting: [] });
  const { operationId } = await applyAgreed(env(), wanted, plan);
  const state = await untilEnded('sim-chain', operationId);
  expect(operationOf(state)).toMatchObject({ phase: 'Succeeded' });
  expect(state.machines.map(({ version }) => version)).toEqual(['v1.34.4', 'v1.34.4']);
});

test('if etcd is too old for the next Kubernetes version, the upgrade first replaces the control planes with ones that run a newer etcd 3.5', async () => {
  const name = 'sim-etcd';
  await using world = await startSimulation(100);
  const before = ofVersion(simulatedDesired(name, 1, 1), 'v1.33.13');
  const created = await world.create(before);
  const { uid } = created.identity;
  for (const { name: machine } of created.machines.filter(({ role }) => role === 'control-plane')) {
    await world.call('control/setEtcdVersion', { cluster: uid, machine, version: '3.5.21' });
  }
  const wanted = ofVersion(before, 'v1.34.4');
  const ofOwnImage = {
    ...wanted,
    controlPlane: { ...wanted.controlPlane, infrastructure: { ...wanted.controlPlane.infrastructure, customImage: 'mine:1' } },
  };
  expect(await planOf(env(), ofOwnImage)).toMatchObject({
    action: 'refuse',
    refusal: 'ChangeNotSupported',
    reasons: [expect.stringContaining('first apply v1.33.13 with etcd.local.imageTag 3.5.26 or a later 3.5')],
  });

  const plan = await planOf(env(), wanted);
  expect(plan).toMatchObject({ action: 'change', waiting: [] });
  const joins = plan.steps.filter(({ kind }) => kind === 'JoinControlPlane').map(({ to }) => to?.split('/')[0]);
  expect(joins).toEqual(['v1.33.13', 'v1.34.4']);
  expect(plan.steps.find(({ kind }) => kind === 'UploadConfig')?.reasons.join()).toContain(
    '(3.5.21) is too old to be upgraded to 3.6: it must be updated to 3.5.26 or a later 3.5 first',
  );

  const { operationId } = await applyAgreed(env(), wanted, plan);
  const state = await untilEnded(name, operationId);
  expect(operationOf(state)).toMatchObject({ phase: 'Succeeded' });
  expect(state.machines.map(({ version }) => version)).toEqual(['v1.34.4', 'v1.34.4']);
  const uploads = state.steps.filter(({ kind }) => kind === 'UploadConfig');
  expect(uploads.map(({ state: ended }) => ended)).toEqual(['Done']);
  const { etcd } = await world.read(uid);
  expect(etcd.members).toHaveLength(1);
  // etcd has had three members in all, because three Machines have been the only control plane, one after the other.
  expect(etcd.membersEver).toBe(3);
});

test.for([1, 0] as const)('a confirmed rollout with maxSurge %i finishes although each removal is postponed once', async (maxSurge) => {
  const name = `postponed-${maxSurge}`;
  await using world = await startWithCluster(name, 3, 0);
  const { desired, machines: old } = world.created;
  const uncordoned = () => new Set(world.calls.filter(({ activity }) => activity === 'uncordonNode').map(({ machine }) => machine));
  world.facts = (machines) =>
    machines.some((machine) => machine.phase === 'Deleting' && !uncordoned().has(machine.name))
      ? { ...healthyFacts(machines), etcd: { known: false, reason: 'no answer', at: 0 } }
      : healthyFacts(machines);
  const infrastructure = { ...desired.controlPlane.infrastructure, customImage: 'mine:2' };
  const wanted = { ...desired, controlPlane: { ...desired.controlPlane, infrastructure, rollout: { maxSurge } } };
  const untilStopped = () => until(name, (seen) => operationOf(seen).phase !== 'Running');

  await applyAgreed(env(), wanted, await planOf(env(), wanted));
  await untilStopped();
  await send(name, 'resume', { how: 'skip', reason: 'the fake activities take no backup' });

  const { phase, evidence } = operationOf(await untilStopped());
  expect({ phase, evidence }).toEqual({ phase: 'Succeeded' });
  expect(uncordoned()).toEqual(new Set(old.map((machine) => machine.name)));
});

test('an upgrade succeeds while a control plane of the old version is in breakfix', async () => {
  const name = 'sim-kept';
  await using world = await startSimulation(100);
  const before = ofVersion(simulatedDesired(name, 1, 0), 'v1.33.13');
  const machine = (await world.create(before)).machines[0]?.name ?? '';
  await send(name, 'remediate', { machine, action: 'breakfix' });
  await untilEnded(name);
  const wanted = ofVersion(before, 'v1.34.4');
  await applyAgreed(env(), wanted, await planOf(env(), wanted));
  const state = await until(name, (seen) => operationOf(seen).phase !== 'Running');
  expect(operationOf(state)).toMatchObject({ verb: 'apply', phase: 'Succeeded' });
  expect(state.breakfix).toMatchObject([{ machine: { name: machine } }]);
});
