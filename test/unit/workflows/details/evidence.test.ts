import { ActivityFailure, RetryState, TimeoutFailure, TimeoutType } from '@temporalio/common';
import { expect, test } from 'vitest';
import { toEvidence } from '../../../../workflows/details/evidence.ts';

const timedOut = (details: unknown) =>
  new ActivityFailure(
    'activity failed',
    'waitForNode',
    '1',
    RetryState.MAXIMUM_ATTEMPTS_REACHED,
    'worker',
    new TimeoutFailure('activity StartToClose timeout', details, TimeoutType.START_TO_CLOSE),
  );

test.each([
  { details: { phase: 'Node ready', waitingFor: 'Node cp-1 to register' }, message: 'still waiting for: Node cp-1 to register' },
  { details: { phase: 'kubeadm init' }, message: 'still waiting for: kubeadm init' },
  {
    details: { phase: 'kubeadm init', lastLine: '[etcd] Creating' },
    message: 'still waiting for: kubeadm init (last output: [etcd] Creating)',
  },
  { details: { phase: 'join', waitingFor: 'etcd', detail: 'cp-2 is down' }, message: 'still waiting for: etcd (cp-2 is down)' },
  { details: undefined, message: 'activity StartToClose timeout' },
])(
  "an activity's timeout error says what the activity was waiting for, or else repeats Temporal's message: $message",
  ({ details, message }) => {
    expect(toEvidence(timedOut(details), 'cluster/demo')).toMatchObject({
      error: 'TimeoutFailure',
      message: `timed out (START_TO_CLOSE): ${message}`,
    });
  },
);
