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

const machines = ['a', 'b', 'c'].map((letter) => sampleMachine(`demo-control-plane-${letter}`, 'Running'));
const [a, b, c] = ['a', 'b', 'c'].map((letter) => `demo-control-plane-${letter}`);
const uid = 'uid-demo';
const clusterOf = (of: readonly Machine[]) => ({ machines: of, desired: sampleState({ machines }).desired });
const well: HealthReport = { uid, lost: [] };
const unknown = { known: false, reason: 'no answer', at: 0 } as const;
const seen = <T>(value: T) => ({ known: true, value, at: 0 }) as const;
const running = (...stopped: readonly (string | undefined)[]) =>
  seen(machines.map(({ name }) => ({ name, state: stopped.includes(name) ? ('stopped' as const) : ('running' as const) })));
const members = (...down: readonly (string | undefined)[]) => {
  const { etcd } = healthyFacts(machines);
  return etcd.known ? etcd.value.map((member) => (down.includes(member.name) ? { ...member, healthy: false } : member)) : [];
};
const stopped = (...names: readonly (string | undefined)[]) => names.map((name) => ({ name, state: 'stopped' }));

describe('judging the health of a control plane', () => {
  const cases: readonly (readonly [string, WatchedFacts, HealthReport, object])[] = [
    ['all Machines are healthy', { infrastructure: running(), apiServer: seen(true) }, well, { lost: [], quorumLost: undefined }],
    [
      'one of three is stopped, and the API still answers',
      { infrastructure: running(b), apiServer: seen(true) },
      well,
      { lost: stopped(b), quorumLost: undefined },
    ],
    [
      'one Machine is gone',
      { infrastructure: seen(machines.slice(1).map(({ name }) => ({ name, state: 'running' as const }))), apiServer: seen(true) },
      well,
      { lost: [{ name: a, state: 'absent' }] },
    ],
    [
      'etcd answers and reports its own state',
      { infrastructure: running(), apiServer: seen(false), etcd: { members: members(b, c), refused: [] } },
      well,
      { quorumLost: expect.stringContaining('majority') },
    ],
    [
      'the API does not answer, and etcd has its majority',
      { infrastructure: running(), apiServer: seen(false), etcd: { members: members(c), refused: [b ?? ''] } },
      well,
      { quorumLost: undefined },
    ],
    [
      'two of three are stopped, the third has no majority',
      { infrastructure: running(a, b), apiServer: unknown, etcd: { refused: [c ?? ''] } },
      well,
      { lost: stopped(a, b), quorumLost: expect.stringContaining('2 of 3 Machines do not run') },
    ],
    [
      'all run, and no etcd answers',
      { infrastructure: running(), apiServer: seen(false), etcd: { refused: [a ?? '', b ?? '', c ?? ''] } },
      well,
      { lost: [], quorumLost: expect.stringContaining('3 of 3 members do not answer') },
    ],
    [
      'two Machines could not be asked, so nothing is known',
      { infrastructure: running(), apiServer: unknown, etcd: { refused: [a ?? ''] } },
      well,
      { quorumLost: undefined },
    ],
    [
      'two Machines could not be asked, so an earlier loss still counts',
      { infrastructure: unknown, apiServer: unknown, etcd: { refused: [] } },
      { uid, lost: [{ name: a ?? '', state: 'absent' }], quorumLost: 'before' },
      { lost: [{ name: a, state: 'absent' }], quorumLost: 'before' },
    ],
  ];
  test.each(cases)("reports the control plane's health when %s", (_, facts, before, expected) => {
    expect({ quorumLost: undefined, ...judgeControlPlane(clusterOf(machines), facts, before) }).toMatchObject(expected);
  });

  test('reports a worker whose machine is gone or stopped as lost', () => {
    const worker = sampleMachine('demo-md-0-x', 'Running');
    const facts = (state: 'stopped' | 'absent') => ({
      infrastructure: seen([...running().value, { name: worker.name, state }]),
      apiServer: seen(true),
    });
    expect(judgeControlPlane(clusterOf([...machines, worker]), facts('absent'), well).lost).toEqual([
      { name: worker.name, state: 'absent' },
    ]);
    expect(judgeControlPlane(clusterOf([...machines, worker]), facts('stopped'), well).lost).toEqual([
      { name: worker.name, state: 'stopped' },
    ]);
  });

  test('does not report Machines that are being created or deleted as lost', () => {
    const others: readonly Machine[] = [
      sampleMachine('demo-control-plane-new', 'Provisioned'),
      sampleMachine('demo-control-plane-old', 'Deleting'),
    ];
    expect(judgeControlPlane(clusterOf([...machines, ...others]), { infrastructure: running(), apiServer: seen(true) }, well)).toEqual(
      well,
    );
  });

  test('two health reports are the same if only their messages differ', () => {
    expect(isSameHealth({ uid, lost: [], quorumLost: 'one' }, { uid, lost: [], quorumLost: 'another' })).toBe(true);
    expect(isSameHealth(well, { ...well, lost: [{ name: 'x', state: 'absent' }] })).toBe(false);
  });
});

