import { isIPv4 } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { loopback, withHosts } from '../../config/proxy.mjs';

/** Proxy variables of the environment, in the order in which the gRPC client reads them. */
const proxyVariables = ['grpc_proxy', 'https_proxy', 'http_proxy'] as const;
const exceptionVariables = ['no_grpc_proxy', 'no_proxy'] as const;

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
