import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { DesiredRemediation } from '../../../../api/remediation.ts';
import type { Amount } from '../../../../api/rollout-settings.ts';
import type { Notice } from '../../../../domain/state/notice.ts';
import { describeOwner, ownerOf, type Owner } from '../../../../domain/state/owner.ts';
import { touchesOwner } from '../../../../domain/state/scope.ts';
import { controlPlaneOwner, poolOwner } from '../rollout/support/rolling.ts';
import { whyNoPowerCycle } from '../../../../domain/remediation/restart-safety.ts';
import { hasJoined, isStaying, type Machine } from '../../../../domain/state/machine.ts';
import { unfinishedOperations } from '../../../../domain/state/operations-of.ts';
import type { PlannedStep } from '../../../../domain/state/plan-parts.ts';
import { isUnderWay, runningRemediation } from '../../../../domain/state/remediation.ts';
import { quorumOf } from '../../../../domain/quorum/membership.ts';
import {
  breakFor,
  failingWorld,
  fates,
  isEtcdUp,
  machineFaults,
  mendAll,
  passTime,
  type Check,
  type FailingWorld,
} from './support/failing-world.ts';
import { howMany, isFull } from '../../../how-many.ts';

const minute = 60_000;
const hour = 60 * minute;
/** Size of the simulation: 20 clusters with 200 failures each in `npm run test:full`, and 2 clusters with 30 each in `npm test`. */
const clusters = howMany(2, 20);
const failures = howMany(30, 200);
/** Random seed: fixed in normal runs, new in full runs. SLIPWAY_TEST_SEED repeats a run. */
const seed = Number(process.env['SLIPWAY_TEST_SEED'] ?? (isFull ? Date.now() % 2 ** 31 : 20_261_222));

const happening = fc.record({
  /** Milliseconds until the next failure: some come at once or minutes apart, most days apart. */
  afterMs: fc.oneof(
    { weight: 1, arbitrary: fc.constant(0) },
    { weight: 2, arbitrary: fc.integer({ min: minute, max: 10 * minute }) },
    { weight: 5, arbitrary: fc.integer({ min: minute, max: 90 * hour }) },
  ),
  fault: fc.constantFrom(...machineFaults, 'outage' as const, 'long outage' as const),
  pick: fc.nat(1000),
});
const fatesOfNew = fc.array(fc.oneof({ weight: 4, arbitrary: fc.constant('joins' as const) }, fc.constantFrom(...fates)), {
  minLength: 3,
  maxLength: 12,
});

const nodeConditions = [
  { type: 'Ready', status: 'Unknown', timeoutSeconds: 60 },
  { type: 'ReadonlyFilesystem', status: 'True', timeoutSeconds: 0 },
] as const;
const checked = (maxUnhealthy: Amount, ...owners: readonly Owner[]): DesiredRemediation => ({
  healthChecks: [{ name: 'check', owners, nodeConditions, maxUnhealthy }],
});

/** Limits on unhealthy Machines to test. The last column is how many of five worker Machines must be healthy to allow a removal. */
const settings = [
  ['the built-in limit', {}, 3],
  ['maxUnhealthy: 1', checked(1, poolOwner), 4],
  ['maxUnhealthy: 40% of all Machines', checked('40%', poolOwner, controlPlaneOwner), 2],
] as const;

test.each(settings)(
  'in a simulated year of failures with %s, repairs never make an outage worse, and a person is notified when needed',
  async (_name, remediation, least) => {
    const alone = whileAlone(least);
    await fc.assert(
      fc.property(fc.array(happening, { minLength: failures, maxLength: failures }), fatesOfNew, (year, ahead) => {
        let world = failingWorld(3, 5, { fatesOfNew: ahead, remediation });
        for (const { afterMs, fault, pick } of year) {
          world = passTime(world, afterMs, alone);
          world =
            fault === 'outage' || fault === 'long outage'
              ? { ...world, blindUntil: world.now + (fault === 'outage' ? 4 : 40) * minute }
              : breakFor(world, { fault, pick });
        }
        const settled = passTime(mendAll(passTime(world, 6 * hour, alone), beside), 6 * hour, beside);
        const { state, faults } = settled;
        expect(unfinishedOperations(state).map(({ id, phase }) => `${id} ${phase}`)).toEqual([]);
        expect(state.machines.filter(isStaying)).toHaveLength(8);
        expect([...faults.keys()].filter((name) => state.machines.some((machine) => machine.name === name))).toEqual([]);
        expect((state.remediations ?? []).every((each) => each.message !== '' && !isUnderWay(each))).toBe(true);
      }),
      { numRuns: clusters, seed, endOnFailure: true },
    );
  },
  1_200_000,
);

/** Checks only that etcd keeps its quorum, because a user's commands may break the other rules of automatic remediation. */
const beside: Check = { started: keepQuorum, looked: () => undefined };

