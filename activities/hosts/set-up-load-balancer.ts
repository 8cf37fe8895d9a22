import {
  configureBalancerScript,
  findHolderScript,
  installBalancerScript,
  lookForBalancerScript,
} from '../../domain/hosts/balancer-scripts.ts';
import { chooseLinks, parseBalancerLook, type BalancerLook } from '../../domain/hosts/balancer-state.ts';
import { balancerPaths } from '../../domain/hosts/balancer-units.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { renderKeepalivedConfig } from '../../domain/hosts/keepalived-config.ts';
import { readSlots, renderHaproxyConfig, renderHaproxyServerState, type SlotAssignment } from '../../domain/network/haproxy-config.ts';
import type { HostAndPort } from '../../domain/network/reach.ts';
import { LoadBalancerError } from '../haproxy/errors.ts';
import { untilAllEnded } from '../runtime/until-all-ended.ts';
import type { RunOnHost } from './run-on-host.ts';
import { EndpointError } from './errors.ts';

const lookTimeoutMs = 10_000;
const changeTimeoutMs = 45_000;
const installTimeoutMs = 4 * 60_000;

/** A reachable host of a load balancer, with the result of inspecting it. */
export type Carrier = { readonly host: Host; readonly look: BalancerLook };

export async function lookAtCarrier(run: RunOnHost, host: Host, signal: AbortSignal): Promise<Carrier> {
  const { stdout } = await run(host, 'looking for a load balancer', lookForBalancerScript, { signal, timeoutMs: lookTimeoutMs });
  return { host, look: parseBalancerLook(stdout) };
}

/**
 * Installs and starts HAProxy and keepalived on the hosts that lack them. Existing backends are kept.
 * @throws LoadBalancerError | EndpointError, before starting the load balancer, if a host cannot take the virtual IP address or another machine uses it
 */
export async function setUpCarriers(request: {
  readonly run: RunOnHost;
  readonly carriers: readonly Carrier[];
  /** Addresses of all hosts of the load balancer, in order of preference. */
  readonly addresses: readonly string[];
  readonly endpoint: HostAndPort;
  readonly virtualRouterID: number;
  readonly signal: AbortSignal;
}): Promise<void> {
  const { run, addresses, endpoint, virtualRouterID, signal } = request;
  const isAlone = addresses.length === 1;
  const carriers = request.carriers.map(({ host, look }) => {
    const address = nodeAddress(host);
    const links = chooseLinks(look, { address, virtualAddress: endpoint.host });
    if (typeof links === 'string') {
      throw new LoadBalancerError(
        `host ${host.name} cannot run the load balancer: ${links}. Nothing was changed on any host. If its network has changed: slipway host check ${host.name}`,
      );
    }
    return { host, look, links, address };
  });
  await untilAllEnded(
    carriers.map(async ({ host, look }) => {
      const missing = look.missing.filter((name) => !isAlone || name !== 'keepalived');
      if (missing.length > 0) {
        await run(host, `installing ${missing.join(', ')}`, installBalancerScript(missing, host.packageRepository), {
          signal,
          timeoutMs: installTimeoutMs,
        });
      }
    }),
  );
  const [first] = carriers;
  if (first !== undefined && !carriers.some(({ look }) => look.active)) await requireUnused(run, first, endpoint.host, signal);
  // Sets the load balancer hosts up one after the other, so that the first one takes the virtual address.
  // Running hosts come first, because a new host would take the address too if its peer did not yet send it VRRP packets.
  for (const { host, look, links, address } of carriers.toSorted((a, b) => Number(b.look.active) - Number(a.look.active))) {
    const keepalived = renderKeepalivedConfig({
      virtualAddress: endpoint.host,
      port: endpoint.port,
      virtualRouterID,
      hosts: addresses,
      own: { address, interface: links.own },
      interface: links.virtual,
    });
    const script = configureBalancerScript({
      ...renderHaproxyFiles(endpoint.port, readSlots(look.config)),
      keepalived: isAlone ? undefined : keepalived,
      virtualAddress: endpoint.host,
      interface: links.virtual,
    });
    await run(host, 'starting the load balancer', script, { signal, timeoutMs: changeTimeoutMs });
  }
}

/** @throws EndpointError if this host has the address, or sees a device that has it */
export async function requireUnused(run: RunOnHost, { host, look }: Carrier, address: string, signal: AbortSignal): Promise<void> {
  const { stdout } = await run(host, 'checking whether the address is in use', findHolderScript(address), {
    signal,
    timeoutMs: lookTimeoutMs,
  });
  const isOwn = look.links.some((link) => link.address === address);
  if (stdout.trim() === '' && !isOwn) return;
  const user = isOwn ? `host ${host.name}` : `the device with the MAC address ${stdout.trim()}, as seen from host ${host.name}`;
  throw new EndpointError(
    `the address ${address} is already in use by ${user}. No load balancer was started. Free the address, or choose an unused one outside the DHCP range`,
  );
}

/** Returns the IP address at which the cluster's other hosts reach the given host. */
export function nodeAddress({ name, facts }: Host): string {
  if (facts === undefined) {
    throw new LoadBalancerError(
      `host ${name} was never checked: its address is not known. Nothing was changed. Run: slipway host check ${name}`,
    );
  }
  return facts.nodeAddress;
}

/** Returns the configuration and server state with which HAProxy starts. */
export function renderHaproxyFiles(
  frontendPort: number,
  slots: SlotAssignment,
): { readonly haproxy: string; readonly serverState: string } {
  return {
    haproxy: renderHaproxyConfig({ frontendPort, slots, paths: balancerPaths, askedLocally: true }),
    serverState: renderHaproxyServerState(slots),
  };
}
