// @ts-check
/** Reads the proxy variables as Go does, so that set-up's own downloads take the same way as those of its builds. */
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
function isLoopback({ hostname }) {
  return /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname);
}

/**
 * Returns what a container needs to use this host's proxy: flags of `docker run`, its standard input, and the first line of its script.
 * `--env` would not do, because an image made from the container would keep the proxy and its password.
 * @param {NodeJS.ProcessEnv} [env]
 * @param {string} [os] as in process.platform
 */
export function proxyForContainer(env, os = process.platform) {
  const variables = proxyVariables(env);
  const flags = new Set(['--interactive']);
  for (const name of /** @type {const} */ (['http_proxy', 'https_proxy'])) {
    const proxy = variables[name] ?? '';
    if (!URL.canParse(proxy) || !isLoopback(new URL(proxy))) continue;
    // A container has a loopback of its own, and on macOS so has the engine's virtual machine.
    if (os === 'linux') flags.add('--network=host');
    else variables[name] = Object.assign(new URL(proxy), { hostname: 'host.docker.internal' }).href;
  }
  const lines = Object.entries(variables).map(([name, value]) => `${name}=${value.replaceAll('\n', ',')}\n`);
  return { flags: [...flags], input: lines.join(''), firstLine: 'while read -r variable; do export "$variable"; done' };
}
