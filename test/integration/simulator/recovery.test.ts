import { describe, expect, test } from 'vitest';
import { endpointAnswers } from '../../../simulator/rules/endpoint.ts';
import { runningCluster, type Drive } from './support/drive.ts';

const id = '20261121-144055-x7k2p9';
const write = (drive: Drive, key: string): unknown => drive.ask('control/write', { key, value: key });

/** Returns a simulated cluster in mid-recovery: two control planes are lost, the third is stopped, and a new Machine has the snapshot. */
function lost(): Drive {
  const drive = runningCluster(3);
  write(drive, 'before');
  const snapshot = JSON.stringify(drive.ask('takeSnapshot', { machine: 'cp-1', id }));
  write(drive, 'after');
  for (const machine of ['cp-2', 'cp-3']) drive.ask('control/setPower', { machine, on: false });
  drive.wait(3000);
  drive.ask('stopControlPlane', { machine: 'cp-1' });
  drive.addMachine('cp-4', 'control-plane');
  drive.serveFrom(['cp-4']);
  drive.ask('deliverSnapshot', { machine: 'cp-4', id, snapshot });
  return drive;
}

describe('a simulated control plane that was stopped', () => {
  test('a simulated control plane that a recovery has stopped does not answer, and does not start again with its Machine', () => {
    const drive = runningCluster(1);
    drive.ask('stopControlPlane', { machine: 'cp-1' });
    for (const on of [false, true]) drive.ask('control/setPower', { machine: 'cp-1', on });
    drive.wait(30_000);
    expect(endpointAnswers(drive.cluster)).toBe(false);
    expect(drive.ask('stopControlPlane', { machine: 'cp-1' })).toBeNull();
  });

  test('stopping a simulated control plane fails if its Machine cannot be reached', () => {
    const drive = runningCluster(1);
    drive.ask('control/setPower', { machine: 'cp-1', on: false });
    expect(drive.ask('stopControlPlane', { machine: 'cp-1' })).toMatchObject({ name: 'SshUnreachableError' });
  });
});

describe('a simulated snapshot', () => {
  test('restoring a simulated etcd snapshot brings back the data of that time, with one new member and a higher revision', () => {
    const drive = lost();
    const { revision } = drive.cluster.etcd;
    expect(drive.restore('cp-4', id)).toMatchObject({ exitCode: 0 });
    expect(drive.cluster.etcd.members.map(({ name, learner }) => ({ name, learner }))).toEqual([{ name: 'cp-4', learner: false }]);
    expect(drive.cluster.etcd.values).toMatchObject({ before: 'before' });
    expect(drive.cluster.etcd.values).not.toHaveProperty('after');
    expect(drive.cluster.etcd.revision).toBeGreaterThan(revision + 900_000_000);
    expect(drive.cluster.nodes.map(({ name }) => name)).toEqual(expect.arrayContaining(['cp-1', 'cp-2', 'cp-3', 'cp-4']));
    expect(write(drive, 'afterwards')).not.toHaveProperty('name');
  });

  test('restoring a simulated etcd snapshot that was not copied to the Machine makes kubeadm fail', () => {
    expect(lost().restore('cp-4', '20261121-144055-aaaaaa')).toMatchObject({
      exitCode: 1,
      output: expect.stringContaining('etcd-snapshot.db'),
    });
  });

  test('the simulator refuses a snapshot that is not from a simulated etcd', () => {
    const drive = lost();
    expect(drive.ask('deliverSnapshot', { machine: 'cp-4', id, snapshot: 'etcd' })).toMatchObject({ name: 'SnapshotFailedError' });
  });
});
