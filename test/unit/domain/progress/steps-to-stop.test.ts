import { describe, expect, test } from 'vitest';
import { applyReport } from '../../../../domain/progress/apply-report.ts';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { Operation } from '../../../../domain/state/operation.ts';
import { stepsToStop } from '../../../../domain/progress/steps-to-stop.ts';
import { withOperations, clusterWith, machine, now, step } from '../support/clusters.ts';

const join = step('JoinWorker', { machine: 'w-1' });
const stop = step('StopControlPlane', { startedAt: now + 2 });
/** A sample recovery from a backup, which begins while a worker Machine is joining. */
const recovery = { backup: { id: 'b-1', createdAt: now, kubernetesVersion: 'v1.34.4' }, acceptedAt: now + 1, lost: ['cp-1'] };
const steps = [join, stop, step('JoinWorker', { machine: 'w-2', state: 'Done' })];

function during(facts: Pick<Operation, 'verb' | 'phase'>, more: Partial<ClusterState> = {}): ClusterState {
  const recovering = facts.verb === 'recover' ? { recovery } : {};
  const state = clusterWith([machine('cp-1', 'Running'), machine('w-1', 'Bootstrapping')], { steps, ...recovering, ...more });
  return withOperations(state, facts);
}

describe('which running steps are stopped', () => {
  test.each([
    ['a cancel stops all running steps', { verb: 'create', phase: 'Cancelling' }, [join, stop]],
    ['a delete stops all running steps', { verb: 'delete', phase: 'Running' }, [join, stop]],
    ['an undo stops all running steps', { verb: 'create', phase: 'Undoing' }, [join, stop]],
    [
      'a recovery stops steps that began before it, because their API server does not come back',
      { verb: 'recover', phase: 'Running' },
      [join],
    ],
    ['a scale stops no step', { verb: 'scale', phase: 'Running' }, []],
    ['no step is stopped while the operation is Blocked', { verb: 'recover', phase: 'Blocked' }, []],
  ] as const)('%s', (_what, operation, expected) => {
    expect(stepsToStop(during(operation))).toEqual(expected);
  });

  test('the steps of a recovery from a backup keep running even if a newer operation takes the recovery over', () => {
    const again = step('RestoreControlPlane', { machine: 'cp-2', operation: 'demo-recover-1', startedAt: now + 3 });
    expect(stepsToStop(during({ verb: 'recover', phase: 'Running' }, { steps: [join, again] }))).toEqual([join]);
  });

  test('the step that deletes the whole cluster is never stopped', () => {
    expect(stepsToStop(during({ verb: 'delete', phase: 'Running' }, { steps: [step('DeleteCluster')] }))).toEqual([]);
  });
});

test('a step that began before a recovery from a backup and fails during it does not block the recovery', () => {
  const evidence = { at: join.id, error: 'ApiError', message: 'no answer', attempts: 20 };
  const report = { stepId: join.id, generation: join.generation, outcome: { kind: 'blocked', evidence }, phases: [] } as const;
  expect(currentOperation(applyReport(during({ verb: 'recover', phase: 'Running' }), report, now))).toMatchObject({ phase: 'Running' });
  expect(currentOperation(applyReport(during({ verb: 'scale', phase: 'Running' }), report, now))).toMatchObject({ phase: 'Blocked' });
});
