import { expect, test } from 'vitest';
import { DEFAULT_PROBE } from '../../../../api/defaults.ts';
import type { Probe } from '../../../../api/probe.ts';
import { PROBE_FAILED } from '../../../../api/remediation.ts';
import { findCommonCause } from '../../../../domain/health/common-cause.ts';
import { isSameHealth } from '../../../../domain/health/confirm-health.ts';
import {
  addResult,
  judgeProbes,
  probedSince,
  withProbeSignals,
  type JudgedProbe,
  type MachineProbe,
  type ProbeStatus,
} from '../../../../domain/health/judge-probes.ts';
import { recordHealth } from '../../../../domain/health/record-health.ts';
import { probeConditions, remediationConditions } from '../../../../domain/remediation/conditions.ts';
import { probesToCure } from '../../../../domain/signals/signals.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { probeNotTrusted, wellAgain, type NodeSignal } from '../../../../domain/state/control-plane-health.ts';
import type { Machine } from '../../../../domain/state/machine.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';
import { now } from '../support/clusters.ts';
import { decide, minute, restarted, withCheck } from './support/unhealthy.ts';

const probe: Probe = { type: 'tcpSocket', port: 22, ...DEFAULT_PROBE };

/** Reads the results of a probe, one character for each moment: + passed, - failed, ? unsent, and a space if it was not sent. */
function statusAfter(results: string): MachineProbe['status'] {
  if (results === 'suspended') return results;
  return results.split('').reduce<ProbeStatus | undefined>((before, sign, at) => {
    if (sign === ' ') return before;
    const result =
      sign === '+' ? ({ outcome: 'passed' } as const) : ({ outcome: sign === '-' ? 'failed' : 'unsent', reason: 'why' } as const);
    return addResult(before, result, { probe, at });
  }, undefined);
}

const of = (results: string, facts: Partial<MachineProbe> = {}): MachineProbe => ({
  clusterUid: 'uid',
  machine: 'w-1',
  pool: 'racks',
  index: 0,
  probe,
  status: statusAfter(results),
  ...facts,
});
const sibling = (results: string) => of(results, { machine: 'w-2' });
const second = (results: string) => of(results, { index: 1 });
const elsewhere = (results: string) => of(results, { clusterUid: 'other', machine: 'x', pool: 'other' });

test.for<readonly [string, JudgedProbe['action'], string, ...MachineProbe[]]>([
  ['it passes', 'none', '---+'],
  ['Slipway is changing its Machine', 'none', 'suspended', sibling('++++')],
  ['the worker has just started', 'keep', '', sibling('')],
  ['it has not failed three times in a row', 'keep', '--+--', sibling('+++++')],
  ['it passes on another Machine', 'signal', '---', sibling('++++')],
  ['the only Machine passes another probe', 'signal', '---', second('++++')],
  ['it is alone in its pool, and another cluster passes', 'signal', '---', elsewhere('++++')],
  ["it is the worker's only probe", 'distrust', '---'],
  ['all probes of the worker fail', 'distrust', '---', second('+++-'), elsewhere('+---')],
  ['it fails on all Machines of its pool', 'distrust', '---', sibling('---'), second('++++'), elsewhere('++++')],
  ['no other Machine of its pool has got it yet', 'distrust', '---', sibling('suspended'), second('++++')],
  ['the worker cannot send it', 'distrust', '???', sibling('++++')],
  ["a slower probe has not noticed the worker's outage yet", 'keep', '+----', elsewhere('+')],
  ["another probe has noticed the end of the worker's outage first", 'keep', '----', sibling('----+')],
  ["it still fails after the worker's outage", 'signal', '---- -', sibling('----+')],
])('if %s, the decision about a probe is "%s"', ([, action, results, ...others]) => {
  expect(judgeProbes([of(results), ...others], 'uid')[0]?.action).toBe(action);
});

const cluster = wholeCluster(3, 3);
const worker = (state: ClusterState): Machine => {
  const found = state.machines.find(({ name }) => name === 'w-1');
  if (found === undefined) throw new Error('the example has no w-1');
  return found;
};

