import { describe, expect, test } from 'vitest';
import { applyReport } from '../../../../domain/progress/apply-report.ts';
import { changeDesired } from '../../../../domain/commands/change-cluster.ts';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import { concludeOperation } from '../../../../domain/plan/conclude-operation.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { projectSteps } from '../../../../domain/plan/project-steps.ts';
import { resume } from '../../../../domain/commands/resume.ts';
import type { PhaseName } from '../../../../domain/state/phase.ts';
import type { StepOutcome } from '../../../../domain/state/step.ts';
import { sortRemovals } from '../../../../domain/steps/take-back.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { accepted, clusterWith, desired, machine, now } from '../support/clusters.ts';
import { finish } from '../support/lifecycle.ts';
import { blockNewest, newestOperation } from '../support/newest-operation.ts';
import { scaled } from '../support/commands.ts';
import { controlPlaneOwner, poolOwner, wholeCluster } from '../rollout/support/rolling.ts';
import { starts, endSteps, startStep } from '../support/steps.ts';
import { withPools } from '../rollout/support/desired-changes.ts';

const changeRequest = { actor: 'ada@laptop', onFailure: 'block', changes: [], now } as const;
const evidence = {
  at: 'remove: drain',
  step: 'cluster/demo/machine/w-1/remove',
  phase: 'drain',
  error: 'DrainImpossibleError',
  message: 'two budgets',
  attempts: 1,
};
const blocked: StepOutcome = { kind: 'blocked', evidence };

/** Returns a cluster in which a scale-down, recorded as a cluster-wide operation, has begun to remove the named Machine. */
function removing(name = 'w-1'): ClusterState {
  const shrinking = scaled(wholeCluster(3, 2), poolOwner, 1);
  const operations = shrinking.operations.map(({ scope: _scope, ...operation }) => operation);
  return startStep({ ...shrinking, operations }, 'RemoveMachine', name);
}

function ended(state: ClusterState, outcome: StepOutcome, ...names: readonly PhaseName[]): ClusterState {
  const step = state.steps.findLast(({ kind }) => kind === 'RemoveMachine');
  if (step === undefined) throw new Error('no removal runs');
  const phases = names.map((name) => ({ name, startedAt: now, endedAt: now }));
  return applyReport(state, { stepId: step.id, generation: step.generation, outcome, phases }, now);
}

const aborting = (state: ClusterState) => resume(state, { how: 'abort', actor: 'ada@laptop' }, now + 1);
const abort = (state: ClusterState): ClusterState => accepted(aborting(state));
const retry = (state: ClusterState): ClusterState => accepted(resume(state, { how: 'retry', actor: 'ada@laptop' }, now));
const phaseOf = (state: ClusterState, name: string) => state.machines.find((each) => each.name === name)?.phase;

describe('an abort that cancels the removal of a Machine', () => {
  test.each([['w-1'], ['cp-2']])('an abort returns the Machine %s to service if it was only cordoned and drained', (name) => {
    const stopped = ended(removing(name), blocked, 'cordon', 'drain');
    expect(aborting(stopped)).toMatchObject({
      answer: { result: 'started' },
      reasons: expect.arrayContaining([expect.stringMatching(new RegExp(`removal of Machine ${name} is cancelled`))]),
    });
    const aborted = abort(stopped);
    expect(aborted.machines.find((each) => each.name === name)).toMatchObject({ phase: 'Running', phaseSince: now + 1, takenBack: true });
    expect(aborted.desired).toEqual(desired(3, 2));
    expect(planSteps(aborted, healthyFacts(aborted.machines)).start).toMatchObject([{ kind: 'UncordonNode', machine: name }]);
    // The CLI shows the user a preview of an abort's steps before it sends the abort, so the preview must match the real plan.
    const { steps } = projectSteps(aborted, newestOperation(aborted).id, healthyFacts(aborted.machines));
    expect(steps).toMatchObject([{ kind: 'UncordonNode', machine: name }]);
  });

  test("the abort of a Machine's removal succeeds once the Node is uncordoned, and leaves no mark on the Machine", () => {
    const aborted = abort(ended(removing(), blocked, 'cordon', 'drain'));
    const done = endSteps(startStep(aborted, 'UncordonNode', 'w-1'), { kind: 'done' }, [], now + 2);
    const plan = planSteps(done, healthyFacts(done.machines));
    expect(plan.action).toBe('finished');
    const rest = concludeOperation(done, newestOperation(done).id, plan, now);
    expect(currentOperation(rest)?.phase).toBe('Succeeded');
    expect(rest.machines.find(({ name }) => name === 'w-1')).not.toHaveProperty('takenBack');
  });

  test('after an aborted removal, a Machine is not removed again while its Node is being uncordoned', () => {
    const aborted = { ...abort(ended(removing(), blocked, 'cordon', 'drain')), desired: desired(3, 1) };
    const uncordoning = startStep(aborted, 'UncordonNode', 'w-1');
    expect(starts(uncordoning)).toEqual(['RemoveMachine w-2']);
    expect(starts({ ...uncordoning, desired: desired(3, 0) })).toEqual(['RemoveMachine w-2']);
  });
});

