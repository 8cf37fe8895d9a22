import { isIPv4 } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';

export const loopback = ['localhost', '127.0.0.1', '::1'];

/** Proxy variables of the environment, in the order in which the gRPC client reads them. */
const proxyVariables = ['grpc_proxy', 'https_proxy', 'http_proxy'] as const;
const exceptionVariables = ['no_grpc_proxy', 'no_proxy'] as const;

/**
 * Adds this host to the proxy exceptions of this process and its children. Sets both no_proxy and NO_PROXY, because many programs read only
 * one of them.
 */
export function exemptThisHost(env: NodeJS.ProcessEnv): void {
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

/** Returns an environment in which gRPC uses no proxy for a server on this host. HTTP requests are not affected. */
export function exemptServer(env: NodeJS.ProcessEnv, address: string): NodeJS.ProcessEnv {
  const host = hostOf(address);
  if (!isThisHost(host)) return env;
  return { ...env, no_grpc_proxy: withHosts(env['no_grpc_proxy'] || env['no_proxy'], [...loopback, host]) };
}

/** Returns whether a name or address belongs to this host. */
export function isThisHost(host: string): boolean {
  if (host === 'localhost' || host.endsWith('.localhost') || host === '::1' || (isIPv4(host) && host.startsWith('127.'))) return true;
  if (host.toLowerCase() === hostname().toLowerCase()) return true;
  return Object.values(networkInterfaces()).some((addresses = []) => addresses.some(({ address }) => address === host));
}

/** Returns the proxy that is used for a server, without the credentials in its address; undefined if there is none. */
export function findProxy(
  address: string,
  env: NodeJS.ProcessEnv = process.env,
): { readonly variable: string; readonly proxy: string } | undefined {
  const host = hostOf(address);
  const variable = proxyVariables.find((name) => (env[name] ?? '') !== '');
  const value = variable === undefined ? '' : (env[variable] ?? '');
  if (variable === undefined || isThisHost(host) || !URL.canParse(value)) return undefined;
  const exceptions = exceptionVariables.map((name) => env[name] ?? '').find((text) => text !== '');
  if (exceptions?.split(',').some((name) => host.endsWith(name)) === true) return undefined;
  return { variable, proxy: new URL(value).host };
}

export function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(':')).replace(/^\[|\]$/g, '');
}

function withHosts(value: string | undefined, hosts: readonly string[]): string {
  const there = (value ?? '')
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '');
  return [...there, ...hosts.filter((host) => !there.includes(host))].join(',');
}