test.for<readonly [string, Partial<Machine>, number | undefined]>([
  ['its last remediation', {}, 20],
  ['its join', { phaseSince: 30 }, 30],
  ['its patch', { patchEndedAt: 40 }, 40],
  ['its upgrade', { upgradedAt: 50 }, 50],
  ['no time during a patch', { cordonedForPatch: true }, undefined],
  ['no time during an upgrade', { upgrading: { version: 'v1.35.0', template: 't' } }, undefined],
])("a Machine's initial delay counts from %s", ([, facts, since]) => {
  const remediations = [restarted('w-1', 10, 20), restarted('w-2', 10, 99)];
  expect(probedSince({ ...worker(cluster), phaseSince: 1, ...facts }, remediations)).toBe(since);
});

const signalsAfter = (probes: readonly MachineProbe[], { nodes = [], before = [] }: Record<string, readonly NodeSignal[]> = {}) =>
  withProbeSignals(cluster, { nodes, before }, judgeProbes(probes, 'uid'));
const reportOf = (probes: readonly MachineProbe[]) => ({ uid: cluster.identity.uid, lost: [], nodes: signalsAfter(probes) });
const after = (probes: readonly MachineProbe[], state = cluster) => recordHealth(state, reportOf(probes), now);
const failing = [of('---'), sibling('++++')];
const allFailing = [of('---'), sibling('---')];

test('a failed probe restarts its Machine after two minutes, also under a MachineHealthCheck, and describe names it', () => {
  const message = 'liveness probe tcpSocket :22 of Machine w-1 fails: why';
  for (const state of [after(failing), after(failing, withCheck(cluster, {}))]) {
    expect(decide(state, 'w-1', now + minute)).toMatchObject({ action: 'wait', until: now + 2 * minute });
    expect(decide(state, 'w-1', now + 2 * minute)).toMatchObject({ action: 'restart', reasons: [message] });
    expect([probesToCure(state, 'w-1'), probesToCure(state, 'w-2')]).toEqual([['tcpSocket :22'], []]);
    expect(probeConditions(state, state.machines)).toMatchObject([{ status: 'False', reason: PROBE_FAILED, message }]);
  }
});

test('failed probes count towards the limit of unhealthy Machines', () => {
  const state = after([...allFailing, of('++++', { machine: 'w-3' })]);
  expect(decide(state, 'w-1', now + 9 * minute)).toMatchObject({ action: 'wait', reasons: [expect.stringContaining('2 of 3 Machines')] });
});

test('a restart need not cure a probe that the RemediationPolicy ignores', () => {
  const desired = { ...cluster.desired, remediation: { rules: [{ signal: PROBE_FAILED, action: 'ignore', afterSeconds: 0 }] } } as const;
  expect(probesToCure(after(failing, { ...cluster, desired }), 'w-1')).toEqual([]);
});

test('untrusted probes start no remediation, hold back no other, and describe says so once', () => {
  const state = after(allFailing);
  const message =
    'liveness probe tcpSocket :22 is not trusted and starts no remediation: it fails (why), but it succeeds on no Machine of its pool';
  expect(decide(state, 'w-1', now + 9 * minute).action).toBe('none');
  expect(probesToCure(state, 'w-1')).toEqual([]);
  const reports = Array.from({ length: 5 }, () => reportOf(allFailing));
  expect(findCommonCause(reportOf(allFailing), reports)).toBeUndefined();
  expect(probeConditions(state, state.machines)).toMatchObject([{ status: 'Unknown', reason: probeNotTrusted, message }]);
  expect(remediationConditions(state, worker(state), now)).toMatchObject([{ type: 'HealthCheckSucceeded', status: 'Unknown', message }]);
});

test('the report follows if one probe of a Machine recovers and another fails', () => {
  const other = [of('++++'), { ...second('---'), probe: { ...probe, port: 80 } }];
  expect(isSameHealth(reportOf(failing), reportOf(other))).toBe(false);
  expect(probesToCure(after(other, after(failing)), 'w-1')).toEqual(['tcpSocket :80']);
});

test('a signal outlasts a restart of the worker, but not the removal of its probe', () => {
  const before = signalsAfter(failing);
  expect(signalsAfter([of(''), sibling('')], { nodes: before, before })).toEqual(before);
  expect(signalsAfter([], { nodes: before, before })).toEqual([]);
});

test('a Machine that is being replaced is well again only once its probe passes', () => {
  const nodes = [{ machine: 'w-1', signal: wellAgain, message: 'Node w-1 is Ready' }];
  expect(signalsAfter(failing, { nodes })).toMatchObject([{ signal: PROBE_FAILED }]);
  expect(signalsAfter([of('---+')], { nodes })).toEqual(nodes);
});