function removals(state: ClusterState, facts = healthyFacts(state.machines)): readonly (string | undefined)[] {
  return planSteps(state, facts).start.flatMap((step) => (step.kind === 'RemoveMachine' ? [step.machine] : []));
}

describe('the postponed removal of a Machine', () => {
  const putOff: StepOutcome = { kind: 'cancelled', reasons: ['no other is well'] };

  test('a Machine stays in service each time its removal is postponed', () => {
    let state = removing('cp-2');
    for (let times = 0; times < 2; times += 1) {
      state = ended(state, putOff, 'cordon', 'drain', 'volumes detached', 'preflight');
      expect(state.machines.find((each) => each.name === 'cp-2')).toMatchObject({ phase: 'Running', takenBack: true });
      expect(state.steps.find(({ kind }) => kind === 'RemoveMachine')?.evidence).toBe('postponed: no other is well');
      const facts = healthyFacts(state.machines);
      expect(planSteps(state, facts).start).toContainEqual(expect.objectContaining({ kind: 'UncordonNode', machine: 'cp-2' }));
      const later = { ...state, machines: state.machines.map((each) => ({ ...each, phaseSince: each.phaseSince - 1 })) };
      state = startStep(later, 'RemoveMachine', 'cp-2');
    }
  });

  /** Postpones the first removal of a scale-down. Returns its Machine and the state. */
  const postponeFirst = (shrinking: ClusterState) => {
    const [named = ''] = removals(shrinking);
    const back = ended(startStep(shrinking, 'RemoveMachine', named), putOff, 'cordon', 'drain', 'preflight');
    return { named, back };
  };

  test.for([controlPlaneOwner, poolOwner])('a scale-down of $name goes on with the Machine whose removal was postponed', (owner) => {
    const { named, back } = postponeFirst(scaled(wholeCluster(3, 2), owner, 1));
    expect(removals(back)).toEqual([named]);
  });

  test.for([
    [10, []],
    [600, ['cp-3']],
  ] as const)('%i s after a postponed removal, a scale-down whose survivor does not answer removes %j', ([seconds, removed]) => {
    const { back } = postponeFirst(scaled(wholeCluster(3, 2), controlPlaneOwner, 1));
    const facts = healthyFacts(back.machines);
    const value = (facts.etcd.known ? facts.etcd.value : []).map((member) => ({ ...member, healthy: member.name !== 'cp-3' }));
    expect(removals(back, { ...facts, etcd: { known: true, value, at: now + seconds * 1000 } })).toEqual(removed);
  });

  test('a Machine whose removal is postponed stays Deleting if an earlier attempt had removed its load balancer backend', () => {
    const far = ended(removing('cp-2'), blocked, 'cordon', 'drain', 'load balancer backend');
    const again = startStep(retry(far), 'RemoveMachine', 'cp-2');
    expect(phaseOf(ended(again, putOff, 'cordon', 'drain', 'preflight'), 'cp-2')).toBe('Deleting');
  });
});

