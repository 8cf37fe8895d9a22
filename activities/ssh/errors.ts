import type { JumpHost } from '../../api/host-pool.ts';
import { describeJumpHost } from '../../domain/hosts/jump-host.ts';
import type { SshTarget } from '../seams/command-runner.ts';
import { scrub } from '../../domain/secrets/scrub.ts';

/**
 * Effect of a failed SSH call. unchanged: no command ran on the Machine. unknown: a command may have run. failed: a command ran and failed.
 */
export type RemoteOutcome = 'unchanged' | 'unknown' | 'failed';

type SshFailure = {
  readonly target: SshTarget;
  readonly what: string;
  readonly outcome: RemoteOutcome;
  readonly next: string;
  /** True if a retry of the command would fail too. */
  readonly isFinal?: boolean;
  readonly cause?: unknown;
};

type Interruption = Pick<SshFailure, 'target' | 'outcome' | 'cause'>;

const OUTCOME: Readonly<Record<RemoteOutcome, string>> = {
  unchanged: 'Nothing was run there: the Machine is unchanged.',
  unknown: 'Whether the command took effect is unknown; a retry checks that first.',
  failed: 'Changes that the command made before it failed remain.',
};

/** A command on a Machine gave no result. The message contains no secrets. */
export class SshError extends Error {
  override readonly name: string = 'SshError';
  readonly machine: string;
  /** Address of the Machine's sshd, "host:port". */
  readonly endpoint: string;
  readonly outcome: RemoteOutcome;
  readonly isFinal: boolean;

  constructor({ target, what, outcome, next, isFinal = false, cause }: SshFailure) {
    const endpoint = `${target.host}:${target.port}`;
    super(scrub(`Machine ${target.machine} (SSH ${endpoint}): ${what} ${OUTCOME[outcome]} ${next}`), { cause });
    this.machine = target.machine;
    this.endpoint = endpoint;
    this.outcome = outcome;
    this.isFinal = isFinal;
  }
}

/** No SSH server answers: connection refused or reset, no route, or closed during the handshake. */
export class SshUnreachableError extends SshError {
  override readonly name = 'SshUnreachableError';

  constructor(target: SshTarget, cause: Error) {
    super({
      target,
      what: `cannot be reached: ${cause.message}.`,
      outcome: 'unchanged',
      next: 'Check that the Machine runs and that its sshd listens.',
      cause,
    });
  }
}

/** A jump host does not answer, refuses the login, or refuses to forward. That says nothing about the hosts behind it. */
export class JumpHostError extends Error {
  override readonly name = 'JumpHostError';
  /** The message without the advice in `next`. */
  readonly problem: string;
  readonly next: string;

  constructor(jumpHost: JumpHost, what: string, next: string) {
    const problem = `jump host ${describeJumpHost(jumpHost)} ${what}`;
    super(`${problem}. ${next}`);
    this.problem = problem;
    this.next = next;
  }
}

/** An SSH server's configuration forbids TCP forwarding. */
export class ForwardingRefusedError extends JumpHostError {}

/** A command gave no result because of the Machine's jump host. The Machine's own state is unknown. */
export class SshJumpHostError extends SshError {
  override readonly name = 'SshJumpHostError';
  override readonly cause: JumpHostError;

  constructor({ target, outcome, cause }: Interruption & { cause: JumpHostError }) {
    super({ target, what: `its ${cause.problem}.`, outcome, next: cause.next });
    this.cause = cause;
  }
}

/** The Machine presented another host key than the pinned one. This may be an attack, or its key was replaced. */
export class HostKeyChangedError extends SshError {
  override readonly name = 'HostKeyChangedError';
  /** Expected fingerprint of the host key, as `ssh-keygen -l` prints it. */
  readonly expected: string;
  readonly got: string;

  constructor({ target, expected, got }: { target: SshTarget; expected: string; got: string }) {
    super({
      target,
      what: `presented another host key than the pinned one (expected ${expected}, got ${got}); the connection was refused.`,
      outcome: 'unchanged',
      next: 'Another machine may be impersonating it. If the Machine was rebuilt outside Slipway, replace it through Slipway.',
      isFinal: true,
    });
    this.expected = expected;
    this.got = got;
  }
}

/** The Machine does not accept the SSH key for the user who logs in. */
export class SshAuthenticationError extends SshError {
  override readonly name = 'SshAuthenticationError';
  readonly reason: string;

  constructor(target: SshTarget, reason: string) {
    super({
      target,
      what: `refused the SSH key for ${target.user} (${reason}).`,
      outcome: 'unchanged',
      next: `Check that ~${target.user}/.ssh/authorized_keys there holds its public key, and that sshd allows this user.`,
      isFinal: true,
    });
    this.reason = reason;
  }
}

/** The Machine did not answer in time: no handshake, no answer to keep-alives, or no result. */
export class SshTimeoutError extends SshError {
  override readonly name = 'SshTimeoutError';

  constructor({ target, waitedFor, timeoutMs, outcome, cause }: Interruption & { waitedFor: string; timeoutMs: number }) {
    super({
      target,
      what: `no answer within ${Math.round(timeoutMs / 100) / 10} s while waiting for ${waitedFor}.`,
      outcome,
      next: 'The Machine may be overloaded, frozen or cut off.',
      cause,
    });
  }
}

/** The connection ended before the command's result arrived. */
export class SshConnectionLostError extends SshError {
  override readonly name = 'SshConnectionLostError';

  constructor({ target, reason, outcome }: Interruption & { reason: string }) {
    super({ target, what: `the connection was lost (${reason}).`, outcome, next: 'The next attempt connects again.' });
  }
}

/** sshd refused to open another session (MaxSessions) or to run a command in it. */
export class SshSessionRefusedError extends SshError {
  override readonly name = 'SshSessionRefusedError';

  constructor(target: SshTarget, cause: Error) {
    super({
      target,
      what: `sshd refused a session: ${cause.message}.`,
      outcome: 'unchanged',
      next: "Too many commands at a time may be running there: see sshd's MaxSessions.",
      cause,
    });
  }
}
