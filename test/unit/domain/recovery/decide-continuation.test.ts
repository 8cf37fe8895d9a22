import { expect, test } from 'vitest';
import { decideMovedOn, markOf, withMarkedTemplates } from '../../../../domain/adopt/moved-on.ts';
import { decideContinuation, type LastRun, type Stored } from '../../../../domain/recovery/decide-continuation.ts';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { controlPlanesOf } from '../../../../domain/state/machine.ts';
import { clusterWith, machine } from '../support/clusters.ts';

const base = clusterWith([machine('demo-cp-a', 'Running'), machine('demo-md-0-a', 'Running')]);
const at = (version: number, change: Partial<ClusterState> = {}): ClusterState => ({ ...base, version, ...change });
const whole = (state: ClusterState): Stored => ({ ...state, state });
const partial = (state: ClusterState): Stored => ({ ...state, state: undefined });
const open = (state: ClusterState, after?: number): LastRun => ({
  isOpen: true,
  generation: 'same',
  save: after === undefined ? { state, isDone: true } : { state, after, isDone: false },
});
const older = (run: LastRun): LastRun => ({ ...run, generation: 'older' });
const closed = (run: LastRun): LastRun => ({ ...run, isOpen: false });
const deleting = startOperation(base, { verb: 'delete', actor: 'ada', onFailure: 'block', now: 1 });
const deleted = at(30, { phase: 'Deleting', operations: deleting.operations.map((each) => ({ ...each, phase: 'Succeeded' })) });
const undoing = at(30, {
  phase: 'Deleting',
  operations: deleting.operations.map((each) => ({ ...each, verb: 'create', phase: 'Undoing' })),
});
const paused = { paused: { actor: 'ada', at: 1 } };
const namesake = at(5, { identity: { ...base.identity, uid: 'later' }, createdAt: base.createdAt + 1 });

test.for<readonly [string, Stored | undefined, LastRun | undefined, string]>([
  ['a workflow that has saved last stays', whole(at(10)), open(at(10)), 'leave'],
  ['a workflow whose save is under way stays', whole(at(10)), open(at(12), 10), 'leave'],
  ['a workflow whose save is not confirmed yet stays', whole(at(12)), open(at(12), 10), 'leave'],
  ['a new cluster that has not saved yet stays', undefined, open(at(2), 0), 'leave'],
  ['a newer version is left alone', whole(at(20)), { isOpen: true, generation: 'newer' }, 'leave'],
  ['a lost database continues from the store', whole(at(10)), undefined, 'continue 10'],
  ['a terminated workflow keeps its steps, and loses what it has not answered', whole(at(10)), closed(open(at(12), 10)), 'continue 10'],
  ['an older database continues from the store', whole(at(20)), open(at(10)), 'continue 20, without its steps'],
  ['an older database has overtaken the store', whole(at(11)), open(at(12), 10), 'continue 11, without its steps'],
  ['an older database has reached the same version', whole(at(11, paused)), open(at(11), 10), 'continue 11, without its steps'],
  ['an older database has a deleted cluster', whole(deleted), open(at(10)), 'continue 30, without its steps'],
  ['an older database has the former cluster of the name', whole(namesake), open(at(10)), 'continue 5, without its steps'],
  ['an older store gets a pause from the history', whole(at(10)), open(at(20, paused)), 'continue 20, without its steps'],
  ['an older store lacks a revision', whole(at(10)), open(at(20, { revision: 9 })), 'continue 20, without its steps, moved on'],
  ['an older store lacks the cluster', undefined, open(at(20)), 'continue 20, without its steps, moved on'],
  ['an older store lacks the deletion', whole(at(10)), closed(open(deleted)), 'continue 30, without its steps'],
  ['an older store lacks a cluster that is being undone', undefined, open(undoing), 'continue 30, without its steps, moved on'],
  ['a deleted cluster needs no workflow', whole(deleted), closed(open(deleted)), 'leave'],
  ['an older version continues from the store', whole(at(10)), older(open(at(10))), 'continue 10, without its steps'],
  [
    '0.3.0 continues with what it has answered',
    partial(at(10)),
    { ...older(open(at(10))), answered: at(11) },
    'continue 11, without its steps',
  ],
  ['0.3.0 has accepted no manifest', undefined, { isOpen: true, generation: 'older' }, 'end'],
  ['a record of 0.3.0 has no history', partial(at(10)), undefined, 'rebuild'],
  ['a record of 0.3.0 has an older history', partial(at(20)), older(open(at(10))), 'rebuild'],
])('%s', ([, stored, run, expected]) => {
  const decision = decideContinuation({ before: stored, after: stored }, run, 0);
  const details =
    decision.action === 'continue'
      ? ` ${decision.state.version}${decision.stopsSteps ? ', without its steps' : ''}${decision.state.movedOn ? ', moved on' : ''}`
      : '';
  expect(decision.action + details).toBe(expected);
});

test('a workflow that saves while its history is read stays', () => {
  expect(decideContinuation({ before: whole(at(10)), after: whole(at(14)) }, open(at(12)), 0).action).toBe('leave');
});

const { operationCount } = base;
test.for([
  ['shows nothing', {}, 'trust'],
  ['has the mark of this state', { mark: markOf(at(10)) }, 'trust'],
  ['has the mark of a backup', { mark: markOf(at(4)) }, 'trust'],
  ['has a later mark', { mark: markOf(at(11)) }, 'hold'],
  ['has the mark of a later operation', { mark: markOf(at(4, { operationCount: operationCount + 1 })) }, 'hold'],
  ['has its own control planes', { machines: controlPlanesOf(base.machines) }, 'trust'],
  ['has an unknown control plane', { machines: [{ name: 'other', role: 'control-plane' }] }, 'hold'],
  ['has an unknown worker', { machines: [{ name: 'other', role: 'worker' }] }, 'trust'],
  ['has an unknown worker, and its mark cannot be read', { answers: false, machines: [{ name: 'other', role: 'worker' }] }, 'hold'],
] as const)('a cluster that %s', ([, shown, action]) => {
  expect(decideMovedOn([at(10), at(10)], shown).action).toBe(action);
});

test("an adopted Machine gets the template of the cluster's mark", () => {
  const machines = base.machines.map((each) => ({ ...each, template: 'newer' }));
  expect(withMarkedTemplates(base.machines, markOf({ ...base, machines }))).toEqual(machines);
});
