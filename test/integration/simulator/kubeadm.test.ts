import { describe, expect, test } from 'vitest';
import { runningCluster, firstMachine } from './support/drive.ts';

function seconds(startup: number, startupJitter = 0) {
  return { startupMilliseconds: startup * 1000, startupJitter };
}

describe('simulated kubeadm init', () => {
  test('simulated kubeadm init takes the simulated times that the manifest configures, plus the start-up times of etcd, HAProxy and the kubelet', () => {
    const drive = firstMachine('cp-1', { vm: seconds(2), etcd: seconds(3), apiServer: seconds(4), node: seconds(5) });
    expect(drive.ask('waitForSsh', { machine: 'cp-1', waitMs: 0 })).toMatchObject({ done: false });
    expect(drive.startKubeadm('cp-1', 'init')).toMatchObject({ name: 'SshUnreachableError' });
    drive.wait(2000);
    expect(drive.ask('waitForSsh', { machine: 'cp-1', waitMs: 0 })).toEqual({ done: true });
    const { exitCode, took } = drive.bootstrap('cp-1', 'init');
    expect(exitCode).toBe(0);
    expect(took).toBeGreaterThanOrEqual(7000);
    // The upper limit allows one more second, because HAProxy checks its backends once a second.
    expect(took).toBeLessThanOrEqual(8100);
    drive.addNetwork();
    expect(drive.ask('waitForNode', { node: 'cp-1', waitMs: 0 })).toMatchObject({ done: false });
    drive.wait(5000);
    expect(drive.ask('waitForNode', { node: 'cp-1', waitMs: 0 })).toMatchObject({ done: true, node: { ready: 'True' } });
  });

  test('simulated kubeadm init fails without bootstrap data, and succeeds with it after a reset', () => {
    const drive = firstMachine();
    drive.look('cp-1', 'init', 11_001);
    expect(drive.look('cp-1', 'init', 11_002)).toMatchObject({ exitCode: 1, output: expect.stringContaining('kubeadm.yaml') });
    expect(drive.bootstrap('cp-1', 'init', 12_001)).toMatchObject({ exitCode: 0 });
    expect(drive.look('cp-1', 'init', 13_001)).toMatchObject({ exitCode: 0 });
    expect(drive.look('cp-1', 'init', 11_003)).toMatchObject({ name: 'FencedAttemptError' });
  });
});

describe('simulated kubeadm join', () => {
  test('simulated kubeadm join of a control plane waits until the voters have been connected for 5 s', () => {
    const drive = runningCluster(1);
    for (const name of ['cp-2', 'cp-3']) drive.addMachine(name, 'control-plane');
    expect(drive.bootstrap('cp-2', 'join-control-plane').took).toBeLessThan(2000);
    const { took } = drive.bootstrap('cp-3', 'join-control-plane');
    expect(took).toBeGreaterThan(4000);
    expect(took).toBeLessThanOrEqual(5100);
  });

  test('simulated kubeadm join of a worker needs an API server behind the load balancer', () => {
    const drive = runningCluster(1);
    drive.serveFrom([]);
    drive.addMachine('w-1', 'worker');
    const { exitCode, output, took } = drive.bootstrap('w-1', 'join-worker');
    expect({ exitCode, output, took }).toMatchObject({ exitCode: 1, output: expect.stringContaining('discovery'), took: 240_000 });
  });

  test.each([
    { phase: 'etcd-add', members: 1 },
    { phase: 'etcd-promote', members: 2 },
    { phase: 'control-plane', members: 2 },
  ])('a join that fails in phase $phase leaves $members etcd members, and can be retried after a clean-up', ({ phase, members }) => {
    const drive = runningCluster(1);
    drive.addMachine('cp-2', 'control-plane');
    drive.ask('control/addFault', { id: 'f', operation: `kubeadm/${phase}`, effect: { kind: 'fail' }, times: 1 });
    expect(drive.bootstrap('cp-2', 'join-control-plane', 11_001)).toMatchObject({ exitCode: 1, output: expect.stringContaining(phase) });
    expect(drive.cluster.etcd.members).toHaveLength(members);
    drive.wait(10_000);
    expect(drive.ask('removeMember', { machine: 'cp-1', memberId: drive.member('cp-2')?.id ?? 'none' })).toBeNull();
    expect(drive.reset('cp-2', 11_001)).toMatchObject({ exitCode: 0 });
    expect(drive.look('cp-2', 'prepare', 10_999)).toMatchObject({ name: 'FencedAttemptError' });
    expect(drive.bootstrap('cp-2', 'join-control-plane', 12_001)).toMatchObject({ exitCode: 0 });
    expect(drive.cluster.etcd.members.map(({ learner }) => learner)).toEqual([false, false]);
  });

  test('simulated kubeadm join gives up a learner that does not catch up, and leaves it behind', () => {
    const drive = runningCluster(1);
    drive.addMachine('cp-2', 'control-plane');
    drive.ask('control/setTimes', { machine: 'cp-2', times: { catchUp: 1e9 } });
    expect(drive.bootstrap('cp-2', 'join-control-plane')).toMatchObject({ exitCode: 1, took: 120_000 });
    expect(drive.member('cp-2')).toMatchObject({ learner: true });
  });

  test('simulated kubeadm join ends if its machine stops, which then needs a reset before the next join', () => {
    const drive = runningCluster(1);
    drive.addMachine('w-1', 'worker');
    drive.ask('control/addFault', { id: 'f', operation: 'kubeadm/kubelet', effect: { kind: 'hang' }, times: 1 });
    drive.startKubeadm('w-1', 'join-worker', 11_001);
    drive.wait(500);
    drive.ask('control/setPower', { machine: 'w-1', on: false });
    expect(drive.look('w-1', 'join', 11_002)).toMatchObject({ name: 'SshUnreachableError' });
    drive.ask('control/setPower', { machine: 'w-1', on: true });
    expect(drive.look('w-1', 'join', 11_003)).toMatchObject({ exitCode: 255 });
    expect(drive.bootstrap('w-1', 'join-worker', 12_001)).toMatchObject({ exitCode: 1, output: expect.stringContaining('already exists') });
    drive.reset('w-1', 12_001);
    expect(drive.bootstrap('w-1', 'join-worker', 13_001)).toMatchObject({ exitCode: 0 });
  });
});

test('a Node is Unknown 50 s after its machine has stopped, and Ready again when it is back', () => {
  const drive = runningCluster(1, 2);
  drive.ask('control/setPower', { machine: 'w-1', on: false });
  drive.wait(49_999);
  expect(drive.cluster.nodes.map(({ ready }) => ready)).toEqual(['True', 'True', 'True']);
  drive.wait(1);
  expect(drive.cluster.nodes.map(({ ready }) => ready)).toEqual(['True', 'Unknown', 'True']);
  drive.ask('control/setPower', { machine: 'w-1', on: true });
  expect(drive.cluster.nodes.map(({ ready }) => ready)).toEqual(['True', 'True', 'True']);
});

test('the simulated load balancer notices a stopped machine after one second at most', () => {
  const drive = runningCluster(3);
  drive.ask('control/setPower', { machine: 'cp-2', on: false });
  const states = (): unknown => drive.ask('listBackends');
  drive.wait(1000);
  expect(states()).toMatchObject([{ name: 'cp-1' }, { name: 'cp-2', state: 'down' }, { name: 'cp-3' }]);
  drive.ask('control/setPower', { machine: 'cp-2', on: true });
  drive.wait(4000);
  expect(states()).toMatchObject([{ state: 'up' }, { state: 'up' }, { state: 'up' }]);
});
