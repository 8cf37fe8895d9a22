import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Wave } from '../../../../api/fleet.ts';
import { decideFleet } from '../../../../domain/fleet/decide-fleet.ts';
import { fleetCommands, type FleetDecision } from '../../../../domain/fleet/fleet-commands.ts';
import { currentWave, membersOf, type FleetState, type MemberPhase } from '../../../../domain/fleet/fleet-state.ts';
import { expectedOf } from '../../../../domain/fleet/judge-member.ts';
import { noticeToSend, passWave, recordGap, recordReport, recordSending } from '../../../../domain/fleet/record-progress.ts';
import { viewFleet } from '../../../../domain/fleet/view-fleet.ts';
import { desired, now } from '../support/clusters.ts';
import { actor } from '../support/commands.ts';
import { testRules } from '../support/properties.ts';

const waves: readonly Wave[] = [
  { name: 'one', clusters: ['a', 'b', 'c'], maxConcurrency: 2, soakMs: 60_000, approval: false },
  { name: 'two', clusters: ['d', 'e'], maxConcurrency: 1, soakMs: 0, approval: true },
];
const names = waves.flatMap(({ clusters }) => clusters);
const specification = desired();

function accepted(decision: FleetDecision): FleetState {
  if (decision.action === 'refuse') throw new Error(decision.reasons.join());
  return decision.state;
}

/** Applies manifests of which those of `changed` differ from their clusters. */
function applying(
  state: FleetState | undefined,
  changed: Iterable<string>,
  hash = 'first',
  named: Iterable<string> = names,
): FleetDecision {
  const members = [...named].map((name) => ({
    identity: { name, uid: name, installation: 'here' },
    manifest: [...changed].includes(name) ? hash : 'first',
    ...([...changed].includes(name) && { change: { desired: specification, hash } }),
  }));
  return fleetCommands.apply(state, { actor, onFailure: 'block', fleet: { name: 'shop', waves }, members }, now);
}

const applied = (...request: Parameters<typeof applying>): FleetState => accepted(applying(...request));
const commanded = (state: FleetState, command: 'pause' | 'resume' | 'cancel'): FleetState =>
  accepted(fleetCommands[command](state, { actor }, now));

const seen = (state: FleetState, phase: MemberPhase, clusters: string, more = {}): FleetState =>
  clusters
    .split('')
    .reduce(
      (before, name) =>
        recordReport(before, { name, phase, since: now, reasons: [], operation: `${name}-1`, specification: name, ...more }),
      state,
    );

function next(state: FleetState): string {
  const step = decideFleet(state);
  const members = 'members' in step ? ` ${step.members.map(({ identity }) => identity.name).join('')}` : '';
  return `${step.action}${members}${'soakEnd' in step ? ' soak' : ''}`;
}

const fresh = applied(undefined, 'abcde');
const begun = seen(fresh, 'Changing', 'ab');
const failed = seen(seen(begun, 'Healthy', 'a'), 'Failed', 'b');
const blocked = seen(failed, 'Failed', 'b', { hasStopped: true });
const second = passWave(seen(begun, 'Healthy', 'abc'), now);
const approved = accepted(fleetCommands.approve(second, { actor, wave: 'two' }, now));
const overtaken = applied(seen(seen(begun, 'Healthy', 'a'), 'Changing', 'c'), 'abcde', 'second');
const withoutB = applied(failed, 'cde', 'first', 'acde');

test('a gap in watching extends soaks and deadlines, and leaves a minute of the soak', () => {
  const long = {
    ...seen(begun, 'Healthy', 'abc'),
    waves: seen(begun, 'Healthy', 'abc').waves.map((wave) => ({ ...wave, soakMs: 600_000 })),
  };
  const left = (watchedMs: number) => decideFleet(recordGap(long, now + watchedMs, now + 3_600_000));
  expect([left(100_000), left(599_000)]).toMatchObject([{ soakEnd: now + 4_100_000 }, { soakEnd: now + 3_660_000 }]);
  const checking = seen(begun, 'Checking', 'a', { deadline: now + 600_000 });
  expect(membersOf(recordGap(checking, now + 100_000, now + 3_600_000))[0]?.deadline).toBe(now + 4_100_000);
});

