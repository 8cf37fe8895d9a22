import { describe, expect, test } from 'vitest';
import { clusterConditions } from '../../../../domain/status/cluster-conditions.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { HealthReport } from '../../../../domain/state/control-plane-health.ts';
import { confirmHealth, isSameHealth } from '../../../../domain/health/confirm-health.ts';
import { forgetQuorumLost, recordHealth } from '../../../../domain/health/record-health.ts';
import { judgeControlPlane, type WatchedFacts } from '../../../../domain/health/judge-control-plane.ts';
import type { Machine } from '../../../../domain/state/machine.ts';
import { currentNotices } from '../../../../domain/notices/decide-notices.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { sampleMachine, sampleState } from '../../cli/support/sample-cluster.ts';
import { withMachine, withOperations } from '../support/clusters.ts';

const [a, b, c] = ['demo-control-plane-a', 'demo-control-plane-b', 'demo-control-plane-c'];
const machines = [a, b, c].map((name) => sampleMachine(name, 'Running'));
const uid = 'uid-demo';
const clusterOf = (of: readonly Machine[]) => ({ machines: of, desired: sampleState({ machines }).desired });
const well: HealthReport = { uid, lost: [] };
const unknown = { known: false, reason: 'no answer', at: 0 } as const;
const seen = <T>(value: T) => ({ known: true, value, at: 0 }) as const;
const running = (...stopped: readonly string[]) =>
  seen(machines.map(({ name }) => ({ name, state: stopped.includes(name) ? ('stopped' as const) : ('running' as const) })));
const members = (...down: readonly string[]) => {
  const { etcd } = healthyFacts(machines);
  return etcd.known ? etcd.value.map((member) => (down.includes(member.name) ? { ...member, healthy: false } : member)) : [];
};
const stopped = (...names: readonly string[]) => names.map((name) => ({ name, state: 'stopped' }));

describe('judging the health of a control plane', () => {
  const judge = (facts: Partial<WatchedFacts>, before = well) =>
    judgeControlPlane(clusterOf(machines), { infrastructure: running(), apiServer: seen(false), ...facts }, before);

  test.each([
    ['no running Machine is reported as lost', running(), []],
    ['a stopped Machine is reported as lost', running(b), stopped(b)],
    ['a Machine that is gone is reported as lost', seen(running().value.slice(1)), [{ name: a, state: 'absent' }]],
  ])("while the API server answers, etcd's quorum counts as intact, and %s", (_, infrastructure, lost) => {
    const report = judge({ infrastructure, apiServer: seen(true) });
    expect([report.lost, report.quorumLost]).toEqual([lost, undefined]);
  });

  test("while the API server does not answer, etcd's own report decides whether it has a quorum", () => {
    expect(judge({ etcd: { members: members(b, c), refused: [] } }).quorumLost).toContain('majority');
    expect(judge({ etcd: { members: members(c), refused: [b] } }).quorumLost).toBeUndefined();
  });

  test("etcd's quorum is lost if two of three control planes are stopped and the third has no majority", () => {
    const report = judge({ infrastructure: running(a, b), apiServer: unknown, etcd: { refused: [c] } });
    expect(report).toMatchObject({ lost: stopped(a, b), quorumLost: expect.stringContaining('2 of 3 Machines do not run') });
  });

  test("etcd's quorum is lost if all Machines run, but no etcd member answers", () => {
    const report = judge({ etcd: { refused: [a, b, c] } });
    expect(report).toMatchObject({ lost: [], quorumLost: expect.stringContaining('3 of 3 members do not answer') });
  });

  test("if Machines could not be observed, no new loss of etcd's quorum is reported, and earlier losses are kept", () => {
    expect(judge({ apiServer: unknown, etcd: { refused: [a] } }).quorumLost).toBeUndefined();
    const before: HealthReport = { uid, lost: [{ name: a, state: 'absent' }], quorumLost: 'before' };
    expect(judge({ infrastructure: unknown, apiServer: unknown, etcd: { refused: [] } }, before)).toMatchObject(before);
  });

  test.each(['absent', 'stopped'] as const)('the health check reports a worker whose machine is %s as lost', (state) => {
    const worker = sampleMachine('demo-md-0-x', 'Running');
    const facts = { infrastructure: seen([...running().value, { name: worker.name, state }]), apiServer: seen(true) };
    expect(judgeControlPlane(clusterOf([...machines, worker]), facts, well).lost).toEqual([{ name: worker.name, state }]);
  });

  test('the health check does not report Machines that are being created or deleted as lost', () => {
    const others = [sampleMachine('demo-control-plane-new', 'Provisioned'), sampleMachine('demo-control-plane-old', 'Deleting')];
    const facts = { infrastructure: running(), apiServer: seen(true) };
    expect(judgeControlPlane(clusterOf([...machines, ...others]), facts, well)).toEqual(well);
  });

  test('two health reports count as equal if only their messages differ', () => {
    expect(isSameHealth({ uid, lost: [], quorumLost: 'one' }, { uid, lost: [], quorumLost: 'another' })).toBe(true);
    expect(isSameHealth(well, { ...well, lost: [{ name: 'x', state: 'absent' }] })).toBe(false);
  });
});

