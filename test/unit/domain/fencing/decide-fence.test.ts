import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decideFence, type FenceFacts, type HostSigns } from '../../../../domain/fencing/decide-fence.ts';
import { mustRunOnce } from '../../../../domain/fencing/single-pods.ts';
import { orderSeconds, type WitnessAnswer } from '../../../../domain/fencing/witnesses.ts';
import { howMany, seed } from '../../../how-many.ts';

const silent: FenceFacts = {
  pods: ['Pod shop/db-0'],
  host: { ssh: 'silent' },
  isPaused: false,
  witnesses: { whyNot: 'its host does not fence itself' },
  cut: { inMs: 0 },
};
const withPower = (power: NonNullable<HostSigns['power']>, host: Partial<HostSigns> = {}) =>
  ({ host: { ssh: 'silent', power, ...host } }) as const;
const [old, young, away] = [{ heldSeconds: orderSeconds }, { heldSeconds: orderSeconds - 1 }, { problem: 'w-2 does not answer' }];

test.for<readonly [string, Partial<FenceFacts>, string, RegExp]>([
  ['silence alone', {}, 'ask a person', /db-0 must not run twice.*no command that tells its power.*does not fence itself/],
  ['a Node without such Pods', { pods: [], ...withPower('on') }, 'none', /no Pod/],
  ['a host that is off', withPower('off'), 'free', /^its host is off$/],
  ['a deleted server', withPower('gone'), 'free', /deleted/],
  ['a host that is off, although limits hold cuts back', { ...withPower('off'), cut: { whyNot: 'too many' } }, 'free', /off/],
  ['a host that answers, although it reads as off', withPower('off', { ssh: 'answers' }), 'stand by', /answers/],
  ['a host that has stopped its Pods, and reads as off', withPower('off', { ssh: 'held' }), 'ask a person', /cut off/],
  ['a failing status command', withPower('unknown', { problem: 'ipmitool failed' }), 'ask a person', /ipmitool failed/],
  ['a silent host that is on', withPower('on'), 'cut power', /neither/],
  ['one that has not been silent for long', { ...withPower('on'), cut: { inMs: 1 } }, 'wait', /unless it returns/],
  ['one that a limit protects', { ...withPower('on'), cut: { whyNot: 'too many' } }, 'ask a person', /too many/],
  ["Slipway's own host", withPower('on', { keepsPower: 'Slipway itself runs there' }), 'ask a person', /itself runs there/],
  ['a host behind a failed jump host', withPower('on', { ssh: 'unknown' }), 'ask a person', /SSH does not tell/],
  ['an order that both witnesses have held long enough', { witnesses: [old, old] }, 'free', /2 of 2 witnesses/],
  ['an order that one witness has not', { witnesses: [old, young] }, 'wait', /by itself/],
  ['an order at only half of the witnesses', { witnesses: [old, old, away, away] }, 'ask a person', /only 2 of its 4.*w-2 does not/],
  ['an order at three of four', { witnesses: [old, old, old, away] }, 'free', /3 of 4/],
  ['a dead BMC beside such an order', { ...withPower('unknown'), witnesses: [old, old] }, 'free', /witnesses/],
  ['a host that one witness has seen frozen', { witnesses: [old, old, old, { isFrozen: true }] }, 'ask a person', /frozen or paused/],
  ['a frozen host with a power command', { ...withPower('on'), witnesses: [{ isFrozen: true }, old] }, 'cut power', /on/],
  ['a paused cluster', { ...withPower('off'), isPaused: true }, 'ask a person', /paused/],
  ["a person's word in a paused cluster", { vouchedBy: 'ada', isPaused: true }, 'free', /ada has vouched/],
  ["a person's word about a host that answers", { vouchedBy: 'ada', host: { ssh: 'answers' } }, 'stand by', /answers/],
])('the fence of %s', ([, facts, action, reason]) => {
  const decision = decideFence({ ...silent, ...facts });
  expect([decision.action, decision.reasons.join('; ')]).toEqual([action, expect.stringMatching(reason)]);
});

test('no Pod is freed while a host that runs could still have half of its witnesses on its side', async () => {
  const answer = fc.constantFrom<WitnessAnswer>(old, young, away, { isFrozen: true });
  const host = fc.record({ ssh: fc.constantFrom('answers', 'held', 'silent', 'unknown'), power: fc.constantFrom('on', 'unknown') });
  await fc.assert(
    fc.property(host, fc.array(answer, { maxLength: 4 }), (signs, witnesses) => {
      const mayRun = 2 * witnesses.filter((each) => each !== old).length >= witnesses.length;
      fc.pre(mayRun);
      expect(decideFence({ ...silent, host: signs, witnesses }).action).not.toBe('free');
    }),
    { seed, numRuns: howMany(200) },
  );
});

test.for([
  ["a StatefulSet's Pod", { controller: { kind: 'StatefulSet', name: 'a' } }, true],
  ["an operator's Pod", { controller: { kind: 'Cluster', name: 'a' } }, true],
  ["a Deployment's Pod with a claim", { controller: { kind: 'ReplicaSet', name: 'a' }, claims: ['a/b'] }, true],
  ['a Pod without a controller, with a claim', { claims: ['a/b'] }, true],
  ["a Deployment's Pod", { controller: { kind: 'ReplicaSet', name: 'a' } }, false],
  ["a Job's Pod", { controller: { kind: 'Job', name: 'a' } }, false],
  ['a Pod without a controller', {}, false],
  ["a DaemonSet's Pod with a claim", { controller: { kind: 'DaemonSet', name: 'a' }, claims: ['a/b'] }, false],
  ['a static Pod', { controller: { kind: 'Node', name: 'a' }, mirror: true }, false],
  ['a Pod that has ended', { controller: { kind: 'StatefulSet', name: 'a' }, phase: 'Failed' }, false],
] as const)('whether %s must not run twice', ([, facts, expected]) => {
  expect(mustRunOnce({ namespace: 'a', name: 'b', uid: 'c', mirror: false, emptyDir: false, phase: 'Running', ...facts })).toBe(expected);
});
