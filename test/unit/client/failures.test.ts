import { createServer } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { WorkflowFailedError, WorkflowUpdateFailedError } from '@temporalio/client';
import { ActivityFailure, ApplicationFailure, RetryState, TimeoutFailure, WorkflowNotFoundError } from '@temporalio/common';
import { describe, expect, it, test } from 'vitest';
import { CliError } from '../../../client/errors.ts';
import { translateFailure } from '../../../client/temporal/failures.ts';
import { untilAnswered } from '../../../client/temporal/listening.ts';
import { openSession, type TemporalSession } from '../../../client/temporal/session.ts';
import type { TemporalTarget } from '../../../client/temporal/target.ts';
import { listen } from '../../listen.ts';
import { silentReporter } from '../../../client/reporter.ts';

const target: TemporalTarget = { address: '127.0.0.1:7233', namespace: 'default', origin: 'local', connection: {} };
// translateFailure reads only `target` from the Temporal session, so the fake needs nothing else.
const session = { target } satisfies Pick<TemporalSession, 'target'>;

function kindOf(error: unknown): string {
  const translated = translateFailure(error, { session, unchanged: 'nothing was created' });
  return translated instanceof CliError ? translated.kind : 'not translated';
}

function refusal(type: string): Error {
  return new WorkflowUpdateFailedError('refused', ApplicationFailure.nonRetryable('because', type));
}

function failedActivity(type: string): Error {
  const application = ApplicationFailure.create({ message: 'because', type });
  const activity = new ActivityFailure('failed', 'admitCluster', '1', RetryState.NON_RETRYABLE_FAILURE, 'worker', application);
  return new WorkflowFailedError('failed', activity, RetryState.NON_RETRYABLE_FAILURE);
}

/** Starts a server like an overloaded host: it accepts connections and never answers. */
async function startSilentServer() {
  const server = createServer();
  const port = await listen(server);
  return { address: `127.0.0.1:${port}`, stop: () => void server.close() };
}

describe('translating a Temporal failure for the CLI', () => {
  test.each([
    ['a conflict', refusal('Conflict'), 'conflict'],
    ['a change that is not supported', refusal('ChangeNotSupported'), 'notSupported'],
    ['an object that does not exist', refusal('NotFound'), 'notFound'],
    ['an unknown error type', refusal('Odd'), 'general'],
    ['a Kubernetes version without a node image', failedActivity('VersionNotAvailableError'), 'versionNotAvailable'],
    ['an object with another owner', failedActivity('OwnedByAnotherError'), 'conflict'],
    ['a Docker engine that cannot be reached', failedActivity('DockerUnreachableError'), 'setup'],
    ['a backup that could not be tested', failedActivity('RestoreNotTriedError'), 'setup'],
    [
      'a workflow that timed out',
      new WorkflowFailedError('x', new TimeoutFailure('t', undefined, 'START_TO_CLOSE'), RetryState.TIMEOUT),
      'noWorker',
    ],
    ['a missing workflow', new WorkflowNotFoundError('x', 'cluster/demo', undefined), 'notFound'],
    ['the gRPC status UNAVAILABLE', Object.assign(new Error('x'), { code: 14 }), 'temporalUnreachable'],
    [
      'an error caused by the gRPC status UNAVAILABLE',
      new Error('x', { cause: Object.assign(new Error('y'), { code: 14 }) }),
      'temporalUnreachable',
    ],
    ['the gRPC status DEADLINE_EXCEEDED', Object.assign(new Error('x'), { code: 4 }), 'noWorker'],
    ['the gRPC status CANCELLED', new Error('x', { cause: Object.assign(new Error('y'), { code: 1 }) }), 'noWorker'],
    ['the gRPC status RESOURCE_EXHAUSTED', new Error('x', { cause: Object.assign(new Error('y'), { code: 8 }) }), 'noWorker'],
    ['the gRPC status FAILED_PRECONDITION', Object.assign(new Error('x'), { code: 9 }), 'noWorker'],
    ['an internal error', new TypeError('x'), 'not translated'],
  ])('a Temporal failure becomes the matching kind of CLI error, if there is one: %s', (_, error, kind) => {
    expect(kindOf(error)).toBe(kind);
  });

  it('the CLI shows the original message of a Temporal failure, not those of the errors that wrap it', () => {
    const translated = translateFailure(failedActivity('VersionNotAvailableError'), { session, unchanged: 'nothing was created' });
    expect(translated).toMatchObject({ facts: { what: 'because', unchanged: 'nothing was created' } });
  });
});

describe('connecting the CLI to Temporal', () => {
  it('connecting to Temporal fails at once if nothing listens at the address', async () => {
    const closed = { ...target, address: '127.0.0.1:1', connection: { address: '127.0.0.1:1' } };
    await expect(openSession(closed)).rejects.toMatchObject({
      kind: 'temporalUnreachable',
      facts: { next: [expect.stringContaining('the same command again'), 'slipway down, then slipway up'] },
    });
  });

  it('connecting to Temporal times out on a server that accepts connections but never answers, and the error says so', async () => {
    const { address, stop } = await startSilentServer();
    const silent = { ...target, address, connection: { address } };
    await expect(openSession(silent, { patienceMs: 200 })).rejects.toMatchObject({
      facts: { what: `Temporal at ${address} does not answer: it accepts connections, but has not answered for 0.2 s` },
    });
    stop();
  });
});

describe("waiting for Temporal's answer", () => {
  it('the CLI waits for a late answer from Temporal, but fails as soon as the server stops listening', async () => {
    const { address, stop } = await startSilentServer();
    await expect(untilAnswered(address, delay(100, 'late'), silentReporter, 10)).resolves.toBe('late');
    const never = untilAnswered(address, new Promise(() => undefined), silentReporter, 10);
    stop();
    await expect(never).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  });
});