describe('health reports stored by a cluster', () => {
  const state = sampleState({ machines });
  const report = (facts: Partial<HealthReport>): HealthReport => ({ ...well, uid: state.identity.uid, ...facts });
  const lost = report({ lost: [{ name: a, state: 'stopped' }], quorumLost: 'no majority' });

  test('the cluster stores a fault with the time of its first report, and shows a notice', () => {
    const told = recordHealth(state, lost, 1_000);
    expect(told).not.toBe(state);
    expect(recordHealth(told, lost, 9_000)).toBe(told);
    const more = recordHealth(told, report({ ...lost, lost: [...lost.lost, { name: b, state: 'absent' }] }), 9_000);
    expect(more.health).toMatchObject({
      lost: [
        { name: a, since: 1_000 },
        { name: b, since: 9_000 },
      ],
      quorumLost: { since: 1_000 },
    });
    // A loss of quorum or of a Machine causes a notice only after five minutes.
    expect(currentNotices(told, 5_000)).toEqual([]);
    expect(currentNotices(told, 301_000).map(({ kind, subject, since }) => [kind, subject, since])).toEqual([
      ['QuorumLost', 'demo-control-plane', 1_000],
      ['MachineLost', a, 1_000],
    ]);
    const conditions = clusterConditions(told).controlPlane.conditions.filter(
      ({ type }) => type === 'MachinesPresent' || type === 'EtcdHasQuorum',
    );
    expect(conditions).toMatchObject([
      { status: 'False', reason: 'MachineLost', since: 1_000 },
      { status: 'False', reason: 'QuorumLost', message: 'no majority' },
    ]);
  });

  test('the cluster forgets a fault when a health report no longer has it', () => {
    const told = recordHealth(state, lost, 1_000);
    expect(recordHealth(told, report({}), 2_000).health).toBeUndefined();
    expect(forgetQuorumLost(told).health).toEqual({ lost: told.health?.lost });
    expect(currentNotices(recordHealth(told, report({}), 2_000), 0)).toEqual([]);
  });

  test('a cluster shows no notice for a Machine that is being replaced, and ignores health reports of another cluster', () => {
    const told = recordHealth(state, report({ lost: lost.lost }), 1_000);
    expect(currentNotices(withMachine(told, a, { phase: 'Deleting' }), 0)).toEqual([]);
    expect(recordHealth(state, { ...lost, uid: 'another' }, 1_000)).toBe(state);
  });
});

const ready = (status: 'True' | 'Unknown') => [{ type: 'Ready', status, reason: '', message: '' }];

test('after an API server outage, a Machine whose kubelet is silent stays in every health report until its Node is Ready', () => {
  const state = sampleState({ machines });
  const { uid: of } = state.identity;
  const nodes = (conditions: ReturnType<typeof ready>) =>
    seen(
      machines.map(({ name }) => ({ name, labels: {}, annotations: {}, taints: [], conditions: name === a ? conditions : ready('True') })),
    );
  // Each observation of the Nodes is repeated, because a change counts only after a second health check confirms it.
  const looks = [unknown, nodes([]), nodes(ready('Unknown')), nodes(ready('True'))].flatMap((look) => [look, look]);
  const named: string[] = [];
  let told: HealthReport = { uid: of, lost: [] };
  let before = told;
  let current = state;
  for (const look of looks) {
    const report = judgeControlPlane(clusterOf(machines), { infrastructure: running(), apiServer: seen(look.known), nodes: look }, told);
    told = confirmHealth(told, { before, seen: report });
    before = report;
    current = recordHealth(current, told, 1_000);
    const { returning, nodes: signals = [] } = current.health ?? {};
    named.push([...(returning?.machines ?? []), ...signals.map(({ signal }) => signal)].join());
  }
  expect(named).toEqual(['', '', a, a, a, 'Ready=Unknown', 'Ready=Unknown', '']);
});

describe('a health report of drift that arrives after a repair has ended', () => {
  const drift = [{ part: 'nodes', reason: 'Node/a: labels differ from the manifest: team=one' }] as const;
  const repaired = withOperations(sampleState({ machines }), { phase: 'Succeeded', endedAt: 1000 });
  const driftAfter = (report: Partial<HealthReport>, of: ClusterState = repaired) =>
    recordHealth(of, { ...well, drift, ...report }, 2000).health?.drift;

  test('a drift report is ignored if the drift was observed before its repair ended', () => {
    expect(repaired.operations).not.toEqual([]);
    expect(driftAfter({ lookedAt: 999 })).toBeUndefined();
  });

  test('a drift report is recorded if the drift was observed after its repair, or at an unknown time', () => {
    expect(driftAfter({ lookedAt: 1001 })).toEqual(drift);
    expect(driftAfter({})).toEqual(drift);
  });

  test('a drift report from before the end of a repair does not overwrite newer drift', () => {
    const later = [{ part: 'endpoint', reason: 'the load balancer does not forward to a' }] as const;
    const told = recordHealth(repaired, { ...well, drift: later, lookedAt: 1500 }, 1600);
    expect(driftAfter({ lookedAt: 999 }, told)).toEqual(later);
  });
});
