import { describe, expect, test } from 'vitest';
import { defined } from '../../../../api/defined.ts';
import type { Firewall } from '../../../../api/safeguards.ts';
import { hasSpecification, specificationHash } from '../../../../domain/commands/apply.ts';
import { decide } from '../../../../domain/commands/commands.ts';
import { correctDrift } from '../../../../domain/commands/correct-drift.ts';
import { withEarlierTemplate } from '../../../../domain/commands/undo-template.ts';
import { restoredSpecification } from '../../../../domain/recovery/restorable.ts';
import { keepFirewall, takenBackError, warnOfFirewall } from '../../../../domain/rollout/firewall-change.ts';
import { type ClusterState, currentOperation } from '../../../../domain/state/cluster-state.ts';
import { runningSteps } from '../../../../domain/state/plan-parts.ts';
import { migrateCluster } from '../../../../stored/migrate.ts';
import { accepted } from '../support/clusters.ts';
import { actor, applying, rolloutPaused, scaled } from '../support/commands.ts';
import { end, from, later, onHosts, pass, planOf, to, untilStep } from './support/on-hosts.ts';
import { controlPlaneOwner, poolOwner, withVersion } from './support/rolling.ts';

const older = { ...onHosts(), desired: keepFirewall(onHosts().desired, {}) };
const spec = (firewall?: Firewall) => ({ ...older.desired, ...defined({ firewall }) });
const having = (firewall?: Firewall): ClusterState => ({ ...older, desired: spec(firewall) });
const applied = (state: ClusterState, desired = older.desired) => accepted(applying(state, desired));
const running = (state: ClusterState) => runningSteps(state).map(({ kind }) => kind);
const failed = (state: ClusterState, error = takenBackError) =>
  pass(end(state, { kind: 'blocked', evidence: { at: '', error, message: '', attempts: 1 } }));
const succeeded = (state: ClusterState) => pass(end(state, { kind: 'done' }));
const aborted = (state: ClusterState) => accepted(decide('resume', state, { how: 'abort', actor }, later));
const [a, b] = ['192.0.2.0/24', '198.51.100.0/24'];
const closedWindow = { maintenanceSchedule: { windows: [{ days: ['mon'], start: '03:00', end: '04:00' }] } } as const;

describe('an older cluster on hosts', () => {
  test('gets the firewall from its unchanged manifest, and keeps its Machines', () => {
    expect(planOf(applied(older)).map(({ kind }) => kind)).toEqual(['ConfigureFirewall']);
  });

  test("gets it by itself in one operation, which leaves a fleet's hash valid", () => {
    const begun = pass(correctDrift(older, later));
    expect([currentOperation(begun)?.changes, running(begun)]).toEqual([
      [expect.stringContaining('firewall: unset → true')],
      ['ConfigureFirewall'],
    ]);
    const done = succeeded(begun);
    expect([currentOperation(done)?.phase, correctDrift(done, later)]).toEqual(['Succeeded', done]);
    expect(hasSpecification(done.desired, specificationHash(older.desired))).toBe(true);
    expect(hasSpecification(spec({ trustedNetworks: [a] }), specificationHash(older.desired))).toBe(false);
  });

  test.for<readonly [string, ClusterState]>([
    ['it is paused', { ...older, paused: { actor, at: 0 } }],
    ['its rollout is paused', rolloutPaused(older, controlPlaneOwner)],
    ['an operation runs', scaled(older, poolOwner, 2)],
    ['it has declined', pass(applied(older, spec({ isOff: true })))],
    ['it was taken back', failed(pass(correctDrift(older, later)))],
    ['it was taken back and aborted', succeeded(pass(aborted(failed(pass(correctDrift(older, later))))))],
  ])('does not get it by itself if %s', ([, state]) => {
    expect(correctDrift(state, later)).toEqual(state);
  });

  test('waits for a maintenance window, unlike the removal of a network', () => {
    expect(running(pass(correctDrift({ ...older, desired: { ...older.desired, ...closedWindow } }, later)))).toEqual([]);
    const trusting = { ...older, desired: { ...spec({ trustedNetworks: [a] }), ...closedWindow } };
    expect(running(pass(applied(trusting, { ...older.desired, ...closedWindow })))).toEqual(['ConfigureFirewall']);
  });

  test('never has a trial of its firewall and an upgrade at the same time', () => {
    const upgrading = untilStep(applied(having({}), withVersion(older.desired, to)), 'UpgradeMachine');
    const trusting = withVersion(spec({ trustedNetworks: [a] }), to);
    const waiting = pass(applied(upgrading, trusting));
    expect([running(waiting), running(succeeded(waiting))]).toEqual([['UpgradeMachine'], ['ConfigureFirewall']]);
  });
});

test.for<readonly [Firewall | undefined, Firewall, Firewall]>([
  [{ trustedNetworks: [a, b] }, { trustedNetworks: [b] }, { trustedNetworks: [b] }],
  [{ trustedNetworks: [a] }, {}, {}],
  [{}, { trustedNetworks: [a] }, {}],
  [{ apiNetworks: [a] }, { apiNetworks: [b] }, { apiNetworks: [b] }],
  [{}, { apiNetworks: [b] }, { apiNetworks: [b] }],
  [{ apiNetworks: [a] }, {}, { apiNetworks: [a] }],
  [undefined, {}, {}],
  [{ isOff: true }, {}, {}],
  [{}, { isOff: true }, {}],
])('back to %j from %j, an undo sets %j, and a recovery changes nothing', ([earlier, current, undone]) => {
  expect(withEarlierTemplate(spec(current), spec(earlier), undefined)?.firewall).toEqual(undone);
  const backup = { id: 'b', createdAt: 0, kubernetesVersion: from, desired: spec(earlier) };
  expect(restoredSpecification(spec(current), backup).firewall).toEqual(current);
});

test('an abort brings a network back only if the hosts have refused to drop it', () => {
  const trusting = having({ trustedNetworks: [a] });
  expect(aborted(failed(pass(applied(trusting)))).desired.firewall).toEqual({ trustedNetworks: [a] });
  expect(aborted(failed(pass(applied(trusting)), 'CommandFailedError')).desired.firewall).toEqual({});
  const upgrading = untilStep(applied(trusting, withVersion(older.desired, to)), 'UpgradeMachine');
  expect(upgrading.previous?.firewall).toEqual({});
});

test('a plan says when the API opens', () => {
  const limited = having({ apiNetworks: [a] });
  expect(warnOfFirewall(limited.desired, applied(limited))).toEqual([expect.stringContaining('the API will answer everybody')]);
  expect(warnOfFirewall(limited.desired, limited)).toEqual([]);
});

test.for([
  ['has switched it off', { published: { firewall: 'none' } }, { isOff: true }],
  ['was created without it', { createdAt: 5, appliedAt: 5 }, { isOff: true }],
  ['is older than the firewall', { createdAt: 5 }, undefined],
  ['may be either', { createdAt: 5, appliedAt: 9 }, undefined],
] as const)('the firewall of a stored cluster that %s', ([, state, firewall]) => {
  expect(migrateCluster({ desired: older.desired, machines: [], ...state }, 4, [])['desired']).toEqual(spec(firewall));
});
