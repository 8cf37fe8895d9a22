import { AsyncResource } from 'node:async_hooks';
import { pipeline, Readable } from 'node:stream';
import type { ClientChannel } from 'ssh2';
import type { SshTarget } from '../seams/command-runner.ts';
import type { ConnectionEnd, SshConnection } from './connection.ts';
import { SshConnectionLostError, SshSessionRefusedError, SshTimeoutError } from './errors.ts';
import { exitCodeOfSignal } from './exit-code.ts';

export type ExecRequest = {
  readonly target: SshTarget;
  /** Command line. Must contain no secret, because the Machine's process list shows it. */
  readonly command: string;
  readonly stdin: Buffer;
  /** Input that is streamed to the command after `stdin`, with backpressure. Each chunk resets the 'last-output' timeout. */
  readonly stdinRest?: AsyncIterable<Uint8Array>;
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  /** Whether `timeoutMs` counts from the call or from the last received byte. */
  readonly timeoutFrom: 'start' | 'last-output';
  /**
   * Receives standard output. While a returned promise is pending, no more output is read and the 'last-output' timeout
   * is suspended.
   */
  readonly onStdout: (chunk: Buffer) => void | Promise<void>;
  readonly onStderr: (chunk: Buffer) => void;
};

/**
 * Runs a command in a session of its own and resolves with its exit code, or 128 + n for signal n. An aborted signal
 * rejects immediately with its reason, but does not stop the command on the Machine. Always removes its listeners and
 * closes the session.
 */
export function exec(connection: SshConnection, request: ExecRequest): Promise<number> {
  const { target, signal, timeoutMs } = request;
  if (signal.aborted) {
    return Promise.reject(asError(signal.reason));
  }
  // Several activities share a connection, whose events run in the context of the activity that opened it. Binding
  // keeps progress reports with the activity that called exec.
  const onStdout = AsyncResource.bind(request.onStdout);
  const onStderr = AsyncResource.bind(request.onStderr);
  const stdinRest = request.stdinRest === undefined ? undefined : bindIterable(request.stdinRest);
  const { promise, resolve, reject } = Promise.withResolvers<number>();
  const releases: (() => void)[] = [];
  let channel: ClientChannel | undefined;
  let settled = false;
  let exitCode: number | undefined;

  const settle = (finish: () => void): void => {
    if (settled) {
      return;
    }
    settled = true;
    clearTimeout(timer);
    signal.removeEventListener('abort', onAbort);
    for (const release of releases) {
      release();
    }
    // close() does nothing if the Machine has closed the SSH channel.
    channel?.close();
    finish();
  };
  const outcome = (): 'unchanged' | 'unknown' => (channel === undefined ? 'unchanged' : 'unknown');
  const fail = (error: unknown): void => settle(() => reject(asError(error)));
  const lost = (reason: string): void => fail(new SshConnectionLostError({ target, reason, outcome: outcome() }));
  const timedOut = (waitedFor: string, afterMs: number): void =>
    fail(new SshTimeoutError({ target, waitedFor, timeoutMs: afterMs, outcome: outcome() }));
  const onAbort = (): void => fail(signal.reason);
  const onConnectionEnd = (end: ConnectionEnd): void => {
    if (end.isSilent) {
      const { keepaliveIntervalMs, keepaliveCountMax } = connection.limits;
      timedOut('answers to keep-alives', keepaliveIntervalMs * (keepaliveCountMax + 1));
    } else {
      lost(end.reason);
    }
  };

  let isHeldBack = false;
  const timer = setTimeout(() => {
    if (isHeldBack && request.timeoutFrom === 'last-output') timer.refresh();
    else timedOut("the command's result", timeoutMs);
  }, timeoutMs);
  signal.addEventListener('abort', onAbort, { once: true });
  releases.push(connection.onEnd(onConnectionEnd));

  /** Pauses the command's output until the consumer has handled the previous chunk. */
  const holdBack = (output: ClientChannel, dealt: Promise<void>): void => {
    isHeldBack = true;
    output.pause();
    const goOn = (): void => {
      isHeldBack = false;
      if (!settled) timer.refresh();
      output.resume();
    };
    dealt.then(goOn, fail);
  };

  const onData = (deliver: (chunk: Buffer) => void | Promise<void>) => (chunk: Buffer) => {
    if (settled) {
      return;
    }
    if (request.timeoutFrom === 'last-output') {
      timer.refresh();
    }
    try {
      const dealt = deliver(chunk);
      if (dealt instanceof Promise && channel !== undefined) holdBack(channel, dealt);
    } catch (error) {
      fail(error);
    }
  };

  /**
   * Streams input to the remote command. If the input stream fails, rejects immediately, because the command only sees end of file and
   * might succeed with partial data.
   */
  const send = (opened: ClientChannel, rest: AsyncIterable<Uint8Array>): void => {
    const input = async function* (): AsyncGenerator<Uint8Array> {
      yield request.stdin;
      try {
        for await (const piece of rest) {
          if (!settled) timer.refresh();
          yield piece;
        }
      } catch (error) {
        fail(error);
        throw error;
      }
    };
    pipeline(Readable.from(input()), opened, (error) => {
      if (error !== null && error !== undefined) fail(error);
    });
  };

  const onOpened = (opened: ClientChannel): void => {
    channel = opened;
    // Waits for both streams, because the channel's `close` event does not wait for standard error.
    let open = 2;
    const onClosed = (): void => {
      open -= 1;
      if (open === 0) {
        const code = exitCode;
        if (code === undefined) {
          lost('the SSH session ended without an exit status');
        } else {
          settle(() => resolve(code));
        }
      }
    };
    opened.on('exit', (code: number | null, name?: string) => {
      exitCode = code ?? exitCodeOfSignal(name ?? '');
    });
    opened.on('data', onData(onStdout));
    opened.stderr.on('data', onData(onStderr));
    opened.on('close', onClosed);
    opened.stderr.on('close', onClosed);
    opened.on('error', () => undefined);
    if (stdinRest === undefined) opened.end(request.stdin);
    else send(opened, stdinRest);
  };

  try {
    connection.client.exec(request.command, (error, opened) => {
      if (settled) {
        // The caller aborted or timed out before the SSH session opened. Closing the session is safe, because no script was sent yet.
        if (error === undefined) {
          discard(opened);
        }
      } else if (error === undefined) {
        onOpened(opened);
      } else {
        fail(new SshSessionRefusedError(target, error));
      }
    });
  } catch (error) {
    lost(asError(error).message);
  }
  return promise;
}

/** Returns an iterable that produces its values in the current async context, wherever they are read. */
function bindIterable<T>(iterable: AsyncIterable<T>): AsyncIterable<T> {
  const source = (async function* () {
    yield* iterable;
  })();
  const bound = { next: AsyncResource.bind(() => source.next()), return: AsyncResource.bind(() => source.return()) };
  return { [Symbol.asyncIterator]: () => bound };
}

/**
 * Closes a channel that is not needed. Drops the output that still arrives, because the channel cannot close before it
 * is read.
 */
function discard(channel: ClientChannel): void {
  channel.on('error', () => undefined);
  channel.resume();
  channel.stderr.resume();
  channel.close();
}

function asError(reason: unknown): Error {
  return reason instanceof Error ? reason : new Error(String(reason));
}