describe('aborting an operation does not cancel the removal of a Machine', () => {
  test.each<readonly [string, string, StepOutcome, readonly PhaseName[]]>([
    ['whose container may already be deleted', 'w-1', blocked, ['cordon', 'drain', 'volumes detached', 'infrastructure']],
    [
      'whose load balancer backend is removed',
      'cp-2',
      blocked,
      ['cordon', 'drain', 'volumes detached', 'preflight', 'load balancer backend'],
    ],
    [
      'whose removal was stopped while its infrastructure was being deleted',
      'w-1',
      { kind: 'cancelled' },
      ['cordon', 'drain', 'infrastructure'],
    ],
    ['whose removal has made unknown progress', 'w-1', blocked, []],
  ])('an abort still removes a Machine %s', (_name, machineName, outcome, phases) => {
    const stopped = ended(removing(machineName), outcome, ...phases);
    expect(sortRemovals(stopped, newestOperation(stopped))).toMatchObject({ back: [], tooFar: [{ name: machineName }] });
    expect(phaseOf(abort(blockNewest(stopped, evidence)), machineName)).toBe('Deleting');
  });

  test('an abort still removes a Machine whose infrastructure an earlier attempt began to delete, even if the retry only drained', () => {
    const far = ended(removing(), blocked, 'cordon', 'drain', 'infrastructure');
    const again = ended(startStep(retry(far), 'RemoveMachine', 'w-1'), blocked, 'cordon', 'drain');
    expect(sortRemovals(again, newestOperation(again)).tooFar).toMatchObject([{ name: 'w-1' }]);
  });

  test('an abort still removes a Machine whose removal step is still running', () => {
    const running = startStep(ended(removing(), blocked, 'cordon', 'drain'), 'RemoveMachine', 'w-2');
    expect(sortRemovals(running, newestOperation(running))).toMatchObject({
      back: [{ name: 'w-1' }],
      running: [{ name: 'w-2' }],
      tooFar: [],
    });
    expect([phaseOf(abort(running), 'w-1'), phaseOf(abort(running), 'w-2')]).toEqual(['Running', 'Deleting']);
  });

  test('an abort still removes a Machine that never joined', () => {
    const unjoined = removing();
    const bootstrapping = { ...unjoined, machines: [...unjoined.machines, machine('w-3', 'Bootstrapping')] };
    const started = startStep(bootstrapping, 'RemoveMachine', 'w-3');
    const stopped = ended(started, blocked, 'cordon');
    expect(sortRemovals(stopped, newestOperation(stopped)).tooFar).toMatchObject([{ name: 'w-3' }]);
  });
});

test('an abort removes the Machines that the operation has created and no others, whatever the deletePolicy', () => {
  const oldestFirst = withPools({ deletePolicy: 'Oldest' });
  const [one, three] = [oldestFirst(desired(1, 1)), oldestFirst(desired(3, 3))];
  const atRest = finish(clusterWith([machine('cp-1', 'Running'), machine('w-1', 'Running')], { desired: one, addonsReady: true }));
  const grown = changeDesired(atRest, { verb: 'apply', desired: three }, { ...changeRequest, now: now + 1000 });
  const made = [machine('cp-2', 'Provisioned'), machine('cp-3', 'Provisioned'), machine('w-2', 'Running'), machine('w-3', 'Running')];
  const machines = [...grown.machines, ...made.map((each) => ({ ...each, createdAt: now + 2000 }))];
  const aborted = abort(blockNewest({ ...grown, machines }, evidence));
  expect(currentOperation(aborted)).toMatchObject({ verb: 'apply', phase: 'Running' });
  expect(aborted.operations.at(-2)?.decisions).toMatchObject([{ how: 'abort', actor: 'ada@laptop' }]);
  expect(aborted.overrides).toBeUndefined();
  const going = starts(aborted).filter((line) => line.startsWith('RemoveMachine'));
  expect(going.toSorted()).toEqual(made.map(({ name }) => `RemoveMachine ${name}`));
});

test('an abort first removes a new Machine that has never joined', () => {
  const [old, done, stuck] = [machine('w-1', 'Running'), machine('w-3', 'Running'), machine('w-2', 'Bootstrapping')];
  const grown = changeDesired(
    finish(clusterWith([machine('cp-1', 'Running'), old], { desired: desired(1, 2), addonsReady: true })),
    { verb: 'scale', desired: desired(1, 3) },
    { ...changeRequest, now: now + 1000 },
  );
  const machines = [...grown.machines, ...[done, stuck].map((each) => ({ ...each, createdAt: now + 2000 }))];
  const aborted = abort(blockNewest({ ...grown, machines }, evidence));
  expect(starts(aborted).filter((line) => line.startsWith('RemoveMachine'))).toEqual(['RemoveMachine w-2']);
});
