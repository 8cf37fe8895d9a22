import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { happenings, isDone, play, ticks, untilDone, wakeAll, worlds, type Happening } from './support/happenings.ts';
import type { Tick } from './support/run-world.ts';
import { hasMajority, isUp, votersOf, type World } from './support/world.ts';
import { howMany } from '../../../how-many.ts';
import { testRules } from '../support/properties.ts';

/** Property tests of control-plane scaling: the invariants must hold at all times, despite failures and changes of the replicas. */

const runs = { numRuns: howMany(100) };

const idsOf = (members: World['members']) => new Set(members.map(({ id }) => id));

function goneVoters({ before, after }: Tick): World['members'] {
  const left = idsOf(after.members);
  return votersOf(before).filter(({ id }) => !left.has(id));
}

const ofEachTick: Readonly<Record<string, (done: Tick) => boolean>> = {
  'etcd never loses a healthy majority': ({ before, after }) => !hasMajority(before) || hasMajority(after),
  "etcd's members do not change while it has no majority": ({ before, after }) =>
    before.members.length === 0 || hasMajority(before) || JSON.stringify(before.members) === JSON.stringify(after.members),
  'etcd has at most one learner': ({ after }) => after.members.filter(({ learner }) => learner).length <= 1,
  'at most one etcd member is added or removed at a time': ({ before, after }) => {
    const [old, left] = [idsOf(before.members), idsOf(after.members)];
    return [...old].filter((id) => !left.has(id)).length + [...left].filter((id) => !old.has(id)).length <= 1;
  },
  'no etcd voter is removed while there is a learner': (done) =>
    goneVoters(done).length === 0 || done.before.members.every(({ learner }) => !learner),
  "etcd's leader is not removed before the leadership has moved": (done) => goneVoters(done).every(({ id }) => id !== done.before.leader),
  'no Machine is deleted while etcd lists its member': ({ before, after }) =>
    before.machines.every(
      ({ name }) => after.machines.some((machine) => machine.name === name) || !before.members.some(({ machine }) => machine === name),
    ),
  'no Machine leaves the phase Deleting': ({ before, after }) =>
    before.machines.every(
      ({ name, phase }) =>
        phase !== 'Deleting' || (after.machines.find((machine) => machine.name === name)?.phase ?? 'Deleting') === 'Deleting',
    ),
  'no membership change begins while another step is running': ({ before, plan }) =>
    before.step === undefined || plan?.next.action === 'wait' || plan?.next.action === 'stop',
  'a join begins only if all other etcd members are healthy voters': ({ before, plan }) => {
    if (plan?.next.action !== 'join') return true;
    const { machine: joining } = plan.next;
    return before.members.every((member) => member.machine === joining || (!member.learner && isUp(before, member)));
  },
  'a healthy Machine is removed only if more Machines have joined than replicas are wanted': ({ before, plan }) => {
    const next = before.step === undefined ? plan?.next : undefined;
    const subject = next?.action === 'removeMachine' ? before.machines.find(({ name }) => name === next.machine) : undefined;
    const isHealthy =
      subject?.phase === 'Running' && subject.power === 'on' && votersOf(before).some(({ machine }) => machine === subject.name);
    return !isHealthy || before.machines.filter(({ phase }) => phase === 'Joined' || phase === 'Running').length > before.replicas;
  },
  'every decision gives a reason': ({ plan }) => plan === undefined || plan.next.reasons.length > 0,
};

/** Returns the names of the invariants that are broken at any point of a sequence of events. */
function findBroken(start: World, events: readonly Happening[]): ReadonlySet<string> {
  const broken = new Set<string>();
  play(start, events, (done) => {
    for (const [name, holds] of Object.entries(ofEachTick)) if (!holds(done)) broken.add(name);
  });
  return broken;
}

describe('in random scaling of the control plane, after each simulated tick', () => {
  testRules(Object.keys(ofEachTick), fc.tuple(worlds, happenings), (story) => findBroken(...story), runs);
});

/** True if a majority of the voters answers, and a joined Machine is running whose removal has not begun. */
function isRecoverable(world: World): boolean {
  const staying = world.machines.filter(({ name }) => world.step?.change !== 'remove' || world.step.machine !== name);
  return hasMajority(world) && staying.some(({ phase, power }) => power === 'on' && (phase === 'Joined' || phase === 'Running'));
}

describe('in random scaling of the control plane, once failures stop', () => {
  test('every control plane that can recover reaches the wanted size and keeps it', async () => {
    const check = fc.property(worlds, happenings, fc.nat({ max: 99 }), (start, events, luck) => {
      const failing = wakeAll(play(start, events, () => undefined));
      fc.pre(isRecoverable(failing));
      const world = ticks(untilDone(failing, { luck }), { count: 5, luck });
      const names = world.machines.map(({ name }) => name).toSorted();
      return (
        isDone(world) &&
        world.machines.every(({ phase, deletion, power }) => phase === 'Running' && deletion === undefined && power === 'on') &&
        world.machines.length === world.replicas &&
        votersOf(world).length === world.replicas &&
        JSON.stringify(world.members.map(({ machine }) => machine).toSorted()) === JSON.stringify(names)
      );
    });
    await expect(fc.assert(check, runs)).resolves.toBeUndefined();
  });

  test('a control plane that has lost its majority keeps all its etcd members', async () => {
    const check = fc.property(worlds, happenings, (start, events) => {
      const lost = wakeAll(play(start, events, () => undefined));
      fc.pre(!hasMajority(lost));
      const world = ticks(lost, { count: 50 });
      return JSON.stringify(world.members) === JSON.stringify(lost.members);
    });
    await expect(fc.assert(check, { numRuns: runs.numRuns / 4, maxSkipsPerRun: 1000 })).resolves.toBeUndefined();
  });
});
