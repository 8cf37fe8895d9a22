import { connect as connectSocket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import type { ConnectionOptions } from 'node:tls';
import type { Reporter } from '../reporter.ts';
import { hostOf } from './proxies.ts';

/** Milliseconds after which the CLI tells the user that it is still waiting for the Temporal server. */
const USUAL_MS = 5_000;

/**
 * Waits for the answer of a Temporal server on this host.
 * @throws the connection error, as soon as the server no longer listens
 */
export async function untilAnswered<T>(address: string, answer: Promise<T>, reporter: Reporter, usualMs = USUAL_MS): Promise<T> {
  const answered = new AbortController();
  const watch = async (): Promise<never> => {
    for (let looks = 0; ; looks += 1) {
      await delay(usualMs, undefined, { signal: answered.signal });
      const refusal = await tryConnection(address);
      if (refusal !== undefined) throw refusal;
      if (looks === 0 && !answered.signal.aborted) {
        reporter.waiting(`Temporal at ${address} accepts connections and has not answered yet: this host is busy; waiting`);
      }
    }
  };
  try {
    return await Promise.race([answer, watch()]);
  } finally {
    answered.abort();
  }
}

/**
 * Returns whether a server completes an HTTP/2 handshake, with TLS if `tls` is given. Use this, not `accepts`, to wait for `temporal server start-dev`:
 * that command opens and closes its port once before it starts the server, to check that the port is free.
 */
export async function isServing(address: string, timeoutMs = 2_000, tls?: ConnectionOptions): Promise<boolean> {
  const http2 = await import('node:http2');
  const session = tls === undefined ? http2.connect(`http://${address}`) : http2.connect(`https://${address}`, tls);
  return new Promise<boolean>((resolve) => {
    session.setTimeout(timeoutMs);
    session.once('remoteSettings', () => resolve(true));
    for (const event of ['error', 'close', 'timeout']) session.on(event, () => resolve(false));
  }).finally(() => session.destroy());
}

/** Returns whether a server asks for TLS. A client without TLS would take it for a busy one. The probe sends nothing, and so trusts anybody. */
export function asksForTls(address: string): Promise<boolean> {
  return isServing(address, 1_000, { rejectUnauthorized: false, ca: [] });
}

/** Returns whether a server listens at an address. */
export async function accepts(address: string): Promise<boolean> {
  return (await tryConnection(address)) === undefined;
}

/** Returns why no connection to an address is possible; undefined if one is. */
export async function tryConnection(address: string): Promise<Error | undefined> {
  const timeoutMs = 2_000;
  return new Promise((resolve) => {
    const socket = connectSocket({ host: hostOf(address), port: Number(address.split(':').at(-1)), timeout: timeoutMs });
    const settle = (refusal?: Error): void => {
      socket.destroy();
      resolve(refusal);
    };
    socket.once('connect', () => settle());
    socket.once('error', settle);
    socket.once('timeout', () => settle(new Error(`no connection to ${address} within ${timeoutMs / 1000} s`)));
  });
}
