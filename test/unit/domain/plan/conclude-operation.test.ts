import { describe, expect, test } from 'vitest';
import { concludeOperation, concludeOperations } from '../../../../domain/plan/conclude-operation.ts';
import { currentOperation, type ClusterPhase, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { OnFailure, OperationPhase, OperationVerb } from '../../../../domain/state/operation.ts';
import type { StepPlan } from '../../../../domain/plan/step-plan.ts';
import type { Step } from '../../../../domain/state/step.ts';
import { clusterWith, machine, now, step } from '../support/clusters.ts';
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

function conclude({ verb = 'create', phase, onFailure = 'block', steps = [], plan = waiting }: Before): {
  readonly before: ClusterState;
  readonly after: ClusterState;
} {
  const state = clusterWith([machine('cp-1')], { steps });
  const before = {
    ...state,
    phase: verb === 'delete' || phase === 'Undoing' ? ('Deleting' as const) : state.phase,
    operations: state.operations.map((operation) => ({ ...operation, verb, phase, onFailure })),
  };
  return { before, after: concludeOperation(before, newestOperation(before).id, plan, later) };
}

describe('when an operation changes its phase', () => {
  type Row = {
    readonly name: string;
    readonly before: Before;
    readonly to: OperationPhase;
    readonly cluster: ClusterPhase;
    readonly ends: boolean;
  };
  const rows: readonly Row[] = [
    {
      name: 'a create whose plan is finished',
      before: { phase: 'Running', plan: finished },
      to: 'Succeeded',
      cluster: 'Provisioned',
      ends: true,
    },
    {
      name: 'an adoption whose plan is finished',
      before: { verb: 'adopt', phase: 'Running', plan: finished },
      to: 'Succeeded',
      cluster: 'Provisioned',
      ends: true,
    },
    {
      name: 'a delete whose plan is finished',
      before: { verb: 'delete', phase: 'Running', plan: finished },
      to: 'Succeeded',
      cluster: 'Deleting',
      ends: true,
    },
    { name: 'an undo whose plan is finished', before: { phase: 'Undoing', plan: finished }, to: 'Undone', cluster: 'Deleting', ends: true },
    {
      name: 'a Blocked create with on-failure undo',
      before: { phase: 'Blocked', onFailure: 'undo' },
      to: 'Undoing',
      cluster: 'Deleting',
      ends: false,
    },
    {
      name: 'a Blocked create with on-failure retain',
      before: { phase: 'Blocked', onFailure: 'retain' },
      to: 'Failed',
      cluster: 'Failed',
      ends: true,
    },
    {
      name: 'a cancelled create whose steps have all ended',
      before: { phase: 'Cancelling' },
      to: 'Cancelled',
      cluster: 'Provisioning',
      ends: true,
    },
    {
      name: 'a cancelled create with on-failure undo',
      before: { phase: 'Cancelling', onFailure: 'undo' },
      to: 'Undoing',
      cluster: 'Deleting',
      ends: false,
    },
    {
      name: 'a cancelled adoption, even with on-failure undo',
      before: { verb: 'adopt', phase: 'Cancelling', onFailure: 'undo' },
      to: 'Cancelled',
      cluster: 'Provisioning',
      ends: true,
    },
  ];
  test.each(rows)('$name becomes $to', ({ before, to, cluster, ends }) => {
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
    { name: 'if it will be undone, while a step still runs', before: { phase: 'Blocked', onFailure: 'undo', steps: [running] } },
    { name: 'if it will be retained, while a step still runs', before: { phase: 'Blocked', onFailure: 'retain', steps: [running] } },
    { name: 'if it is being cancelled, while a step still runs', before: { phase: 'Cancelling', steps: [running] } },
    {
      name: 'if its undo is Blocked, because an automatic retry would never end',
      before: { phase: 'Blocked', onFailure: 'undo', steps: [stuckUndo] },
    },
    { name: 'if it is a Blocked adoption, whatever its on-failure', before: { verb: 'adopt', phase: 'Blocked', onFailure: 'undo' } },
    { name: 'if it is a Blocked delete', before: { verb: 'delete', phase: 'Blocked' } },
    { name: 'if it has ended', before: { phase: 'Succeeded', plan: finished } },
  ];
  test.each(rows)('$name', ({ before }) => {
    const { after, before: state } = conclude(before);
    expect(after).toBe(state);
  });
});

test('a scale that began while surge Machines were planned keeps running until its own Machines exist', () => {
  const scaled = clusterWith([machine('w-1', 'Running'), machine('w-2', 'Pending')]);
  const id = currentOperation(scaled)?.id ?? '';
  const operations = new Map([[id, finished]]);
  const surge = [{ owner: 'demo-control-plane', role: 'control-plane' as const, count: 1, reasons: [] }];
  expect(currentOperation(concludeOperations(scaled, { operations, surge }, later))?.phase).toBe('Running');
  expect(currentOperation(concludeOperations(scaled, { operations }, later))?.phase).toBe('Succeeded');
});
