import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { settleSafeguards } from '../../../../domain/commands/settle-safeguards.ts';
import { listMachineAddresses, renderRules } from '../../../../domain/hosts/firewall.ts';
import { acceptedCluster } from '../support/clusters.ts';

const { desired: inDocker, identity: cluster } = acceptedCluster({ controlPlanes: 1, workers: 0 });
const onHosts: DesiredCluster = { ...inDocker, controlPlane: { ...inDocker.controlPlane, infrastructure: { extraMounts: [], ssh: {} } } };
const limited = { ...onHosts, firewall: { apiNetworks: [] } };

test.for<readonly [string, DesiredCluster, DesiredCluster | undefined, DesiredCluster['firewall']]>([
  ['a new cluster on hosts', onHosts, undefined, {}],
  ['a new cluster in Docker', { ...inDocker, firewall: {} }, undefined, undefined],
  ['an existing cluster without one', onHosts, onHosts, undefined],
  ['a cluster whose manifest no longer mentions it', onHosts, limited, limited.firewall],
  ['a cluster that switches it off', { ...onHosts, firewall: { isOff: true } }, limited, undefined],
])('the firewall of %s', ([, manifest, current, firewall]) => {
  expect(settleSafeguards(manifest, current).firewall).toEqual(firewall);
});

const host = { name: 'a', pool: 'default', address: 'a.example', port: 22, user: 'root', hostKey: '', labels: {} };
const settings = { podCIDR: '10.244.0.0/16', apiPorts: [6443], hasOwnAddon: false };
const machine = { host, claim: { cluster, machine: 'm', at: 0 } };
const dropped = (rules = '') => rules.match(/\w+ dport .*(?= counter drop)/g);

test('VXLAN is dropped even from the addresses of Pods, and no rule accepts', () => {
  expect(renderRules(settings, machine)).toMatch(/udp dport \{ 8472 \} counter drop\n +ip saddr 10.244.0.0\/16 return/);
  expect(renderRules(settings, machine)?.match(/.*accept.*/g)).toEqual([expect.stringContaining('policy accept')]);
});

test("the host's SSH port stays open, whatever it is", () => {
  const rules = renderRules({ ...settings, apiNetworks: [] }, { ...machine, host: { ...host, port: 2380 } });
  expect(dropped(rules)).toEqual(['udp dport { 8472 }', 'tcp dport 2379', 'tcp dport 10250', 'tcp dport 6443']);
});

test('a host of the load balancer gets only the limit of the API', () => {
  const balancer = { host, claim: { cluster, at: 0 } };
  expect(renderRules(settings, balancer)).toBeUndefined();
  expect(dropped(renderRules({ ...settings, apiNetworks: ['2001:db8::/32'] }, balancer))).toEqual(['tcp dport 6443']);
});

test('only IP addresses are admitted', () => {
  const entries = ['a.example', '192.0.2.1', '2001:db8::1', '192.0.2.2 }'].map((address) => ({ host: { ...host, address } }));
  expect(listMachineAddresses(entries)).toEqual(['192.0.2.1', '2001:db8::1']);
});
