import { describe, expect, test } from 'vitest';
import { DEFAULT_BACKUP_SCHEDULE } from '../../../../api/backup-schedule.ts';
import { remediate } from '../../../../domain/commands/remediate.ts';
import { resume } from '../../../../domain/commands/resume.ts';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import { deletionPolicy } from '../../../../domain/state/deletion-policy.ts';
import { concludeOperation } from '../../../../domain/plan/conclude-operation.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { withMachine, firstPool, accepted, clusterWith, desired, machine, now } from '../support/clusters.ts';
import { newestOperation, inPhase } from '../support/newest-operation.ts';
import { finish } from '../support/lifecycle.ts';
import { applying, replaced, scaled } from '../support/commands.ts';
import { controlPlaneOwner, poolOwner, wholeCluster, withVersion } from '../rollout/support/rolling.ts';
import { withControlPlane } from '../rollout/support/desired-changes.ts';
import { defined } from '../../../../api/defined.ts';
import { endSteps, startStep, starts } from '../support/steps.ts';

const members = [machine('cp-1', 'Running'), machine('cp-2', 'Running'), machine('cp-3', 'Running')];
const workers = [machine('w-1', 'Running'), machine('w-2', 'Running')];
const atRest = finish(clusterWith([...members, ...workers], { desired: desired(3, 2), addonsReady: true }));

const schedule = (cron: string) => ({ schedule: { ...DEFAULT_BACKUP_SCHEDULE, name: 'nightly', cron }, actor: 'bob', at: now });
const scaleTo = (state: ClusterState, replicas: number, at = now + 10) => scaled(state, poolOwner, replicas, at);
const failed = { kind: 'blocked', evidence: { at: 'there', error: 'x', message: 'x', attempts: 1 } } as const;
const aborting = (state: ClusterState, operationId?: string) =>
  resume(state, { how: 'abort', actor: 'ada@laptop', ...defined({ operationId }) }, now + 90);
const abort = (...of: Parameters<typeof aborting>): ClusterState => accepted(aborting(...of));

describe('abort of a cancelled operation', () => {
  test('a cancelled replacement of a Machine can be aborted, and the Machine stays', () => {
    const cancelled = inPhase(replaced(atRest, 'w-1', now + 10), 'Cancelled');
    const back = abort(cancelled);
    expect(back.operations.at(-2)).toMatchObject({ verb: 'replace', phase: 'Cancelled', decisions: [{ how: 'abort' }] });
    expect(back.machines).toEqual(atRest.machines);
    expect(planSteps(back, healthyFacts(back.machines)).action).toBe('finished');
  });

  test('refuses to abort a cancelled create and any operation that is running or has succeeded', () => {
    const create = clusterWith([machine('cp-1', 'Bootstrapping')]);
    expect(resultOf(aborting(inPhase(create, 'Cancelled')))).toBe('refused');
    for (const phase of ['Running', 'Succeeded'] as const) expect(resultOf(aborting(inPhase(scaleTo(atRest, 1), phase)))).toBe('refused');
  });
});

describe("an abort of the control plane's upgrade", () => {
  const [older, newer] = ['v1.33.13', 'v1.34.4'];
  const whole = wholeCluster(3, 2, older);
  const upgrading = accepted(applying(whole, withControlPlane({ version: newer })(whole.desired)));
  const id = newestOperation(upgrading).id;
  const both = accepted(applying(inPhase(upgrading, 'Cancelled'), withVersion(whole.desired, newer)));

  test('takes back the version of workers that another operation upgrades, and leaves them to it', () => {
    const back = abort(both, id);
    expect(back.desired).toEqual(whole.desired);
    expect(newestOperation(back)).toMatchObject({
      scope: [controlPlaneOwner],
      changes: [expect.any(String), expect.stringContaining(older)],
    });
    expect(finish(back).operations.map(({ phase }) => phase)).not.toContain('Running');
  });

  test('takes over workers that have no operation', () => {
    expect(newestOperation(abort(inPhase(both, 'Succeeded'), id)).scope).toEqual([controlPlaneOwner, poolOwner]);
  });
});

describe('aborting an operation', () => {
  const shrunk = inPhase(scaleTo(atRest, 1), 'Succeeded');

  test('after an abort, Slipway still knows that an earlier scale command set the replicas, so a later apply can report the conflict', () => {
    expect(shrunk.overrides).toMatchObject([{ at: now + 10 }]);
    const back = abort(inPhase(scaleTo(shrunk, 5, now + 50), 'Blocked'));
    expect(back.overrides).toEqual(shrunk.overrides);
  });

  test('an abort restores the backup schedule from before the operation, unless a newer one was set meanwhile', () => {
    const kept = { ...atRest, backupSchedule: schedule('0 3 * * *') };
    const { backupSchedule: _taken, ...blocked } = inPhase(scaleTo(kept, 5), 'Blocked');
    expect(abort(blocked).backupSchedule).toEqual(kept.backupSchedule);
    expect(abort({ ...blocked, backupSchedule: schedule('0 4 * * *') }).backupSchedule?.schedule.cron).toBe('0 4 * * *');
  });
});

