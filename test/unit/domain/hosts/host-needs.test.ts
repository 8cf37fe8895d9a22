import { expect, test } from 'vitest';
import { chooseHosts, type HostRequest } from '../../../../domain/hosts/choose-hosts.ts';
import { parseFirewalld } from '../../../../domain/hosts/firewalld.ts';
import type { HostFacts } from '../../../../domain/hosts/host-facts.ts';
import { fail, type HostCheck } from '../../../../domain/hosts/host-finding.ts';
import type { Host, HostEntry } from '../../../../domain/hosts/host.ts';
import { parseInputRules } from '../../../../domain/hosts/input-rules.ts';
import { judgeHost } from '../../../../domain/hosts/judge-host.ts';
import { projectHosts, withComingHosts, type ComingHost, type ProjectOptions } from '../../../../domain/plan/project-hosts.ts';
import { createFacts, createHost } from './example-facts.ts';

const cluster = { installation: 'i', name: 'lab', uid: 'u' };
const node = { address: '10.0.0.1', link: 'eth0' };
const closed = { firewalld: { zone: 'public', open: [], trustsPods: false } };
const forWorkers = { firewalld: { zone: 'public', open: ['10250/tcp', '8472/udp'], trustsPods: true } };

function checked(name: string, facts: Partial<HostFacts>, change: Partial<Host> = {}): HostEntry {
  const host = createHost(name, { user: 'ann', ...change });
  return { host: { ...host, findings: judgeHost({ host, facts: createFacts(facts), installation: { clock: 1_000_000 }, others: [] }) } };
}

const plan = (inventory: readonly HostEntry[], change: Partial<HostRequest> = {}, options: ProjectOptions = {}) =>
  projectHosts(
    cluster,
    [{ taking: [{ machine: 'm', role: 'worker', requirements: {}, ...change }], leaving: [] }],
    inventory,
    undefined,
    options,
  );
const checkAgain = 'After the remedy, run: slipway host check a';

test.for<readonly [Partial<HostFacts>, Partial<HostRequest>, string]>([
  [closed, {}, 'sudo firewall-cmd --permanent --zone=public --add-port=10250/tcp'],
  [forWorkers, { role: 'control-plane' }, '--add-port=6443/tcp'],
  [{ firewalld: { zone: 'trusted', open: 'all', trustsPods: false } }, { needs: ['flannel'] }, '--add-source=10.244.0.0/16'],
  [{ inputRules: { isUfw: true, open: ['22/tcp'] } }, {}, 'sudo ufw allow 10250/tcp'],
  [{ nameServers: ['127.0.0.1'] }, { needs: ['host-dns'] }, '/etc/resolv.conf'],
  [{ diskSizeMiB: 100 * 1024 }, { needs: ['disk-threshold'] }, 'Free some disk space'],
  [{ modules: { br_netfilter: 'unknown' } }, {}, 'Reboot'],
  [{ clock: 1 }, {}, 'timedatectl'],
  [{ ports: [{ port: 10250 }] }, {}, 'ss -ltnp'],
])('a new cluster is refused with the remedy if its only host has %j', ([facts, request, remedy]) => {
  expect(plan([checked('a', facts)], request)).toEqual({
    hosts: {},
    warnings: [],
    refusals: expect.arrayContaining([expect.stringContaining(remedy), 'After the remedy, run: slipway host check a']),
  });
  expect(plan([checked('a', facts), checked('b', {})], request)).toEqual({ hosts: { m: 'b' }, warnings: [], refusals: [] });
});

test.for<readonly [Partial<HostFacts>, string]>([
  [forWorkers, 'blocks self-fencing'],
  [{ firewalld: { ...closed.firewalld, trustsPods: true, mayOpenMore: true } }, 'may block'],
  [{ selinux: 'enforcing' }, 'setenforce 0'],
  [{ swapMiB: 1 }, 'swapoff'],
  [{ nameServers: ['127.0.0.1'] }, 'loopback'],
])('a plan takes a host with %j for a worker that it does not stop, and repeats the warning', ([facts, warning]) => {
  expect(plan([checked('a', facts)])).toEqual({ hosts: { m: 'a' }, warnings: [expect.stringContaining(warning)], refusals: [] });
});

