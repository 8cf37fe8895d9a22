// @ts-check
/**
 * Reads the proxy variables as Go does, so that all of Slipway's programs take the same way as helm and set-up's builds.
 * Node and undici would ignore networks in no_proxy, and would send requests for this host to the proxy.
 */
import { BlockList, isIP } from 'node:net';

const names = /** @type {const} */ (['http_proxy', 'https_proxy', 'no_proxy']);

/**
 * Returns the proxy variables that are set, in the only form that apt reads: named in lower case, and with a scheme.
 * @param {NodeJS.ProcessEnv} [env]
 * @returns {Partial<Record<typeof names[number], string>>}
 */
export function proxyVariables(env = process.env) {
  return Object.fromEntries(
    names.flatMap((name) => {
      const value = (env[name] || env[name.toUpperCase()] || '').trim();
      if (value === '') return [];
      return [[name, name === 'no_proxy' || value.includes('://') ? value : `http://${value}`]];
    }),
  );
}

/**
 * Returns the proxy for a URL, or undefined for a direct connection.
 * @param {URL} url
 * @param {NodeJS.ProcessEnv} [env]
 * @throws {RangeError} if the variable names no HTTP proxy. The message omits its value, which may hold a password
 */
export function findProxy(url, env) {
  const name = url.protocol === 'https:' ? 'https_proxy' : 'http_proxy';
  const { [name]: proxy, no_proxy: exceptions = '' } = proxyVariables(env);
  if (proxy === undefined || isLoopback(url)) return undefined;
  if (exceptions.split(/[\s,]+/).some((entry) => covers(entry.toLowerCase(), url))) return undefined;
  if (!/^https?:/i.test(proxy) || !URL.canParse(proxy)) throw new RangeError(`${name} must have the form http://[USER:PASSWORD@]HOST:PORT`);
  return new URL(proxy);
}

/**
 * True if an entry of no_proxy covers a URL. An entry is `*`, a network, or a domain or address with an optional port.
 * @param {string} entry
 * @param {URL} url
 */
function covers(entry, { hostname, port, protocol }) {
  const [, network = '', bits = ''] = /^([\d.]+)\/([12]?\d|3[0-2])$/.exec(entry) ?? [];
  if (isIP(network) === 4) {
    const list = new BlockList();
    list.addSubnet(network, Number(bits));
    return list.check(hostname);
  }
  const ending = `.${entry.replace(/^\*?\./, '')}`;
  return (
    entry === '*' || [`.${hostname}`, `.${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`].some((name) => name.endsWith(ending))
  );
}

/** @param {URL} url */
export function isLoopback({ hostname }) {
  return /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname);
}

export const loopback = ['localhost', '127.0.0.1', '::1'];

/**
 * Adds this host to the proxy exceptions, for programs and libraries that would not exempt it.
 * Sets both no_proxy and NO_PROXY, because many programs read only one of them.
 * @param {NodeJS.ProcessEnv} env
 */
export function exemptThisHost(env) {
  const given = {
    no_proxy: env['no_proxy'] || env['NO_PROXY'],
    NO_PROXY: env['NO_PROXY'] || env['no_proxy'],
    no_grpc_proxy: env['no_grpc_proxy'],
  };
  for (const [name, value] of Object.entries(given)) {
    // Without no_grpc_proxy, the gRPC client uses no_proxy.
    if (name === 'no_grpc_proxy' && (value ?? '') === '') continue;
    env[name] = withHosts(value, loopback);
  }
}

/**
 * Adds hosts to a value of no_proxy.
 * @param {string | undefined} value
 * @param {readonly string[]} hosts
 */
export function withHosts(value, hosts) {
  const there = (value ?? '')
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '');
  return [...there, ...hosts.filter((host) => !there.includes(host))].join(',');
}
