import { expect, test } from 'vitest';
import type { RotateKeys } from '../../../../api/rotate-keys.ts';
import { approve } from '../../../../domain/commands/approve.ts';
import { breakfix } from '../../../../domain/commands/breakfix.ts';
import { decideRestarts, type RotatedPod } from '../../../../domain/drain/decide-restarts.ts';
import { nextRotation, recordPhaseDone } from '../../../../domain/rollout/rotate-keys.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { runningSteps } from '../../../../domain/state/plan-parts.ts';
import { accepted } from '../support/clusters.ts';
import { actor, applying } from '../support/commands.ts';
import { end, factsOf, later, onHosts, pass } from './support/on-hosts.ts';
import { recordHoldUps } from '../../../../domain/plan/hold-ups.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';

const apply = (state: ClusterState, rotateKeys: RotateKeys) => applying(state, { ...state.desired, rotateKeys }, {}, later);
const waiting = (state: ClusterState) => recordHoldUps(state, planSteps(state, factsOf(state)), later);
const approved = (state: ClusterState) => accepted(approve(waiting(state), { gate: 'old-keys', reason: 'all know', actor }, later));
const returning = (state: ClusterState) => breakfix(state, { machine: 'aside', how: 'return', actor }, later).action;
const begun = accepted(apply(onHosts({ controlPlanes: 3 }), { ca: 1 }));

/** Lets phases succeed until none starts, or `until` does. */
function run(start: ClusterState, until?: string): { readonly state: ClusterState; readonly phases: readonly string[] } {
  const state = pass(start);
  const phase = runningSteps(state).find(({ kind }) => kind === 'RotateKeys')?.brings;
  if (phase === undefined || phase === until) return { state, phases: [] };
  const rest = run(end(state, { kind: 'done' }), until);
  return { ...rest, phases: [phase, ...rest.phases] };
}

test('the old keys end only after an approval, and each rotation needs its own', () => {
  const gated = run(begun);
  const ended = run(approved(gated.state));
  expect([gated.phases, ended.phases, ended.state.keys]).toEqual([
    ['trust', 'use', 'renew', 'review'],
    ['distrust', 'clean'],
    { rotated: { ca: 1 } },
  ]);
  expect(ended.state.machines).toEqual(begun.machines);
  expect(run(accepted(apply(ended.state, { ca: 1, all: 1 }))).phases).toEqual(gated.phases);
});

test('a second rotation that is asked for at the gate of the first waits at its own', () => {
  const { phases, state } = run(approved(accepted(apply(run(begun).state, { ca: 2 }))));
  expect([phases, state.keys?.rotated]).toEqual([['distrust', 'clean', 'trust', 'use', 'renew', 'review'], { ca: 1 }]);
});

test('a Machine that was in breakfix when the old authority was distrusted cannot return', () => {
  const gated = run(begun).state;
  const tickets = gated.machines.slice(-1).map((machine) => ({ machine: { ...machine, name: 'aside' }, since: 0, actor, reason: 'hung' }));
  const aside = { ...gated, breakfix: tickets };
  expect([returning(aside), returning(run(approved(aside)).state)]).toEqual(['accept', 'refuse']);
});

test.for([
  ['trust', ['distrust back', 'clean back']],
  ['renew', ['use back', 'renew back', 'distrust back', 'clean back']],
  ['the gate', ['use back', 'renew back', 'distrust back', 'clean back']],
] as const)('the former number during %s goes back to the old keys, without an approval', ([phase, phases]) => {
  const back = run(end(accepted(apply(run(begun, phase).state, { ca: 0 })), { kind: 'cancelled' }));
  expect([back.phases, back.state.keys]).toEqual([phases, { rotated: {} }]);
});

test('the former number is refused once the last phase has begun', () => {
  const { state } = run(approved(run(begun).state), 'distrust');
  expect(apply(state, { ca: 0 })).toMatchObject({ action: 'refuse', reasons: [expect.stringContaining('cannot go back')] });
});

test('a phase runs again if a Machine has joined meanwhile', () => {
  const { state } = run(begun, 'use');
  const [step] = runningSteps(state);
  const after = (machines: ClusterState['machines']) =>
    step && nextRotation(recordPhaseDone(state, step, { visited: machines.map(({ uid }) => uid) }, later))?.phase;
  expect([after(state.machines.slice(1)), after(state.machines)]).toEqual(['use', 'renew']);
});

const pod = (name: string, fields: Partial<RotatedPod> = {}): RotatedPod => ({
  name,
  uid: name,
  namespace: 'shop',
  phase: 'Running',
  mirror: false,
  emptyDir: false,
  ready: true,
  hasToken: true,
  startedAt: 0,
  controller: { kind: 'ReplicaSet', name: 'web' },
  ...fields,
});
const web = [pod('a'), pod('b')];
const others = [pod('a', { controller: { kind: 'Job', name: 'once' } }), pod('b', { controller: { kind: 'Node', name: 'static' } })];

test.for<readonly [string, readonly RotatedPod[], readonly RotatedPod[], boolean, string, readonly string[]]>([
  ['one Pod of a small controller goes at a time', web, web, true, 'restart', ['a']],
  ['the next waits for the replacement', web, [pod('b'), pod('c', { phase: 'Pending', deletingSince: 1 })], true, 'restart', []],
  ['the next goes when the replacement is ready', web, [pod('b'), pod('c')], true, 'restart', ['b']],
  ['all are new', web, [pod('c'), pod('d')], true, 'done', []],
  ["the user's Pods stay unless asked for", web, web, false, 'done', []],
  ['Jobs and static Pods stay', others, others, true, 'done', []],
])('restarts: %s', ([, first, pods, all, action, evicted]) => {
  const decision = decideRestarts({ first, pods, old: new Set(['a', 'b']), all });
  expect([decision.action, decision.evicted.map(({ name }) => name)]).toEqual([action, evicted]);
});
