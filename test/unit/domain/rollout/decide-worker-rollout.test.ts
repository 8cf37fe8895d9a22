import { describe, expect, test } from 'vitest';
import { decideWorkerRollout, type PoolMachine, type PoolGoal } from '../../../../domain/rollout/decide-worker-rollout.ts';
import { now } from '../support/clusters.ts';

/**
 * Builds a worker pool from one letter for each Machine, oldest first: "o" has the old template, "n" the new one. A suffix marks a Machine
 * as unavailable ("-"), not Ready ("!") or to be removed ("*").
 */
function pool(text: string): readonly PoolMachine[] {
  return [...text.matchAll(/([on])([-!*]?)/g)].map(([, letter, mark], index): PoolMachine => {
    const available = mark !== '-' && mark !== '!';
    return {
      name: `${letter}${index + 1}`,
      uid: `uid-${index}`,
      phase: mark === '-' ? 'Provisioned' : 'Running',
      createdAt: now + index,
      nodeHealthy: available ? 'True' : mark === '!' ? 'False' : 'Unknown',
      outdated: letter === 'o',
      available,
      ...(mark === '*' ? { deleteFirst: true } : {}),
    };
  });
}

const goal = (replicas: number, maxSurge: number, maxUnavailable: number, deletePolicy: PoolGoal['deletePolicy'] = 'Oldest'): PoolGoal => ({
  replicas,
  maxSurge,
  maxUnavailable,
  deletePolicy,
  leaving: 0,
});

type Row = readonly [moment: string, machines: string, goal: PoolGoal, create: number, remove: readonly string[]];

const canary: readonly Row[] = [
  ['with surge, the first new Machine is created before an old one is removed', 'ooo', goal(3, 1, 0), 1, []],
  ['only one new Machine is created at first, however large maxSurge is', 'ooooo', goal(5, 3, 0), 1, []],
  ['nothing more happens until the first new Machine is available', 'ooooo n-', goal(5, 3, 0), 0, []],
  ['nothing more happens if the Node of the first new Machine is no longer Ready', 'ooooo n!', goal(5, 3, 0), 0, []],
  ['without surge, only one old Machine is removed at first, although maxUnavailable allows more', 'ooooo', goal(5, 0, 3), 0, ['o1']],
  ['without surge, no second old Machine is removed until the first new one is available', 'oooo n-', goal(5, 0, 3), 0, []],
  ['with maxSurge and maxUnavailable, one Machine is created and one is removed at first', 'ooooo', goal(5, 2, 2), 1, ['o1']],
  ['with maxSurge and maxUnavailable, nothing follows until the first new Machine is available', 'oooo n-', goal(5, 2, 2), 0, []],
];

const rolling: readonly Row[] = [
  ['with maxSurge 1, the next old Machine is removed when the new one is available', 'ooo n', goal(3, 1, 0), 0, ['o1']],
  ['with maxSurge 1, another new Machine is created when an old one is gone', 'oo n', goal(3, 1, 0), 1, []],
  ['with maxSurge 2, two Machines are created at once', 'oooo n', goal(5, 2, 0), 2, []],
  ['no more new Machines are created than the replicas need', 'o nnnn', goal(5, 3, 0), 1, []],
  ['without surge, no Machine is created while old ones are being removed', 'oo n', goal(5, 0, 2), 0, []],
  ['with maxUnavailable 2, two old Machines are removed at once', 'oooo n', goal(5, 0, 2), 0, ['o1', 'o2']],
  ['a new Machine that is not available counts towards maxUnavailable', 'oo nn-', goal(4, 0, 2), 0, ['o1']],
  ['with maxSurge and maxUnavailable, Machines are created and removed at once', 'oooooooo nn', goal(10, 3, 2), 3, ['o1', 'o2']],
  ['the last old Machine is removed when all new ones are available', 'o nnn', goal(3, 1, 0), 0, ['o1']],
  ['the last old Machine stays until the last new one is available', 'o nnn-', goal(3, 1, 0), 0, []],
];