test('the store learns when a soak begins or breaks off', () => {
  const nearly = seen(begun, 'Healthy', 'ab');
  const soaking = seen(nearly, 'Healthy', 'c');
  expect([nearly, soaking, seen(soaking, 'Checking', 'a')].map(({ version }) => version - begun.version)).toEqual([0, 1, 2]);
});

test('a cancel that was saved while a change was on its way reaches its operation after a restart', () => {
  const stored = commanded(recordSending(fresh, membersOf(fresh).slice(0, 1)), 'cancel');
  expect([next(stored), next(seen(stored, 'Changing', 'a'))]).toEqual(['begin a', 'cancel a']);
});

describe("a fleet's next step", () => {
  test.for<readonly [string, FleetState, string]>([
    ['a wave begins as many clusters as it may', fresh, 'begin ab'],
    ['a healthy cluster makes room for the next', seen(begun, 'Healthy', 'a'), 'begin c'],
    ['nothing begins while a cluster is in doubt', seen(begun, 'Checking', 'a'), 'watch ba'],
    ['a healthy wave soaks', seen(begun, 'Healthy', 'abc'), 'watch abc soak'],
    ['a failure stops what has not begun', failed, 'wait'],
    ['what has begun is still watched after a failure', seen(begun, 'Failed', 'b'), 'watch a'],
    ['a resume checks the wave again', commanded(failed, 'resume'), 'watch ab'],
    ['a resume retries a stopped operation before anything else', seen(commanded(blocked, 'resume'), 'Healthy', 'a'), 'begin b'],
    ['an unchanged apply does not end a stop', applied(blocked, 'cde'), 'wait'],
    ['nor does a new manifest for another cluster', applied(blocked, 'cde', 'second'), 'wait'],
    ['nor does the same manifest for a cluster that has lost it', applied(failed, 'bcde'), 'wait'],
    ['a resume sends that manifest again', seen(commanded(applied(failed, 'bcde'), 'resume'), 'Healthy', 'a'), 'begin b'],
    ['a missing file does not end a stop', withoutB, 'wait'],
    ['a resume lets the missing cluster go', commanded(withoutB, 'resume'), 'watch a'],
    ['a second apply gives no place away that an operation has', overtaken, 'begin bc'],
    ['and those operations can still be cancelled', commanded(overtaken, 'cancel'), 'cancel bc'],
    ['a problem opens an earlier wave again', seen(approved, 'Checking', 'b'), 'watch b'],
    ['which is done when that cluster is healthy', seen(approved, 'Healthy', 'b'), 'pass'],
    ['a new manifest for the failed cluster goes first', applied(blocked, 'bcde', 'second'), 'begin b'],
    ['a pause lets operations finish', commanded(begun, 'pause'), 'watch ab'],
    ['a cancel cancels them', commanded(begun, 'cancel'), 'cancel ab'],
    ['a wave waits for its approval', second, 'wait'],
    ['an approved wave begins', approved, 'begin d'],
    ['the same manifests keep their approval', passWave(applied(approved, 'de'), now), 'begin d'],
    ['other manifests need a new approval', passWave(applied(approved, 'de', 'second'), now), 'wait'],
    ['an unchanged earlier wave is checked', applied(undefined, 'e'), 'watch abc'],
    ['an unchanged earlier wave does not soak', seen(applied(undefined, 'e'), 'Healthy', 'abc'), 'pass'],
    ['an apply does not cut a soak short', applied(seen(begun, 'Healthy', 'abc'), 'de'), 'watch abc soak'],
    ['later waves without a change are skipped', passWave(applied(undefined, 'a'), now), 'finish'],
    ['a change that is taken back before its turn is dropped', applied(second, ''), 'finish'],
  ])('%s', ([, state, step]) => expect(next(state)).toBe(step));
});

test('a cluster is not expected to have the replicas of a change that was taken back before it was sent', () => {
  const members = names.map((name) => ({ identity: { name, uid: name, installation: 'here' }, manifest: 'first', specification: name }));
  const reverted = accepted(fleetCommands.apply(overtaken, { actor, onFailure: 'block', fleet: { name: 'shop', waves }, members }, now));
  const [sent, takenBack] = [begun, reverted].map((state) => membersOf(state).map(expectedOf)[1]);
  expect(sent).toHaveProperty('replicas');
  expect(takenBack).toEqual({ specification: 'b' });
});

