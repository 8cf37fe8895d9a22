// @ts-check
/** HTTP downloads with proxy, redirects and retries. Node's own proxy support ignores networks in no_proxy (ADR 45). */
import http from 'node:http';
import https from 'node:https';
import { isIP } from 'node:net';
import { unescape } from 'node:querystring';
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from 'node:tls';
import { findProxy } from './proxy.mjs';
import { stopping } from './run-command.mjs';

/** Milliseconds before the second and the third attempt. */
const pausesMs = [500, 2000];
const mostRedirects = 10;

/** A file cannot be downloaded. The message has the URL and the cause. */
export class DownloadError extends Error {
  /** @override */ name = 'DownloadError';
}

/** The server or the proxy has answered, but not with the file. */
class StatusError extends Error {
  /** @param {http.IncomingMessage} answer */
  constructor({ statusCode = 0, statusMessage = '' }) {
    super(`${statusCode} ${statusMessage}`.trim());
    this.isTemporary = statusCode >= 500 || statusCode === 408 || statusCode === 429;
  }
}

/**
 * Requests a URL, and passes the answer to `read`. After a temporary failure, also in the middle of the body, it starts again.
 * @template T
 * @param {URL} url
 * @param {{silenceMs: number, read: (body: http.IncomingMessage) => Promise<T>}} options `silenceMs` limits each wait for data, so a slow
 *   download may take any time
 * @returns {Promise<T>}
 * @throws {DownloadError}
 */
export async function download(url, { silenceMs, read }) {
  for (let attempt = 0; ; attempt += 1) {
    let at = url;
    /** @type {URL | undefined} */
    let proxy;
    try {
      for (let redirects = 0; redirects <= mostRedirects; redirects += 1) {
        proxy = findProxy(at);
        const answer = await get(at, proxy, silenceMs);
        if (answer.statusCode === 200) return await read(answer);
        answer.destroy();
        at = followRedirect(at, answer);
      }
      throw new RangeError(`more than ${mostRedirects} redirects`);
    } catch (error) {
      stopping.throwIfAborted();
      if (!(error instanceof Error) || codeOf(error) === 'ENOSPC') throw error;
      if (attempt === pausesMs.length || !isTemporary(error)) {
        const way = `${at.origin === url.origin ? '' : `, redirected to ${at.origin}`}${proxy ? `, through the proxy ${proxy.host}` : ''}`;
        throw new DownloadError(`${describeUrl(url)}${way}: ${describeCause(error)}`, { cause: error });
      }
      await delay(pausesMs[attempt], undefined, { signal: stopping });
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

/**
 * @param {URL} from
 * @param {http.IncomingMessage} answer
 */
function followRedirect(from, answer) {
  const { location } = answer.headers;
  if (location === undefined) throw new StatusError(answer);
  const to = new URL(location, from);
  // A checksum proves nothing if it travels without TLS beside its file.
  if (to.protocol !== 'https:' && to.protocol !== from.protocol) throw new RangeError(`it redirects to ${to.origin}, which is not HTTPS`);
  return to.origin === from.origin ? Object.assign(to, { username: from.username, password: from.password }) : to;
}

/**
 * @param {URL} url
 * @param {URL | undefined} proxy
 * @param {number} timeout
 */
async function get(url, proxy, timeout) {
  const path = `${url.pathname}${url.search}`;
  const headers = { host: url.host, 'user-agent': 'slipway', ...login('authorization', url) };
  if (proxy === undefined) return await send(url, { path, headers, timeout });
  const proxyLogin = login('proxy-authorization', proxy);
  if (url.protocol === 'http:') return await send(proxy, { path: `${url.origin}${path}`, headers: { ...headers, ...proxyLogin }, timeout });

  const host = `${url.hostname}:${url.port || 443}`;
  const tunnel = await send(proxy, { method: 'CONNECT', path: host, headers: { host, ...proxyLogin }, timeout });
  const socket = tunnel.socket.setTimeout(0);
  if (tunnel.statusCode !== 200) {
    socket.destroy();
    throw new StatusError(tunnel);
  }
  const createConnection = () => connect({ socket, host: url.hostname, servername: serverName(url) }).setTimeout(timeout);
  return await send(url, { path, headers, timeout, createConnection });
}

/**
 * @param {URL} server
 * @param {http.RequestOptions & {timeout: number}} options
 * @returns {Promise<http.IncomingMessage>}
 */
function send(server, options) {
  const { request } = server.protocol === 'https:' ? https : http;
  return new Promise((resolve, reject) => {
    const sent = request(server.origin, { ...options, servername: serverName(server), signal: stopping });
    /** @type {http.IncomingMessage | undefined} */
    let answer;
    const silence = Object.assign(new Error(`no answer for ${options.timeout / 1000} s`), { code: 'ETIMEDOUT' });
    sent.on('timeout', () => (answer ?? sent).destroy(silence));
    sent.on('response', (response) => resolve((answer = response)));
    sent.on('connect', resolve).on('error', reject).end();
  });
}

/** Returns the name for TLS, which allows no address there. @param {URL} url */
function serverName({ hostname }) {
  return isIP(hostname) === 0 ? hostname : '';
}

/**
 * @param {string} header
 * @param {URL} url
 */
function login(header, { username, password }) {
  return username === '' ? {} : { [header]: `Basic ${Buffer.from(unescape(`${username}:${password}`)).toString('base64')}` };
}

/** @param {Error} error */
function codeOf(error) {
  return 'code' in error ? String(error.code) : '';
}

/** @param {Error} error */
function isTemporary(error) {
  if (error instanceof StatusError) return error.isTemporary;
  return /^(ECONN\w+|ETIMEDOUT|EPIPE|EAI_AGAIN|E(NET|HOST)UNREACH|ERR_STREAM_PREMATURE_CLOSE)$/.test(codeOf(error));
}

/** @param {Error} error */
function describeCause(error) {
  const code = codeOf(error);
  if (code === 'ECONNRESET') return 'the connection was cut (ECONNRESET)';
  if (/SELF_SIGNED|^UNABLE_TO_/.test(code)) return `${error.message} (name your company's CA file in NODE_EXTRA_CA_CERTS)`;
  // The error has no message if several addresses of a host have failed.
  return error.message || code;
}
