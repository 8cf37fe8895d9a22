import { describe, expect, test } from 'vitest';
import { concludeOperation, concludeOperations } from '../../../../domain/plan/conclude-operation.ts';
import { currentOperation, type ClusterPhase, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { OperationVerb } from '../../../../domain/state/operation-kinds.ts';
import type { OnFailure, OperationPhase } from '../../../../domain/state/operation.ts';
import type { StepPlan } from '../../../../domain/plan/step-plan.ts';
import type { Step } from '../../../../domain/state/step.ts';
import { withOperations, clusterWith, machine, now, step } from '../support/clusters.ts';
import { newestOperation } from '../support/newest-operation.ts';

const later = now + 60_000;
const finished: StepPlan = { action: 'finished', start: [], waiting: [], reasons: [] };
const waiting: StepPlan = { ...finished, action: 'wait' };
const running = step('ProvisionMachine', { machine: 'cp-1' });

type Before = {
  readonly verb?: OperationVerb;
  readonly phase: OperationPhase;
  readonly onFailure?: OnFailure;
  readonly steps?: readonly Step[];
  readonly plan?: StepPlan;
};

function conclude({ verb = 'create', phase, onFailure = 'block', steps = [], plan = waiting }: Before) {
  const state = withOperations(clusterWith([machine('cp-1')], { steps }), { verb, phase, onFailure });
  const before: ClusterState = verb === 'delete' || phase === 'Undoing' ? { ...state, phase: 'Deleting' } : state;
  return { before, after: concludeOperation(before, newestOperation(before).id, plan, later) };
}

describe('when an operation changes its phase', () => {
  test.each<readonly [name: string, to: OperationPhase, before: Before, cluster: ClusterPhase, ends: boolean]>([
    ['a create whose plan is finished', 'Succeeded', { phase: 'Running', plan: finished }, 'Provisioned', true],
    ['an adoption whose plan is finished', 'Succeeded', { verb: 'adopt', phase: 'Running', plan: finished }, 'Provisioned', true],
    ['a delete whose plan is finished', 'Succeeded', { verb: 'delete', phase: 'Running', plan: finished }, 'Deleting', true],
    ['a create that is Undoing and has no step left', 'Undone', { phase: 'Undoing', plan: finished }, 'Deleting', true],
    ['a Blocked create with --on-failure=undo', 'Undoing', { phase: 'Blocked', onFailure: 'undo' }, 'Provisioning', false],
    ['a Blocked create with --on-failure=retain', 'Failed', { phase: 'Blocked', onFailure: 'retain' }, 'Failed', true],
    ['a cancelled create whose steps have all ended', 'Cancelled', { phase: 'Cancelling' }, 'Provisioning', true],
    ['a cancelled create with --on-failure=undo', 'Cancelled', { phase: 'Cancelling', onFailure: 'undo' }, 'Provisioning', true],
    [
      'a cancelled adoption, even with --on-failure=undo,',
      'Cancelled',
      { verb: 'adopt', phase: 'Cancelling', onFailure: 'undo' },
      'Provisioning',
      true,
    ],
  ])('the phase of %s becomes %s', (_name, to, before, cluster, ends) => {
    const { after } = conclude(before);
    expect(currentOperation(after)).toMatchObject({ phase: to });
    expect(currentOperation(after)?.endedAt).toBe(ends ? later : undefined);
    expect(after.phase).toBe(cluster);
  });
});

describe('an operation keeps its phase', () => {
  const stuckUndo = step('DeleteCluster', { state: 'Blocked' });
  const rows: readonly { readonly name: string; readonly before: Before }[] = [
    { name: 'while its plan is not finished', before: { phase: 'Running' } },
    { name: 'if it is Blocked, until a person decides', before: { phase: 'Blocked' } },
    {
      name: 'if it is Blocked with --on-failure=undo, while a step still runs',
      before: { phase: 'Blocked', onFailure: 'undo', steps: [running] },
    },
    {
      name: 'if it is Blocked with --on-failure=retain, while a step still runs',
      before: { phase: 'Blocked', onFailure: 'retain', steps: [running] },
    },
    { name: 'if it is being cancelled, while a step still runs', before: { phase: 'Cancelling', steps: [running] } },
    {
      name: 'if its undo is Blocked, because an automatic retry would never end',
      before: { phase: 'Blocked', onFailure: 'undo', steps: [stuckUndo] },
    },
    { name: 'if it is a Blocked adoption, even with --on-failure=undo', before: { verb: 'adopt', phase: 'Blocked', onFailure: 'undo' } },
    { name: 'if it is a Blocked delete', before: { verb: 'delete', phase: 'Blocked' } },
    { name: 'if it has ended', before: { phase: 'Succeeded', plan: finished } },
  ];
  test.each(rows)('an operation keeps its phase: $name', ({ before }) => {
    const { after, before: state } = conclude(before);
    expect(after).toBe(state);
  });
});

test('an operation does not succeed while surge Machines still have to be created, even if it has no steps left', () => {
  const scaled = clusterWith([machine('w-1', 'Running'), machine('w-2', 'Pending')]);
  const id = currentOperation(scaled)?.id ?? '';
  const operations = new Map([[id, finished]]);
  const surge = [{ owner: 'demo-control-plane', role: 'control-plane' as const, count: 1, reasons: [] }];
  expect(currentOperation(concludeOperations(scaled, { operations, surge }, later))?.phase).toBe('Running');
  expect(currentOperation(concludeOperations(scaled, { operations }, later))?.phase).toBe('Succeeded');
});

test.each([
  ['KubeadmFailedError', 'Blocked', 'Undoing'],
  ['StepTerminatedError', 'Blocked', 'Blocked'],
  ['SecretNotFoundError', 'Blocked', 'Blocked'],
  ['StepUnderWayError', 'Blocked', 'Blocked'],
  ['WorkerLostError', 'Blocked', 'Blocked'],
  ['StoreUnavailableError', 'Blocked', 'Blocked'],
  ['StepTerminatedError', 'Cancelling', 'Cancelled'],
] as const)('with --on-failure=undo, a create that has met %s and is %s becomes %s', (error, phase, to) => {
  const evidence = { at: 'a step', error, message: '', attempts: 1 };
  const state = withOperations(clusterWith([machine('cp-1')]), { verb: 'create', phase, onFailure: 'undo', evidence });
  expect(currentOperation(concludeOperation(state, newestOperation(state).id, waiting, later))?.phase).toBe(to);
});
