import { expect, test } from 'vitest';
import type { Host, HostClaim } from '../../../../domain/hosts/host.ts';
import type { HostFacts } from '../../../../domain/hosts/host-facts.ts';
import type { SeenHost } from '../../../../domain/hosts/judge-among-others.ts';
import { clusterPorts, judgeReach, planReach, type ReachTrial } from '../../../../domain/hosts/reach-between.ts';
import { parseConnected } from '../../../../domain/hosts/reach-scripts.ts';
import { createFacts, createHost } from './example-facts.ts';

const all = ['TCP 10250', 'TCP 6443', 'TCP 2379', 'TCP 2380', 'UDP 8472'];
const claim: HostClaim = { cluster: { installation: 'i', name: 'demo', uid: 'u' }, machine: 'demo-w-1', at: 1 };

function see(name: string, facts: Partial<HostFacts> = {}, more: Partial<Host> = {}): SeenHost {
  return { host: createHost(name, more), facts: createFacts({ nodeAddress: `10.0.0.${name.charCodeAt(0)}`, ...facts }) };
}

test('on a host that is in use, the connectivity check opens no test ports and probes the existing ones instead', () => {
  const used = { ...see('b', { ports: [{ port: 10250, process: 'kubelet' }] }), claim };
  const sites = planReach([see('a', { ports: [{ port: 6443, process: 'nginx' }] }), used], clusterPorts);
  expect(sites.map(({ opened, used: served }) => ({ opened, served }))).toEqual([
    { opened: all.filter((port) => port !== 'TCP 6443'), served: [] },
    { opened: [], served: ['TCP 10250'] },
  ]);
});

test('the connectivity check leaves out hosts that were not inspected and hosts that share an address', () => {
  const { facts: _none, ...unseen } = see('c');
  const twins = [see('d', { nodeAddress: '10.0.2.15' }), see('e', { nodeAddress: '10.0.2.15' })];
  expect(planReach([see('a'), unseen, ...twins], clusterPorts).map(({ host }) => host.name)).toEqual(['a']);
});

/** Simulates the connectivity check between hosts, and returns its findings. `closed` lists blocked connections, like "a b UDP 8472". */
function judge(hosts: readonly SeenHost[], closed: readonly string[], change: Partial<ReachTrial> = {}): readonly string[] {
  const sites = planReach(hosts, clusterPorts);
  const open = sites
    .flatMap(({ host: from }) => sites.flatMap(({ host: to }) => all.map((port) => ({ from: from.name, to: to.name, port }))))
    .filter(({ from, to, port }) => !closed.includes(`${from} ${to} ${port}`));
  const trials = sites.map((site, index): ReachTrial => ({
    site,
    served: all,
    connected: open.filter(({ from, port }) => from === site.host.name && port.startsWith('TCP')),
    heard: open.filter(({ to, port }) => to === site.host.name && port.startsWith('UDP')),
    ...(index === 0 ? change : {}),
  }));
  return judgeReach(trials, clusterPorts).map(({ host, severity, message }) => `${severity} ${host}: ${message}`);
}

test('a blocked port between hosts is a failure or a warning, depending on which component needs it', () => {
  const hosts = [see('a'), see('b'), see('c')];
  expect(judge(hosts, [])).toEqual([]);
  expect(judge(hosts, ['c a UDP 8472', 'b a UDP 8472', 'a b TCP 2379'])).toEqual([
    'failure a: UDP 8472 cannot be reached from hosts b, c: these hosts cannot be in the same cluster',
    'warning b: TCP 2379 cannot be reached from host a: this host cannot be a control plane for them',
  ]);
  expect(judge([see('a'), see('b', {}, { pool: 'elsewhere' })], ['b a TCP 10250'])).toEqual([
    'warning a: TCP 10250 cannot be reached from host b: these hosts cannot be in the same cluster',
  ]);
});

test('a port that could not be tested causes a warning, and is not reported as closed', () => {
  expect(judge([see('a'), see('b')], [], { served: all.slice(1) })).toEqual([
    "warning a: cannot check whether other hosts reach its TCP 10250: the test's listener did not start there",
  ]);
});

test('the connectivity check ignores an answer that comes from another host than the expected one', () => {
  const sites = planReach([see('a'), see('b')], clusterPorts);
  expect(parseConnected('a', 'open=10.0.0.98 6443 b\nopen=10.0.0.98 2379 a\n', sites)).toEqual([{ from: 'a', to: 'b', port: 'TCP 6443' }]);
  expect(parseConnected('a', undefined, sites)).toBeUndefined();
});
