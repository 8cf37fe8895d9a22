import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { settleSafeguards } from '../../../../domain/commands/settle-safeguards.ts';
import { inWaves } from '../../../../domain/hosts/firewall-probes.ts';
import {
  firewallOf,
  listMachineAddresses,
  parseHostAddresses,
  parseNetworks,
  renderRules,
  withoutFormerMachines,
} from '../../../../domain/hosts/firewall.ts';
import { acceptedCluster } from '../support/clusters.ts';

const { desired: inDocker, identity: cluster } = acceptedCluster({ controlPlanes: 1, workers: 0 });
const onHosts: DesiredCluster = { ...inDocker, controlPlane: { ...inDocker.controlPlane, infrastructure: { extraMounts: [], ssh: {} } } };
const limited = { ...onHosts, firewall: { trustedNetworks: ['192.0.2.0/24'], apiNetworks: [] } };

test.for<readonly [string, DesiredCluster, DesiredCluster | undefined, DesiredCluster['firewall']]>([
  ['a new cluster on hosts', onHosts, undefined, {}],
  ['a new cluster in Docker', { ...inDocker, firewall: {} }, undefined, undefined],
  ['an existing cluster without one', onHosts, onHosts, {}],
  ['a cluster whose manifest no longer mentions it', onHosts, limited, {}],
  ['a cluster that switches it off', { ...onHosts, firewall: { isOff: true } }, limited, { isOff: true }],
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
  expect(dropped(rules)).toEqual(['udp dport { 8472 }', 'tcp dport 2379', 'tcp dport 10250', 'tcp dport 10271', 'tcp dport 6443']);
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

test("a host talks from the addresses of its interfaces, but not from those of Pods, Services or Docker's bridges", () => {
  const links = [
    'eth0 inet 192.0.2.1/24',
    'eth1 inet6 2001:db8::1/64',
    'tunl0 inet 10.9.0.1/32',
    'flannel.1 inet 10.244.1.0/32',
    'kube-ipvs0 inet 203.0.113.1/32',
    'docker0 inet 172.17.0.1/16',
  ];
  expect(parseHostAddresses(links.map((link) => `2: ${link} scope global`).join('\n'))).toEqual(['192.0.2.1', '2001:db8::1']);
});

test('the Node that a removed Machine registers again is not admitted', () => {
  const returned = { host: { ...host, quarantined: { at: 0, actor: '', reason: '', was: { cluster, machine: 'gone' } } } };
  expect(withoutFormerMachines([{ name: 'gone' }, { name: 'by-hand' }], cluster, [returned])).toEqual([{ name: 'by-hand' }]);
});

test("the API admits a cloud's own load balancer", () => {
  const inCloud = { ...limited, endpoint: { port: 6443, ordered: { pool: 'cloud', replicas: 2 } } };
  expect(firewallOf(inCloud, {})?.apiNetworks).toContain('10.0.0.0/8');
  expect(firewallOf(inCloud, { loadBalancer: { hosts: ['a'], virtualRouterID: 1 } })?.apiNetworks).toEqual([]);
});

test.for([{}, limited.firewall, { apiNetworks: ['2001:db8::/32', '192.0.2.0/24'] }])('an adoption finds %j in the rules', (firewall) => {
  expect(parseNetworks(renderRules({ ...settings, ...firewall }, machine) ?? '')).toEqual(firewall);
});

test('workers get rules in growing waves, and then the others one at a time', () => {
  expect(inWaves([-1, -2, 1, 2, 3, 4, 5, 6], (each) => each > 0)).toEqual([[1], [2, 3, 4, 5], [6], [-1], [-2]]);
});
