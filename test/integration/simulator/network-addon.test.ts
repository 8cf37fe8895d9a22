import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { flannelObjects } from '../../../activities/addons/flannel.ts';
import { makesNodesReady } from '../../../activities/simulator/pod-network.ts';
import { NAMESPACE, NETWORK } from '../../unit/api/support/provided-documents.ts';
import { runningCluster, firstMachine, type Drive } from './support/drive.ts';

/** Returns a simulated cluster of one control plane and one worker, without a network add-on. The worker's Node needs 5 s to start. */
function bareCluster(): Drive {
  const drive = firstMachine();
  drive.bootstrap('cp-1', 'init');
  drive.addMachine('w-1', 'worker', { node: { startupMilliseconds: 5000, startupJitter: 0 } });
  drive.bootstrap('w-1', 'join-worker');
  return drive;
}
const readiness = ({ cluster: { nodes } }: Drive) => Object.fromEntries(nodes.map(({ name, ready }) => [name, ready]));

test('no simulated Node is Ready without a network add-on, and once one is applied, each Node becomes Ready after its own delay', () => {
  const drive = bareCluster();
  drive.wait(2000);
  expect(readiness(drive)).toEqual({ 'cp-1': 'False', 'w-1': 'False' });
  drive.addNetwork();
  expect(readiness(drive)).toEqual({ 'cp-1': 'True', 'w-1': 'False' });
  drive.wait(3000);
  expect(readiness(drive)).toEqual({ 'cp-1': 'True', 'w-1': 'True' });
});

test('the state of a simulated cluster does not change while it waits for a network add-on', () => {
  const drive = bareCluster();
  drive.wait(60_000);
  const { at: _before, ...before } = drive.cluster;
  drive.wait(86_400_000);
  const { at: _after, ...after } = drive.cluster;
  for (const [field, value] of Object.entries(before)) expect(new Map(Object.entries(after)).get(field)).toBe(value);
});

test('a simulated cluster restored from a backup has the network add-on that it had when the backup was taken', () => {
  const drive = runningCluster(1);
  const id = '20261121-144055-x7k2p9';
  const snapshot = JSON.stringify(drive.ask('takeSnapshot', { machine: 'cp-1', id }));
  const next = firstMachine('cp-9');
  next.ask('deliverSnapshot', { machine: 'cp-9', id, snapshot });
  expect(next.restore('cp-9', id)).toMatchObject({ exitCode: 0 });
  expect(readiness(next)).toMatchObject({ 'cp-9': 'True' });
});

test('a cluster saved by an older simulator, which did not model network add-ons, still gets Ready Nodes', () => {
  const drive = runningCluster(1);
  const { networkAddon: _unknown, ...workloads } = drive.cluster.workloads;
  drive.cluster = { ...drive.cluster, workloads };
  drive.addMachine('w-1', 'worker');
  drive.bootstrap('w-1', 'join-worker');
  expect(readiness(drive)).toEqual({ 'cp-1': 'True', 'w-1': 'True' });
});

const logs = NETWORK.replace('/etc/cni/net.d', '/var/log');
const operator = 'apiVersion: operator.tigera.io/v1\nkind: Installation\nmetadata:\n  name: default\n';
const flannel = flannelObjects({ podCIDR: '10.244.0.0/16', image: 'flannel', apiServer: { address: '172.30.0.2', port: 6443 } });
const read = (manifests: string): readonly unknown[] => parseAllDocuments(manifests).map((document): unknown => document.toJS());

test.each([
  { what: "recognizes Slipway's flannel manifest", objects: flannel, brings: 1 },
  { what: "recognizes a manifest that configures the container runtime's network", objects: read(NETWORK), brings: 1 },
  { what: "recognizes Calico's operator", objects: read(operator), brings: 1 },
  { what: 'does not count an unrelated DaemonSet', objects: read(logs), brings: 0 },
  { what: 'does not count a Namespace', objects: read(NAMESPACE), brings: 0 },
])('the simulator $what as a network add-on', ({ objects, brings }) => {
  expect(objects.filter(makesNodesReady)).toHaveLength(brings);
});
