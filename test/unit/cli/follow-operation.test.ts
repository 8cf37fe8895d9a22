import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { concludeFollowed } from '../../../cli/follow/conclude.ts';
import { followOperation, type FollowRequest } from '../../../cli/follow/follow-operation.ts';
import { describeChanges } from '../../../cli/follow/operation-lines.ts';
import type { Progress } from '../../../client/follow/progress.ts';
import type { ProgressView } from '../../../cli/follow/views.ts';
import {
  DetachedError,
  NotFoundError,
  NoWorkerError,
  OperationBlockedError,
  OperationCancelledError,
  OperationFailedError,
  TimeoutError,
} from '../../../client/errors.ts';
import type { Operation } from '../../../domain/state/operation.ts';
import { at, sampleOperation, sampleState, sampleStep } from './support/sample-cluster.ts';

function progressOf(facts: Partial<Operation>, uid = 'uid-demo'): Progress {
  const identity = { installation: 'inst-1', name: 'demo', uid };
  return { at: at(60), steps: {}, state: sampleState({ identity, operations: [sampleOperation(facts)] }) };
}

/** Returns a fake query of an operation's progress that gives these answers one by one, then repeats the last one. */
function looks(...answers: readonly (Progress | Error)[]): FollowRequest['look'] {
  let next = 0;
  return async () => {
    const answer = answers[Math.min(next, answers.length - 1)];
    next += 1;
    if (answer instanceof Error || answer === undefined) throw answer ?? new Error('no answer');
    return answer;
  };
}

function recordingView(): ProgressView & { readonly events: string[] } {
  const events: string[] = [];
  return {
    events,
    show: ({ state }) => events.push(state.operations.at(-1)?.phase ?? 'none'),
    silent: ({ who }) => events.push(who),
    end: () => events.push('end'),
  };
}

function request(facts: Partial<FollowRequest>): FollowRequest {
  return {
    cluster: 'demo',
    operationId: 'demo-create-1',
    view: recordingView(),
    look: looks(progressOf({})),
    hasWorker: async () => true,
    readEnd: async (last) => ({ outcome: 'deleted', last }),
    pollMs: 1,
    signal: new AbortController().signal,
    ...facts,
  };
}

const ended = new NotFoundError({ what: 'gone' });
const away = new NoWorkerError({ what: 'no Slipway worker answers' });

describe('the CLI following an operation', () => {
  it.each(['Succeeded', 'Blocked', 'Cancelled', 'Failed'] as const)('the CLI stops following an operation that is %s', async (phase) => {
    const followed = await followOperation(request({ look: looks(progressOf({}), progressOf({ phase })) }));
    expect(followed).toMatchObject({ kind: 'rested', operation: { phase } });
  });

  it("after a delete, the CLI waits until the cluster's name is free again", async () => {
    const look = looks(progressOf({ verb: 'delete' }), progressOf({ verb: 'delete', phase: 'Succeeded' }), ended);
    await expect(followOperation(request({ look }))).resolves.toMatchObject({ kind: 'closed', outcome: 'deleted' });
  });

  it('while following an operation, the CLI notices that a new cluster has taken the same name', async () => {
    const look = looks(progressOf({}), progressOf({}, 'uid-another'));
    await expect(followOperation(request({ look }))).resolves.toMatchObject({ kind: 'closed', outcome: 'deleted' });
  });

  it('the CLI continues following an operation after an interruption of the worker or the server', async () => {
    const view = recordingView();
    await followOperation(request({ view, look: looks(progressOf({}), away, progressOf({ phase: 'Succeeded' })) }));
    expect(view.events).toEqual(['Running', 'slowWorkers', 'Succeeded']);
  });

  it('following an operation rethrows errors other than an interruption of the worker or the server', async () => {
    await expect(followOperation(request({ look: looks(new Error('boom')) }))).rejects.toThrow('boom');
  });

  it('following an operation ends at --timeout', async () => {
    await expect(followOperation(request({ timeoutMs: 20 }))).rejects.toThrow(TimeoutError);
  });

  it('following an operation ends at Ctrl-C, and gives that as the reason', async () => {
    const abort = new AbortController();
    const following = followOperation(request({ pollMs: 60_000, signal: abort.signal }));
    abort.abort(new DetachedError({ what: 'detached' }));
    await expect(following).rejects.toThrow(DetachedError);
  });
});

describe("the CLI's result after following an operation", () => {
  const subject = { cluster: 'demo', operationId: 'demo-create-1' };
  const evidence = { at: 'cluster/demo/infrastructure: network', error: 'X', message: 'no subnet is free', attempts: 3 };
  const rested = (facts: Partial<Operation>) => (): void => {
    const progress = progressOf(facts);
    concludeFollowed({ kind: 'rested', operation: sampleOperation(facts), progress }, subject);
  };
  const closed = (outcome: 'deleted' | 'undone' | 'refused', last?: Progress) => (): void =>
    concludeFollowed({ kind: 'closed', outcome, last }, subject);

  it.each([
    ['Blocked', OperationBlockedError],
    ['Failed', OperationFailedError],
    ['Cancelled', OperationCancelledError],
    ['Undone', OperationFailedError],
  ] as const)('the CLI fails with a distinct error if the operation that it follows becomes %s', (phase, errorClass) => {
    expect(rested({ phase, evidence, endedAt: at(9) })).toThrow(errorClass);
  });

  it('the CLI ends without an error after following an operation that has Succeeded', () => {
    expect(rested({ phase: 'Succeeded', endedAt: at(9) })).not.toThrow();
    expect(closed('deleted', progressOf({ verb: 'delete' }))).not.toThrow();
  });

  it("the CLI prints a step's warning when it appears, and again when the operation has succeeded", () => {
    const operation = sampleOperation({ phase: 'Succeeded', endedAt: at(9) });
    const warning = (...warnings: readonly string[]): Progress => {
      const steps = [sampleStep({ id: 'a', kind: 'InstallAddons', phases: [{ name: 'Pod network', startedAt: at(1), warnings }] })];
      return { at: at(60), steps: {}, state: sampleState({ operations: [operation], steps }) };
    };
    expect(describeChanges(warning('old'), warning('old', 'new\u001b'))).toEqual(['add-ons: warning: new\\u{1b}']);
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    onTestFinished(() => write.mockRestore());
    concludeFollowed({ kind: 'rested', operation, progress: warning('no Pods') }, subject);
    expect(write.mock.calls.slice(-2).join('')).toMatch(/ no Pods\n.* succeeded/);
  });

  it('if a delete supersedes a create, the CLI says that the cluster is being deleted, not that its Machines stay', () => {
    const cancelled = sampleOperation({ phase: 'Superseded', endedAt: at(9), evidence });
    const removal = sampleOperation({ id: 'demo-delete-2', verb: 'delete' });
    const progress: Progress = { at: at(60), steps: {}, state: sampleState({ operations: [cancelled, removal] }) };
    const conclude = (): void => concludeFollowed({ kind: 'rested', operation: cancelled, progress }, subject);
    expect(conclude).toThrow(OperationCancelledError);
    expect(conclude).toThrow('demo-create-1 was superseded: cluster demo is being deleted by demo-delete-2');
  });

  it('the CLI distinguishes creates that were superseded by a delete, undone after a failure, or refused', () => {
    expect(closed('deleted', progressOf({}))).toThrow(OperationCancelledError);
    expect(closed('undone', progressOf({ phase: 'Undoing', evidence }))).toThrow(OperationFailedError);
    expect(closed('refused')).toThrow(OperationFailedError);
  });
});
