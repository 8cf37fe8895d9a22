// @ts-check
/** Sends HTTP requests to other hosts. Use it instead of the global `fetch`, which ignores the proxy variables. */
import { unescape } from 'node:querystring';
import { findProxy } from './proxy.mjs';

const mostRedirects = 10;

/** @typedef {import('undici').Dispatcher.ResponseData} Answer */

/**
 * @typedef {object} Request
 * @property {number} silenceMs limit of each wait for data, so that a slow transfer may take any time
 * @property {string} [method]
 * @property {Readonly<Record<string, string>>} [headers]
 * @property {string} [body]
 * @property {AbortSignal} [signal]
 * @property {boolean} [followsRedirects] a login follows a redirect only to the same site
 * @property {(origin: URL, proxy: URL | undefined) => void} [onRoute] is called for the first request, and for each redirect
 */

/**
 * Sends a request, with the login that its URL has. The caller must read the answer's body, or call its `dump`.
 * The body is not decompressed, because a mirror may mark a .tar.gz as encoded.
 * @param {URL} url
 * @param {Request} request
 * @returns {Promise<Answer>}
 */
export async function sendRequest(url, { silenceMs, followsRedirects = false, onRoute, headers, ...options }) {
  // Imports undici lazily, because few commands need it, and set-up starts before it is installed.
  const { Agent, Pool, ProxyAgent, buildConnector, interceptors, request } = await import('undici');
  const limits = { headersTimeout: silenceMs, bodyTimeout: silenceMs };
  const agent = new Agent({
    factory(origin) {
      const proxy = findProxy(new URL(origin));
      if (proxy === undefined) return new Pool(origin);
      const connect = buildConnector({ allowH2: false });
      return new ProxyAgent({
        uri: proxy.origin,
        headers: basicLogin('proxy-authorization', proxy),
        // undici would send a proxy's IP address as the name for TLS, which Node refuses.
        clientFactory: (at) => new Pool(at, { ...limits, connect: (to, done) => connect({ ...to, servername: '' }, done) }),
      });
    },
  });
  const checked = agent.compose((dispatch) => (hop, handler) => {
    const to = new URL(String(hop.origin));
    // A checksum or a manifest proves nothing once it has travelled without TLS.
    if (to.protocol !== 'https:' && to.protocol !== url.protocol) throw new RangeError(`it redirects to ${to.origin}, which is not HTTPS`);
    onRoute?.(to, findProxy(to));
    return dispatch(hop, handler);
  });
  const redirects = interceptors.redirect({ maxRedirections: mostRedirects, throwOnMaxRedirect: true });
  try {
    return await request(`${url.origin}${url.pathname}${url.search}`, {
      ...options,
      ...limits,
      headers: { 'user-agent': 'slipway', ...basicLogin('authorization', url), ...headers },
      dispatcher: followsRedirects ? checked.compose(redirects) : checked,
    });
  } finally {
    // The agent closes its connections once the body has been read.
    agent.close().catch(() => undefined);
  }
}

/**
 * Returns the `proxyEnv` for an agent of node:http or node:https that connects to one server.
 * @param {URL} url
 */
export function proxyEnvFor(url) {
  const proxy = findProxy(url)?.href;
  return { http_proxy: proxy, https_proxy: proxy };
}

/**
 * @param {string} header
 * @param {URL} url
 * @returns {Record<string, string>}
 */
function basicLogin(header, { username, password }) {
  if (username === '' && password === '') return {};
  return { [header]: `Basic ${Buffer.from(unescape(`${username}:${password}`)).toString('base64')}` };
}