test('a running cluster keeps a host on which it has run, and is only warned of another', () => {
  const used = checked('a', closed, { formerUses: [{ cluster, role: 'worker' }] });
  expect(plan([used]).hosts).toEqual({ m: 'a' });
  const running = { ...checked('b', {}), claim: { cluster, machine: 'cp', at: 0 } };
  expect(plan([checked('a', closed), running])).toMatchObject({
    hosts: {},
    refusals: [],
    warnings: expect.arrayContaining([expect.stringContaining('host a cannot be used: firewalld')]),
  });
});

const left = { cluster: { files: ['/var/lib/etcd/member'], networks: [] }, ports: [{ port: 6443, process: 'nginx' }] };
const failed = (check: HostCheck): HostEntry => ({ host: createHost('a', { findings: [fail(check, 'it fails', 'Mend it.')] }) });

test('what a former cluster has left on a host refuses a new cluster, but not a recovery', () => {
  expect(plan([checked('a', left)]).refusals).toEqual([expect.stringContaining('files of a Kubernetes cluster'), checkAgain]);
  expect(plan([checked('a', left)], {}, { isRecovery: true }).refusals).toEqual([]);
});

test.for(['address', 'host-key', 'power', 'ssh', 'sudo'] as const)(
  'a failed check of "%s" refuses a new cluster, unless the apply gives the host another login first',
  (check) => {
    const { name, pool, labels, address, port, user, hostKey } = failed(check).host;
    const listing = (change: Partial<ComingHost['login']>) =>
      plan(withComingHosts([failed(check)], [{ name, pool, labels, login: { address, port, user, hostKey, ...change } }]));
    const refusals = ['host a cannot be used: it fails. Mend it.', checkAgain];
    expect([plan([failed(check)]).refusals, listing({}).refusals]).toEqual([refusals, refusals]);
    for (const change of [{ address: '192.0.2.9' }, { user: 'other' }, { hostKey: 'SHA256:new' }, { nodeAddress: '10.9.0.0/24' }]) {
      expect(listing(change)).toEqual({ hosts: { m: 'a' }, warnings: [], refusals: [] });
    }
  },
);

test('a failed host does not refuse a new cluster whose pool can order another', () => {
  const request = { requirements: { pool: failed('ssh').host.pool } };
  expect(plan([failed('ssh')], request).refusals).toContain(checkAgain);
  expect(plan([failed('ssh')], request, { orderingPools: [request.requirements.pool] }).refusals).toEqual([]);
});

test('a Machine that no plan has placed does not get a closed host either', () => {
  expect(chooseHosts([{ machine: 'm', requirements: {} }], [checked('a', closed)]).without[0]?.reason).toMatch(/firewalld.*host check/);
});

test.for([
  ['public services: ssh', undefined],
  ['trusted sources: 10.244.0.0/16', undefined],
  ['public services: kube-worker', true],
  ['public rules: accept', true],
  ['trusted sources: 10.0.0.2', true],
  ['internal sources: ipset:nodes', true],
] as const)('whether firewalld may open more ports with "%s" is %s', ([setting, expected]) => {
  const all = (name: string) => (name === 'firewalld' ? ['trusted target: ACCEPT', setting] : ['public']);
  expect(parseFirewalld(all, node)?.mayOpenMore).toBe(expected);
});

test.for([
  ['INPUT -A INPUT -i lo -j ACCEPT', { open: [] }],
  ['INPUT -A INPUT -m state --state RELATED,ESTABLISHED -j ACCEPT', { open: [] }],
  ['INPUT -A INPUT -p tcp -m multiport --dports 22,2379:2380 -j ACCEPT', { open: ['22/tcp', '2379-2380/tcp'] }],
  ['ufw-user-input -A ufw-user-input -p vrrp -j ACCEPT', { open: ['vrrp'], isUfw: true }],
  ['INPUT -A INPUT -s 10.0.0.0/24 -j ACCEPT', { open: 'all' }],
  ['INPUT -A INPUT -s 10.0.0.2/32 -j ACCEPT', { open: [], mayOpenMore: true }],
  ['input ct state vmap { 0x1 : drop, 0x2 : accept }', { open: [] }],
  ['input tcp dport { 22, 2379-2380 } ct state 0x8 accept', { open: ['22/tcp', '2379-2380/tcp'] }],
  ['input iifname "eth0" accept', { open: 'all' }],
  ['input tcp dport @allowed accept', { open: [], mayOpenMore: true }],
] as const)('the rule "%s" admits %j', ([rule, expected]) => {
  expect(parseInputRules([rule], node)).toEqual(expected);
});