const whileAlone = (least: number): Check => ({
  started: (before, planned, machine) => {
    keepQuorum(before, planned, machine);
    if (planned.kind === 'RemoveMachine') {
      keepServing(before, machine, least);
      keepVoter(before, machine);
    }
  },
  looked: (world) => {
    callInTime(world);
    callForNothingShort(world);
  },
});

/** Fails if Slipway removes a healthy worker Machine, or one that may still recover while fewer than `least` in its pool are healthy. */
function keepServing({ state, faults }: FailingWorld, machine: Machine, least: number): void {
  const staying = state.machines.filter((each) => each.owner === machine.owner && isStaying(each));
  // Removing a surplus worker is allowed: it was made as a replacement for a Machine that has recovered since.
  if (isStaying(machine) && staying.length > 5) return;
  const isWell = ({ name, phase }: Machine): boolean => phase === 'Running' && !faults.has(name);
  expect(isWell(machine) && machine.role === 'worker' ? `${machine.name} serves` : '').toBe('');
  if (machine.role === 'control-plane' || faults.get(machine.name)?.fault === 'gone' || !hasJoined(machine)) return;
  expect(staying.filter(isWell).length).toBeGreaterThanOrEqual(least);
}

/** Fails if Slipway removes a working etcd voter before its replacement has become a voter. */
function keepVoter(world: FailingWorld, machine: Machine): void {
  if (machine.role === 'worker' || !hasJoined(machine) || !isEtcdUp(world, machine.name)) return;
  const voters = world.state.machines.filter((each) => each.role === 'control-plane' && hasJoined(each));
  expect(voters.length).toBeGreaterThan(world.state.desired.controlPlane.replicas);
}

/** Fails if Slipway removes or restarts a control plane without which etcd would lose its quorum. */
function keepQuorum(world: FailingWorld, { kind }: PlannedStep, machine: Machine): void {
  if (machine.role === 'worker' || (kind !== 'RemoveMachine' && kind !== 'RestartMachine')) return;
  const { state, faults } = world;
  const voters = state.machines.filter(({ role, phase }) => role === 'control-plane' && (phase === 'Running' || phase === 'Deleting'));
  const left = voters.filter(({ name }) => !faults.has(name) && name !== machine.name).length;
  const needed = quorumOf(kind === 'RemoveMachine' ? voters.length - 1 : voters.length);
  // Removing a control plane that has already failed does not reduce etcd's healthy members.
  expect(faults.has(machine.name) || !hasJoined(machine) || left >= needed).toBe(true);
}

/** Fails if a Machine stays broken for 15 minutes without a notification, or for an hour if a remediation is running. */
function callInTime({ state, faults, now, calls }: FailingWorld): void {
  const concerns = ({ kind, subject }: Notice, machine: Machine): boolean => {
    if (kind === 'Blocked') return state.operations.some(({ id, scope }) => id === subject && touchesOwner(scope, ownerOf(machine)));
    return kind === 'APISilent' || kind === 'QuorumLost' || subject === machine.name || subject === describeOwner(ownerOf(machine));
  };
  const forgotten = state.machines.filter((machine) => {
    const { since } = faults.get(machine.name) ?? {};
    if (since === undefined) return false;
    const unknownSince = Math.max(since, ...calls.filter((call) => concerns(call, machine)).map(({ endedAt = now }) => endedAt));
    return now - unknownSince > (runningRemediation(state, machine.name) === undefined ? 15 * minute : hour);
  });
  expect(forgotten.map(({ name }) => `${name}: ${faults.get(name)?.fault}`)).toEqual([]);
}

function callForNothingShort({ calls }: FailingWorld): void {
  const short = calls.filter(({ since, endedAt }) => endedAt !== undefined && endedAt - since < 5 * minute);
  expect(short.map(({ kind, subject }) => `${kind} ${subject}`)).toEqual([]);
}

test('a remediation that is held for weeks remembers only its last ten restarts', () => {
  const dead = { fault: 'dead', pick: 3 } as const;
  const broken = breakFor(breakFor(failingWorld(3, 5, { remediation: checked(1, poolOwner) }), dead), dead);
  const { state, now } = passTime(broken, 14 * 24 * hour, beside);
  expect(state.remediations?.map(({ tried }) => tried.length)).toEqual([10, 10]);
  expect(state.remediations?.[0]?.tried.at(-1)?.at).toBeGreaterThan(now - 7 * hour);
});

test('remediation does not restart a running control plane if etcd would lose its majority', () => {
  const { state } = failingWorld(3, 0);
  const [first, second] = state.machines;
  if (first === undefined || second === undefined) throw new Error('there are three');
  const members = state.machines.map(({ name }) => ({ id: name, name, peerUrls: [], learner: false, healthy: name !== second.name }));
  expect(whyNoPowerCycle(first, { known: true, value: members, at: 0 })).toEqual([
    expect.stringContaining('etcd would lose its majority without cp-1'),
  ]);
  expect(whyNoPowerCycle(second, { known: true, value: members, at: 0 })).toEqual([]);
  expect(whyNoPowerCycle(first, { known: false, reason: 'no answer', at: 0 })).toEqual([expect.stringContaining('no answer')]);
});