test('only the wave that waits can be approved', () => {
  expect(fleetCommands.approve(fresh, { actor, wave: 'two' }, now).action).toBe('refuse');
  expect(fleetCommands.approve(second, { actor, wave: 'one' }, now).action).toBe('refuse');
});

test('a fleet that is at work refuses the manifests of altogether other clusters', () => {
  const fleet = { name: 'shop', waves: [] };
  const members = [{ identity: { name: 'z', uid: 'z', installation: 'here' }, manifest: 'z' }];
  expect(fleetCommands.apply(begun, { actor, onFailure: 'block', fleet, members }, now)).toMatchObject({ refusal: 'Conflict' });
});

test('a stop sends one notice, also if later applies run into it, and another after a resume', () => {
  const first = noticeToSend(failed, now);
  expect(first).toMatchObject({ cluster: { name: 'b' }, notice: { kind: 'FleetStopped', subject: 'fleet/shop' } });
  const told = first?.state ?? failed;
  expect(noticeToSend(seen(applied(told, 'cde'), 'Failed', 'b'), now)).toBeUndefined();
  expect(noticeToSend(seen(commanded(told, 'resume'), 'Failed', 'b'), now)).toBeDefined();
  expect(noticeToSend(second, now)?.notice).toMatchObject({ kind: 'HeldUp', next: [expect.stringContaining('--wave two')] });
});

type Event = readonly ['apply' | 'pause' | 'cancel' | 'resume' | 'approve' | 'step', readonly string[], MemberPhase];

const rules = {
  held: 'no cluster begins between a pause or a cancel and the next resume',
  order: 'no cluster begins while another has failed, or before all earlier waves are done',
  room: 'no more clusters change at once than the wave allows',
  alive: 'a fleet that says it is running has something to do',
};

function findBroken(events: readonly Event[]): ReadonlySet<string> {
  const broken = new Set<string>();
  let [state, isHeld] = [fresh, false];
  for (const [index, [what, clusters, phase]] of events.entries()) {
    const [step, wave] = [decideFleet(state), currentWave(state)];
    if (viewFleet(state).phase === 'Running' && (step.action === 'wait' || ('members' in step && step.members.length === 0))) {
      broken.add(rules.alive);
    }
    if (what !== 'step') {
      const decision =
        what === 'apply' ? applying(state, clusters, `${index % 3}`) : fleetCommands[what](state, { actor, wave: 'two' }, now);
      if (decision.action === 'refuse') continue;
      state = decision.state;
      isHeld = what === 'pause' || what === 'cancel' || (isHeld && what !== 'resume');
    } else if (step.action === 'begin') {
      if (isHeld) broken.add(rules.held);
      if (membersOf(state).some((member) => member.phase === 'Failed') || !step.members.every((member) => wave?.members.includes(member))) {
        broken.add(rules.order);
      }
      state = seen(state, 'Changing', step.members.map(({ identity }) => identity.name).join(''));
      if (state.waves.some((each) => each.members.filter((member) => member.phase === 'Changing').length > each.maxConcurrency)) {
        broken.add(rules.room);
      }
    } else if (step.action === 'pass' || 'soakEnd' in step) state = passWave(state, now);
    else if ('members' in step) {
      state = seen(state, phase, step.members[0]?.identity.name ?? '', phase === 'Failed' && index % 2 === 0 && { hasStopped: true });
    }
  }
  return broken;
}

describe('whatever people and clusters do', () => {
  const event = fc.tuple(
    fc.constantFrom<Event[0]>('apply', 'pause', 'cancel', 'resume', 'resume', 'approve', ...Array<'step'>(10).fill('step')),
    fc.subarray([...names]),
    fc.constantFrom<MemberPhase>('Healthy', 'Healthy', 'Healthy', 'Checking', 'Failed'),
  );
  testRules(Object.values(rules), fc.array(event, { maxLength: 60, size: 'max' }), findBroken, { numRuns: 200 });
});
