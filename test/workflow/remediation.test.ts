import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { MachineRole } from '../../domain/state/machine.ts';
import type { Owner } from '../../domain/state/owner.ts';
import type { HostActivities } from '../../activities/all.ts';
import { namesOf, operationEnded, refusedAs } from './cluster-fixture.ts';
import { createFakeWorld } from './fake-activities.ts';
import { simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { startSimulation, startWithCluster, send, until, untilEnded } = useClusters();

/** Removes all waiting times from the remediation rules. */
function atOnce(desired: DesiredCluster): DesiredCluster {
  return { ...desired, remediation: { rules: [{ signal: 'Ready=Unknown', action: 'restart', afterSeconds: 0 }] } };
}

const ended = ({ remediations = [] }: ClusterState): boolean =>
  remediations.length > 0 && remediations.every(({ endedAt }) => endedAt !== undefined);
const story = ({ remediations = [] }: ClusterState) =>
  remediations.map(({ signal, tried, phase }) => [signal, ...tried.map(({ action }) => action), phase]);
const workers = (state: ClusterState) => namesOf(state, 'worker');

test('a failed Machine is restarted, and replaced by the same operation if that does not help', async () => {
  const name = 'sim-ladder';
  await using world = await startSimulation(50);
  const created = await world.create(atOnce(simulatedDesired(name, 1, 2)));
  const { uid: cluster } = created.identity;
  const [first = '', second = ''] = workers(created);

  await world.power(cluster, first, false);
  const started = await world.lookUntil(name, ended);
  expect(story(started)).toEqual([['MachineStopped', 'restart', 'Recovered']]);
  expect(started.operations.slice(1)).toMatchObject([{ verb: 'repair', actor: 'slipway', scope: [{ machine: first }] }]);
  expect(workers(started)).toEqual([first, second]);

  await world.call('control/stopKubelet', { cluster, machine: second });
  const heard = await world.lookUntil(name, (state) => state.remediations?.length === 2 && ended(state));
  expect(story(heard)[1]).toEqual(['Ready=Unknown', 'restart', 'Recovered']);
  expect((await world.read(cluster)).machines.find((machine) => machine.name === second)?.['restartedFor']).toBeUndefined();

  const control =
    (await world.lookUntil(name, ({ health }) => health === undefined)).machines.find(({ role }) => role === 'control-plane')?.name ?? '';
  await world.power(cluster, control, false);
  const served = await world.lookUntil(name, (state) => state.remediations?.length === 3 && ended(state));
  expect(story(served)[2]).toEqual(['MachineStopped', 'restart', 'Recovered']);
  await world.lookUntil(name, ({ health }) => health === undefined);
});

test('an unhealthy Machine that recovers before its removal is kept, whether the removal step or the periodic health check notices first', async () => {
  const name = 'sim-back';
  await using world = await startSimulation(50);
  const created = await world.create({
    ...simulatedDesired(name, 1, 2),
    remediation: { rules: [{ signal: 'MachineStopped', action: 'reprovision', afterSeconds: 0 }] },
  });
  const { uid: cluster } = created.identity;
  const [first = '', second = ''] = workers(created);
  const node = async (machine: string) => (await world.read(cluster)).nodes.find((each) => each.name === machine);
  const patiently = { timeout: 60_000 };

  await send(name, 'pause', { paused: true });
  await world.power(cluster, first, false);
  await expect.poll(() => node(first), patiently).toMatchObject({ ready: 'Unknown' });
  await world.lookUntil(name, ({ health }) => health?.lost.length === 1);
  await world.power(cluster, first, true);
  await expect.poll(() => node(first), patiently).toMatchObject({ ready: 'True' });
  await send(name, 'pause', { paused: false });
  await until(name, (state) => ended(state) && operationEnded(state));

  const fault = { cluster, id: 'slow', operation: 'listPods', effect: { kind: 'hang' }, times: 1 } as const;
  await world.call('control/addFault', fault);
  await world.power(cluster, second, false);
  await world.lookUntil(name, ({ remediations }) => remediations?.length === 2);
  await expect.poll(() => node(second), patiently).toMatchObject({ unschedulable: true });
  await world.power(cluster, second, true);
  const kept = await world.lookUntil(name, (state) => ended(state) && operationEnded(state));
  expect(story(kept)).toEqual([first, second].map(() => ['MachineStopped', 'reprovision', 'Recovered']));
  expect(workers(kept)).toEqual([first, second]);
  expect(await node(second)).toMatchObject({ unschedulable: false });
});

test('a cluster recovers after all its machines were switched off at the same time', async () => {
  const name = 'sim-all-off';
  await using world = await startSimulation(50);
  const { identity, machines } = await world.create(simulatedDesired(name, 1, 3));
  const { uid: cluster } = identity;
  await Promise.all(machines.map((machine) => world.power(cluster, machine.name, false)));
  const back = await world.lookUntil(name, (state) => state.remediations?.length === 4 && ended(state) && state.health === undefined);
  expect(new Set(story(back).map(String))).toEqual(new Set(['MachineStopped,restart,Recovered']));
});

test('a breakfix remediation sets a Machine aside for examination, and a command returns it to service', async () => {
  const name = 'sim-set-aside';
  await using world = await startSimulation(50);
  const created = await world.create(atOnce(simulatedDesired(name, 1, 2)));
  const { uid: cluster } = created.identity;
  const [broken = '', readonly = ''] = workers(created);

  await world.fail(cluster, 'restartMachine', 'it does not come up', broken);
  await world.power(cluster, broken, false);
  const replaced = await world.lookUntil(name, ended);
  expect(story(replaced)).toEqual([['MachineStopped', 'restart', 'reprovision', 'Replaced']]);
  expect(replaced.remediations?.[0]?.tried[0]?.notHelped).toContain('it does not come up');
  const settled = await world.lookUntil(name, (state) => operationEnded(state) && state.health === undefined);
  expect(settled.operations.slice(1).map(({ verb, phase }) => `${verb} ${phase}`)).toEqual(['repair Succeeded']);
  expect(workers(settled)).toHaveLength(2);
  expect(workers(settled)).not.toContain(broken);

  const condition = {
    type: 'ReadonlyFilesystem',
    status: 'True',
    reason: 'FilesystemIsReadOnly',
    message: 'Remounting filesystem read-only',
  } as const;
  await world.call('control/setCondition', { cluster, node: readonly, ...condition });
  const aside = await world.lookUntil(name, (state) => state.breakfix !== undefined && operationEnded(state) && ended(state));
  expect(story(aside)[1]).toEqual(['ReadonlyFilesystem=True', 'breakfix', 'SetAside']);
  expect(aside.breakfix).toMatchObject([
    { machine: { name: readonly }, actor: 'slipway', reason: expect.stringContaining('Remounting filesystem read-only') },
  ]);
  expect(workers(aside)).toHaveLength(2);
  const held = await world.read(cluster);
  expect(held.machines.map((machine) => machine.name)).toContain(readonly);
  expect(held.nodes.find((node) => node.name === readonly)).toMatchObject({
    unschedulable: true,
    taints: [{ key: 'slipway.dev/breakfix' }],
  });

  const end = (machine: string, how: 'return' | 'retire') => send(name, 'breakfix', { machine, how, reason: 'the disk is fine' });
  await expect(end(broken, 'return')).rejects.toMatchObject(refusedAs('NotFound', 'in breakfix'));
  await world.call('control/setCondition', { cluster, node: readonly, ...condition, status: 'False' });
  await end(readonly, 'return');
  const back = await world.lookUntil(name, operationEnded);
  expect(back.breakfix).toBeUndefined();
  expect(workers(back)).toHaveLength(2);
  expect(workers(back)).toContain(readonly);
  expect((await world.read(cluster)).nodes.find((node) => node.name === readonly)).toMatchObject({ unschedulable: false, taints: [] });

  const [other = ''] = workers(back).filter((machine) => machine !== readonly);
  await send(name, 'remediate', { machine: other, action: 'breakfix', reason: 'it smells of smoke' });
  await world.lookUntil(name, (state) => state.breakfix?.length === 1 && operationEnded(state));
  await end(other, 'retire');
  await world.lookUntil(name, (state) => state.breakfix === undefined && operationEnded(state));
  expect((await world.read(cluster)).machines.map((machine) => machine.name)).not.toContain(other);
  expect((await world.read(cluster)).nodes.map((node) => node.name)).not.toContain(other);
});

test('Slipway restores a deleted network add-on and kubeadm configuration, and taints a Node for as long as a configured condition lasts', async () => {
  const name = 'sim-tainted';
  await using world = await startSimulation(50);
  const taint = { key: 'example.com/hot', effect: 'NoSchedule' } as const;
  const created = await world.create({
    ...simulatedDesired(name, 1, 1),
    remediation: { rules: [{ signal: 'Overheated=True', action: 'ignore', afterSeconds: 0, taint }] },
  });
  const { uid: cluster } = created.identity;
  const [node = ''] = workers(created);
  const taints = async () => (await world.read(cluster)).nodes.find((each) => each.name === node)?.['taints'] ?? [];
  const say = (status: 'True' | 'False') =>
    world.call('control/setCondition', { cluster, node, type: 'Overheated', status, reason: 'Fan', message: 'no fan' });

  await world.call('control/removeNetworkAddon', { cluster });
  await world.call('control/removeKubeadmConfig', { cluster });
  await world.lookUntil(name, (state) => state.operations.length === 2 && operationEnded(state));
  expect((await untilEnded(name)).operations[1]).toMatchObject({
    actor: 'slipway',
    verb: 'repair',
    reason: 'the kubeadm configuration was deleted outside Slipway; the network add-on was deleted outside Slipway',
  });
  expect(await world.call('hasKubeadmConfig', { cluster })).toBe(true);

  await say('True');
  await world.lookUntil(name, (state) => state.operations.length === 3 && operationEnded(state));
  expect(await taints()).toEqual([taint]);
  await say('False');
  await world.lookUntil(name, (state) => state.operations.length === 4 && operationEnded(state));
  expect(await taints()).toEqual([]);
});

test('a worker or control-plane Machine whose join exceeds nodeStartupTimeout is replaced', async () => {
  await using world = await startSimulation(50);
  const giveUp = async (role: MachineRole, replicas: number): Promise<void> => {
    const name = `sim-late-${role}`;
    const desired = simulatedDesired(name, 1, 1);
    const owner: Owner = { role, name: role === 'worker' ? (desired.machineDeployments[0]?.name ?? '') : desired.controlPlane.name };
    const created = await world.create({
      ...desired,
      remediation: { healthChecks: [{ name: 'check', owners: [owner], nodeConditions: [], nodeStartupTimeoutSeconds: 30 }] },
    });
    const cluster = created.identity.uid;
    const [first = ''] = namesOf(created, role);
    await world.hang(cluster, 'waitForNode');
    await send(name, 'scale', { owner, replicas });
    const late = await until(name, ({ remediations = [] }) => remediations.length > 0);
    expect(late.remediations?.[0]).toMatchObject({ signal: 'NodeStartupTimeout', tried: [{ action: 'reprovision' }] });
    await world.heal(cluster);
    const settled = await until(name, (state) => operationEnded(state) && ended(state));
    // The number of remediations varies, because the second new control plane starts later and may still join before its timeout.
    expect(story(settled)).toEqual(story(settled).map(() => ['NodeStartupTimeout', 'reprovision', 'Replaced']));
    expect(namesOf(settled, role)).toHaveLength(replicas);
    expect(namesOf(settled, role)).toContain(first);
    expect(namesOf(settled, role)).not.toContain(late.remediations?.[0]?.machine);
  };
  await Promise.all([giveUp('worker', 2), giveUp('control-plane', 3)]);
});

test('a host that has booted while the restart waited for its Node is not rebooted again', async () => {
  const boots: number[] = [];
  const host: Pick<HostActivities, 'restartMachine' | 'waitForKubelet'> = {
    async waitForKubelet() {
      if (boots.length > 0) return {};
      boots.push(Date.now());
      return { missing: 'its Node' };
    },
    async restartMachine({ since }) {
      if (boots.every((at) => at <= since)) boots.push(Date.now());
    },
  };
  const name = 'slow-boot';
  await using world = await startWithCluster(name, 1, 1, { world: createFakeWorld({ host }) });
  const [machine = ''] = namesOf(world.created, 'worker');
  await send(name, 'remediate', { machine, action: 'restart' });
  await until(name, ({ remediations }) => remediations?.[0]?.phase === 'Recovered');
  expect(boots).toHaveLength(1);
});
