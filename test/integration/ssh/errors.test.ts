import { describe, expect, it, test } from 'vitest';
import * as commandErrors from '../../../activities/ssh/command-errors.ts';
import * as errors from '../../../activities/ssh/errors.ts';

const target = { clusterUid: 'c', machine: 'demo-cp-x2f9', machineUid: 'm', host: '127.0.0.1', port: 36001, user: 'root' };
const token = 'abcdef.0123456789abcdef';
const result = { exitCode: 3, stdout: '', stderr: `one\ntwo\n--token ${token}\n` };
const cause = new Error(`connect ECONNREFUSED ${token}`);

const away = new errors.JumpHostError({ address: 'gate', port: 22, user: 'hop', hostKey: '' }, `says ${token}`, 'Check it.');

const all: readonly (readonly [errors.SshError, retryable: boolean, outcome: errors.RemoteOutcome])[] = [
  [new errors.SshUnreachableError(target, cause), true, 'unchanged'],
  [new errors.HostKeyChangedError({ target, expected: 'SHA256:a', got: token }), false, 'unchanged'],
  [new errors.SshAuthenticationError(target, token), false, 'unchanged'],
  [new errors.SshTimeoutError({ target, waitedFor: token, timeoutMs: 1500, outcome: 'unknown' }), true, 'unknown'],
  [new errors.SshConnectionLostError({ target, reason: token, outcome: 'unknown' }), true, 'unknown'],
  [new errors.SshSessionRefusedError(target, cause), true, 'unchanged'],
  [new errors.SshJumpHostError({ target, outcome: 'unknown', cause: away }), true, 'unknown'],
  [new commandErrors.SshInputIncompleteError(target, token), true, 'unchanged'],
  [new commandErrors.CommandFailedError({ target, what: 'kubeadm init', result, next: 'Retry.' }), true, 'failed'],
  [new commandErrors.WriteFilesError({ target, path: `/etc/${token}`, written: 1, result }), true, 'failed'],
  [new commandErrors.FencedAttemptError({ target, operation: 'a', generation: 1, recorded: 2 }), false, 'unchanged'],
  [new commandErrors.DurableCommandRefusedError({ target, operation: 'a', reason: token, outcome: 'unknown' }), true, 'unknown'],
  [new commandErrors.DurableCommandVanishedError(target, 'a'), true, 'unknown'],
];

describe('SSH errors', () => {
  test.each(all.map(([error, ...rest]) => [error.name, error, ...rest] as const))(
    '%s names the Machine and what is unchanged, and contains no secret',
    (name, error, retryable, outcome) => {
      expect(error).toBeInstanceOf(errors.SshError);
      expect(error.constructor.name).toBe(name);
      expect(error).toMatchObject({ isFinal: !retryable, outcome, machine: 'demo-cp-x2f9', endpoint: '127.0.0.1:36001' });
      expect(error.message).toMatch(/^Machine demo-cp-x2f9 \(SSH 127\.0\.0\.1:36001\): .+\.$/s);
      expect(`${error.message} ${error.stack}`).not.toContain(token);
    },
  );

  it('the list of errors under test covers every class of SSH errors', () => {
    // A JumpHostError belongs to no Machine.
    const classes = Object.keys({ ...errors, ...commandErrors }).filter(
      (name) => !['SshError', 'JumpHostError', 'ForwardingRefusedError'].includes(name),
    );
    expect(all.map(([error]) => error.constructor.name).toSorted()).toEqual(classes.toSorted());
  });

  it('the error for a refused SSH key names the user who logs in', () => {
    const { message } = new errors.SshAuthenticationError({ ...target, user: 'admin' }, 'no method is left');
    expect(message).toMatch(/refused the SSH key for admin .* ~admin\/\.ssh\/authorized_keys/);
  });

  it("SSH errors include the end of the command's output, with secrets removed", () => {
    const error = new commandErrors.CommandFailedError({ target, what: 'kubeadm init', result, next: 'Retry.' });
    expect(error.message).toContain(
      'kubeadm init failed with exit code 3: --token [removed: bootstrap token]. Its last lines:\none\ntwo\n--token [removed: bootstrap token]\n',
    );
  });
});
