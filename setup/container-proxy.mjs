// @ts-check
import { isLoopback, proxyVariables } from '../config/proxy.mjs';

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