describe('health reports stored by a cluster', () => {
  const state = sampleState({ machines });
  const report = (facts: Partial<HealthReport>): HealthReport => ({ ...well, uid: state.identity.uid, ...facts });
  const lost = report({ lost: [{ name: a ?? '', state: 'stopped' }], quorumLost: 'no majority' });

  test('the cluster stores a fault with the time of its first report, and shows a notice', () => {
    const told = recordHealth(state, lost, 1_000);
    expect(told.version).toBe(state.version + 1);
    expect(recordHealth(told, lost, 9_000)).toBe(told);
    const more = recordHealth(told, report({ ...lost, lost: [...lost.lost, { name: b ?? '', state: 'absent' }] }), 9_000);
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

  test('the cluster forgets a fault when a report no longer has it', () => {
    const told = recordHealth(state, lost, 1_000);
    expect(recordHealth(told, report({}), 2_000).health).toBeUndefined();
    expect(forgetQuorumLost(told).health).toEqual({ lost: told.health?.lost });
    expect(currentNotices(recordHealth(told, report({}), 2_000), 0)).toEqual([]);
  });

  test('shows no notice for a Machine that is being replaced, and ignores reports of another cluster', () => {
    const told = recordHealth(state, report({ lost: lost.lost }), 1_000);
    const replaced = {
      ...told,
      machines: machines.map((machine) => (machine.name === a ? { ...machine, phase: 'Deleting' as const } : machine)),
    };
    expect(currentNotices(replaced, 0)).toEqual([]);
    expect(recordHealth(state, { ...lost, uid: 'another' }, 1_000)).toBe(state);
  });
});

const ready = (status: 'True' | 'Unknown') => [{ type: 'Ready', status, reason: '', message: '' }];

test('after an outage of the API server, each report names a silent Machine until its kubelet reports', () => {
  const state = sampleState({ machines });
  const { uid: of } = state.identity;
  const nodes = (conditions: ReturnType<typeof ready>) =>
    seen(
      machines.map(({ name }) => ({ name, labels: {}, annotations: {}, taints: [], conditions: name === a ? conditions : ready('True') })),
    );
  const looks = [
    unknown,
    unknown,
    nodes([]),
    nodes([]),
    nodes(ready('Unknown')),
    nodes(ready('Unknown')),
    nodes(ready('True')),
    nodes(ready('True')),
  ];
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

describe('drift that was observed before a repair ended', () => {
  const drift = [{ part: 'nodes', reason: 'Node/a: labels differ from the manifest: team=one' }] as const;
  const state = sampleState({ machines });
  const repaired = {
    ...state,
    operations: state.operations.map((operation) => ({ ...operation, phase: 'Succeeded' as const, endedAt: 1000 })),
  };
  const driftAfter = (report: Partial<HealthReport>, of: ClusterState = repaired) =>
    recordHealth(of, { ...well, drift, ...report }, 2000).health?.drift;

  test('is not recorded again after the repair', () => {
    expect(repaired.operations).not.toEqual([]);
    expect(driftAfter({ lookedAt: 999 })).toBeUndefined();
  });

  test('is recorded if it was observed after the repair, or if the time of the observation is unknown', () => {
    expect(driftAfter({ lookedAt: 1001 })).toEqual(drift);
    expect(driftAfter({})).toEqual(drift);
  });

  test('does not replace drift that was recorded since', () => {
    const later = [{ part: 'endpoint', reason: 'the load balancer does not forward to a' }] as const;
    const told = recordHealth(repaired, { ...well, drift: later, lookedAt: 1500 }, 1600);
    expect(driftAfter({ lookedAt: 999 }, told)).toEqual(later);
  });
});