test('aborting a Blocked scale does not cancel the replacement of a Machine that was requested meanwhile', () => {
  const blocked = inPhase(scaleTo(atRest, 3), 'Blocked');
  const replacing = replaced(blocked, 'w-2', now + 60);
  const back = abort(replacing, currentOperation(blocked)?.id);
  expect(starts(back)).toEqual(['RemoveMachine w-2']);
});

test('if an abort keeps a Machine, an earlier request to skip its drain is forgotten', () => {
  const removal = startStep(scaleTo(atRest, 1), 'RemoveMachine', 'w-1', now + 20);
  const skipped = [{ step: 'cluster/demo/machine/w-1/remove', phase: 'drain' }];
  const blocked = endSteps({ ...removal, skipped }, failed, ['cordon', 'drain', 'volumes detached'], now + 30);
  expect(scaleTo(blocked, 0).skipped).toEqual(skipped);
  expect(abort(blocked).skipped).toBeUndefined();
});

const inBreakfix = (state: ClusterState) => finish(state).breakfix?.map((ticket) => ticket.machine.name);

describe('a Machine whose removal continues after an abort still goes to breakfix', () => {
  const asked = accepted(remediate(atRest, { machine: 'w-1', action: 'breakfix', actor: 'ada@laptop' }, now + 10));
  const removal = startStep(asked, 'RemoveMachine', 'w-1', now + 20);

  test('if the removal is running', () => {
    expect(inBreakfix(abort(inPhase(removal, 'Blocked')))).toEqual(['w-1']);
  });

  test('if the removal has failed too late to be taken back', () => {
    const aborted = abort(endSteps(removal, failed, ['evidence', 'cordon', 'drain', 'taint'], now + 30));
    expect(starts(aborted)).toContain('RemoveMachine w-1');
    expect(inBreakfix(startStep(aborted, 'RemoveMachine', 'w-1', now + 100))).toEqual(['w-1']);
  });
});

test('a scale that succeeds during a paused rollout is kept if that rollout is aborted later', () => {
  const deployment = firstPool(desired());
  const wanted = {
    ...desired(3, 4),
    machineDeployments: [
      { ...deployment, replicas: 4 },
      { ...deployment, name: 'demo-b', version: 'v1.35.0' },
    ],
  };
  const waiting = [{ subject: 'demo-control-plane', reasons: ['it is paused'], person: true }] as const;
  const pools = wanted.machineDeployments.flatMap(({ name, replicas }) =>
    Array.from({ length: replicas }, (_, index) => machine(`w-${name}-${index}`, 'Running', { owner: name })),
  );
  const grown = { ...scaleTo(atRest, 4), desired: wanted, machines: [...members, ...pools] };
  const plan = { action: 'finished', start: [], waiting, reasons: [] } as const;
  const held = concludeOperation(grown, newestOperation(grown).id, plan, now + 30);
  expect(held.previous?.machineDeployments).toMatchObject([
    { name: 'demo-md-0', replicas: 4 },
    { name: 'demo-b', version: 'v1.34.4' },
  ]);
});

test('a Machine of a removed pool is drained with the timeouts that the pool had', () => {
  const deployment = firstPool(desired());
  const previous = { ...desired(3, 2), machineDeployments: [{ ...deployment, deletion: { drainTimeoutMs: 60_000 } }] };
  expect(deletionPolicy({ desired: { ...previous, machineDeployments: [] }, previous }, machine('w-1'))).toEqual({
    drainTimeoutMs: 60_000,
  });
});

test('a failed join does not block an operation if the Machine is to be removed anyway', () => {
  const growing = scaleTo({ ...atRest, machines: [...atRest.machines, machine('w-3', 'Provisioned')] }, 3);
  const joining = startStep(growing, 'JoinWorker', 'w-3', now + 20);
  expect(currentOperation(endSteps(joining, failed))?.phase).toBe('Blocked');
  const after = endSteps(withMachine(joining, 'w-3', { deletion: { actor: 'ada', at: now } }), failed);
  expect(currentOperation(after)?.phase).toBe('Running');
  expect(starts(after)).toEqual(['RemoveMachine w-3']);
});
