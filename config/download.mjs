// @ts-check
/** Downloads with retries. */
import { setTimeout as delay } from 'node:timers/promises';
import { sendRequest } from './http.mjs';

/** Milliseconds before the second and the third attempt. */
const pausesMs = [500, 2000];

/** @typedef {{signal?: AbortSignal, triesOnce?: boolean}} Patience */

/** A file cannot be downloaded. The message has the URL and the cause. */
export class DownloadError extends Error {
  /** @override */ name = 'DownloadError';
}

/** The server has answered, but not with the file. */
class StatusError extends Error {
  /** @param {import('./http.mjs').Answer} answer */
  constructor({ statusCode, statusText }) {
    super(`${statusCode} ${statusText}`.trim());
    this.isTemporary = statusCode >= 500 || statusCode === 408 || statusCode === 429;
  }
}

/**
 * Requests a URL, and passes the answer to `read`. After a temporary failure, also in the middle of the body, it starts again.
 * @template T
 * @param {URL} url
 * @param {Patience & {silenceMs: number, headers?: Record<string, string>, read: (answer: import('./http.mjs').Answer) => Promise<T>}} options
 * @returns {Promise<T>}
 * @throws {DownloadError}
 */
export async function download(url, { silenceMs, read, headers = {}, signal = new AbortController().signal, triesOnce = false }) {
  let way = '';
  const onRoute = (/** @type {URL} */ { origin }, /** @type {URL | undefined} */ proxy) => {
    way = `${origin === url.origin ? '' : `, redirected to ${origin}`}${proxy ? `, through the proxy ${proxy.host}` : ''}`;
  };
  for (let attempt = 0; ; attempt += 1) {
    try {
      const answer = await sendRequest(url, { silenceMs, followsRedirects: true, onRoute, headers, signal });
      if (answer.statusCode === 200) return await read(answer);
      await answer.body.dump();
      throw new StatusError(answer);
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof Error) || codeOf(error) === 'ENOSPC') throw error;
      if (triesOnce || attempt === pausesMs.length || !isTemporary(error)) {
        throw new DownloadError(`${describeUrl(url)}${way}: ${describeCause(error, silenceMs)}`, { cause: error });
      }
      await delay(pausesMs[attempt], undefined, { signal });
    }
  }
}

/**
 * Returns a URL without its login and query, which may be secret.
 * @param {URL} url
 */
export function describeUrl({ origin, pathname }) {
  return `${origin}${pathname}`;
}

/** @param {Error} error */
function codeOf(error) {
  return 'code' in error ? String(error.code) : '';
}

const cut = /^(ECONNRESET|UND_ERR_(SOCKET|RES_CONTENT_LENGTH_MISMATCH|PRX_CONN))$/;
const silent = /^UND_ERR_(HEADERS|BODY)_TIMEOUT$/;
const unreachable = /^(ECONN\w+|ETIMEDOUT|EPIPE|EAI_AGAIN|E(NET|HOST)UNREACH|UND_ERR_CONNECT_TIMEOUT)$/;

/** @param {Error} error */
function isTemporary(error) {
  if (error instanceof StatusError) return error.isTemporary;
  // undici has the status of a proxy's answer only in its message.
  return error.message.startsWith('Proxy response (5') || [cut, silent, unreachable].some((codes) => codes.test(codeOf(error)));
}

/**
 * @param {Error} error
 * @param {number} silenceMs
 */
function describeCause(error, silenceMs) {
  const code = codeOf(error);
  if (cut.test(code)) return `the connection was cut (${code})`;
  if (silent.test(code)) return `no answer for ${silenceMs / 1000} s`;
  if (/SELF_SIGNED|^UNABLE_TO_/.test(code)) return `${error.message} (name your company's CA file in NODE_EXTRA_CA_CERTS)`;
  // The error has no message if several addresses of a host have failed.
  return error.message || code;
}