const order: readonly Row[] = [
  ['an old Machine that is not Ready is removed before Ready ones, although it is younger', 'ooo! n', goal(3, 1, 0), 0, ['o3']],
  [
    'an old Machine that is not Ready is removed even when maxUnavailable forbids removing an available one',
    'oo! n',
    goal(2, 1, 0),
    0,
    ['o2'],
  ],
  ['with maxUnavailable 1, a Machine that is not Ready is removed before the first new one exists', 'ooo!', goal(3, 1, 1), 1, ['o3']],
  ['with maxUnavailable 0, a Machine that is not Ready stays until its successor exists', 'ooo!', goal(3, 1, 0), 1, []],
  ['of two old Machines that are not Ready, only one is removed for one new Machine', 'oo!o! n', goal(3, 1, 0), 0, ['o2']],
  ['a Machine that is marked for deletion is removed first', 'ooo* n', goal(3, 1, 0), 0, ['o3']],
  ['a Machine that is still draining counts as surge, so no new one is created', 'oo n', { ...goal(3, 1, 0), leaving: 1 }, 0, []],
  ['Machines that are still draining take up half of the surge', 'oooo nnn', { ...goal(10, 4, 0), leaving: 5 }, 2, []],
  ['deletion.order Newest removes the newest old Machine', 'ooo n', goal(3, 1, 0, 'Newest'), 0, ['o3']],
  ['deletion.order Random chooses by UID', 'ooo n', goal(3, 1, 0, 'Random'), 0, ['o1']],
];

const together: readonly Row[] = [
  ['with fewer replicas, surplus old Machines are removed at once', 'oooooo', goal(3, 1, 0), 0, ['o1', 'o2', 'o3']],
  ['with fewer replicas, a new Machine that is not available replaces no old one', 'oooooo n-', goal(3, 1, 0), 0, ['o1', 'o2', 'o3']],
  [
    'with fewer replicas than new Machines, those that are not available are removed first',
    'o nnn-n-',
    goal(2, 1, 0),
    0,
    ['n4', 'n5', 'o1'],
  ],
  ['with no replicas, all Machines are removed', 'o nn', goal(0, 1, 0), 0, ['n2', 'n3', 'o1']],
  ['with more replicas, no surge Machine is created while the surge is used up', 'ooo nnn-', goal(5, 1, 0), 0, []],
  ['after an undo, the failed first new Machine is removed, and the original ones stay', 'nnn o-', goal(3, 1, 0), 0, ['o4']],
  ['after an undo half-way, the Machines of the undone template are replaced', 'nn oo', goal(3, 1, 0), 0, ['o3']],
  [
    'after a second template change, the first new Machine that never became available is removed first',
    'ooo o-',
    goal(3, 1, 0),
    0,
    ['o4'],
  ],
];

const tables: Readonly<Record<string, readonly Row[]>> = { canary, rolling, order, together };

describe.each(Object.entries(tables))('the rollout of a MachineDeployment', (_name, rows) => {
  test.each(rows)("a MachineDeployment's rollout replaces Machines gradually: %s", (_moment, machines, wanted, create, remove) => {
    const decision = decideWorkerRollout(pool(machines), wanted);
    expect({ create: decision.create, remove: decision.remove.map(({ machine }) => machine) }).toEqual({ create, remove });
    expect(decision.action).toBe(create > 0 || remove.length > 0 ? 'proceed' : 'wait');
    // decideWorkerRollout gives reasons if and only if the rollout has to wait.
    expect(decision.reasons.length > 0).toBe(decision.action === 'wait');
  });
});

test('a waiting rollout of workers names the new Machine that is not available, or says that removals must finish first', () => {
  expect(decideWorkerRollout(pool('oo n-'), goal(2, 1, 0)).reasons).toEqual([
    'n3, the first Machine with the new template, is not available yet',
  ]);
  expect(decideWorkerRollout(pool('o nn-'), goal(2, 1, 0)).reasons).toEqual(['n3 is not available']);
  expect(decideWorkerRollout(pool('oo n'), goal(5, 0, 2)).reasons).toEqual(['Machines that are being removed must be gone first']);
});

test('a rollout of workers gives two reasons for removing a Machine: that it is outdated, and why it goes first', () => {
  expect(decideWorkerRollout(pool('ooo! n'), goal(3, 1, 0)).remove).toEqual([
    { machine: 'o3', reasons: ['it is outdated', 'its Node is not Ready'] },
  ]);
  expect(decideWorkerRollout(pool('ooo n'), goal(3, 1, 0)).remove).toEqual([
    { machine: 'o1', reasons: ['it is outdated', 'deletion.order Oldest'] },
  ]);
});

test('a pool without outdated Machines needs no rollout', () => {
  expect(decideWorkerRollout(pool('nnn'), goal(3, 1, 0))).toMatchObject({ action: 'done', create: 0, remove: [] });
});
