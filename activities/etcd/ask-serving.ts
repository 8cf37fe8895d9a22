import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { hasJoined, type Machine } from '../../domain/state/machine.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { reportProgress } from '../runtime/progress.ts';
import type { SshTarget } from '../seams/command-runner.ts';
import { sshTarget } from '../ssh/ssh-target.ts';

/** No control-plane Machine answered a question about etcd. The message contains each Machine's error. */
export class NoServingMachineError extends Error {
  override readonly name = 'NoServingMachineError';
}

type Question = {
  readonly cluster: ClusterIdentity;
  readonly machines: readonly Machine[];
  /** Name of a control-plane Machine to skip when asking etcd. */
  readonly except?: string;
  readonly signal: AbortSignal;
};

/** Sends an etcd request through each joined control-plane Machine in turn, until one answers. */
export async function askServing<T>(request: Question, ask: (via: SshTarget) => Promise<T>): Promise<T> {
  const { cluster, except, signal } = request;
  const serving = servingMachines(request);
  const refusals: string[] = [];
  for (const machine of serving) {
    try {
      return await ask(sshTarget({ cluster, machine }));
    } catch (error) {
      signal.throwIfAborted();
      refusals.push(describe(machine, error));
      reportProgress({ phase: 'etcd members', waitingFor: `a control-plane Machine other than ${machine.name} to answer` });
    }
  }
  throw noneServes(refusals, except);
}

/**
 * Sends an etcd request through the control-plane Machines and returns the first answer. If a Machine is slow, also tries the next one in
 * parallel, so that a hanging Machine cannot use up the caller's timeout.
 */
export async function askFirstServing<T>(request: Question, ask: (via: SshTarget) => Promise<T>): Promise<T> {
  const answered = new AbortController();
  const refusals: string[] = [];
  let before: Promise<unknown> = Promise.resolve();
  const attempts = servingMachines(request).map((machine, index) => {
    const turn = index === 0 ? before : Promise.race([before, sleep(index * momentMs, undefined, { signal: answered.signal })]);
    const attempt = turn.then(() => ask(sshTarget({ cluster: request.cluster, machine })));
    // Asks the next control-plane Machine as soon as this one fails, or after momentMs if it has not answered.
    before = attempt.then(
      () => new Promise(() => undefined),
      (error: unknown) => refusals.push(describe(machine, error)),
    );
    return attempt;
  });
  try {
    return await Promise.any(attempts);
  } catch {
    request.signal.throwIfAborted();
    throw noneServes(refusals, request.except);
  } finally {
    answered.abort();
  }
}

/** Milliseconds to wait for one etcd member before also asking the next. An answer usually takes some tenths of a second. */
const momentMs = 2000;

function servingMachines({ machines, except }: Question): readonly Machine[] {
  return machines.filter((machine) => machine.role === 'control-plane' && machine.name !== except && hasJoined(machine));
}

function describe({ name }: Machine, error: unknown): string {
  return `${name}: ${lastLines(error instanceof Error ? error.message : String(error), 3)}`;
}

function noneServes(refusals: readonly string[], except: string | undefined): NoServingMachineError {
  const others = except === undefined ? '' : ` other than ${except}`;
  return new NoServingMachineError(
    refusals.length === 0
      ? `no control-plane Machine${others} has joined, so etcd cannot be asked`
      : `no control-plane Machine${others} answers for etcd. ${refusals.map((refusal) => refusal.replace(/\.$/, '')).join('. ')}`,
  );
}
