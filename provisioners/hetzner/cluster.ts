import { generateKeyPairSync } from 'node:crypto';
import { z } from 'zod';
import type { ProvisionerRequest } from '../../api/provisioner-protocol.ts';
import { toSelector, type Api, type Labels, type Resource } from './api.ts';
import type { HetznerParameters } from './parameters.ts';
import { ensureFirewall } from './firewall.ts';

type PrepareRequest = Extract<ProvisionerRequest, { kind: 'PrepareRequest' }>;

/** IDs of what a cluster's servers share. */
export const sharedSchema = z.object({ network: z.number(), firewall: z.number(), placementGroup: z.number(), sshKey: z.number() });

export const ROLE_LABEL = 'slipway-role';

export async function prepareCluster(api: Api, request: PrepareRequest, parameters: HetznerParameters) {
  const { tags, cluster } = request;
  const { location, network: range, sshNetworks } = parameters;
  const name = `slipway-${cluster.name}`;
  const subnets = [{ type: 'cloud', ip_range: range, network_zone: await api.findNetworkZone(location) }];
  const network = await api.ensure('networks', tags, { name, ip_range: range, subnets });
  const shared = {
    network: network.id,
    firewall: await ensureFirewall(api, tags, name, sshNetworks),
    placementGroup: (await api.ensure('placement_groups', tags, { name, type: 'spread' })).id,
    sshKey: (await api.ensure('ssh_keys', tags, { name, public_key: makeUnusedKey() })).id,
  };
  if (request.endpoint === undefined) return { shared };
  const { apiServerPort: port } = cluster;
  const http = { domain: null, path: '/readyz', status_codes: ['200'], tls: true };
  const health = { protocol: 'http', port, interval: 3, timeout: 2, retries: 2, http };
  const selector = toSelector({ ...tags, [ROLE_LABEL]: 'control-plane' });
  const balancer = await api.ensure('load_balancers', tags, {
    name,
    location,
    load_balancer_type: parameters.loadBalancerType,
    network: network.id,
    services: [{ protocol: 'tcp', listen_port: request.endpoint.port, destination_port: port, proxyprotocol: false, health_check: health }],
    targets: [{ type: 'label_selector', label_selector: { selector }, use_private_ip: true }],
  });
  return { shared, endpoint: { host: requireAddress(balancer) } };
}

export async function cleanUpCluster(api: Api, tags: Labels): Promise<void> {
  for (const collection of ['load_balancers', 'firewalls', 'placement_groups', 'ssh_keys', 'networks'] as const) {
    await api.remove(collection, tags);
  }
}

export function requireAddress({ id, public_net: net }: Resource): string {
  if (net?.ipv4?.ip) return net.ipv4.ip;
  throw new Error(`Hetzner has given the resource ${id} no public IPv4 address`);
}

/** Returns a public key whose private key nobody has. A server without a key gets an expired password for root, which blocks each login. */
function makeUnusedKey(): string {
  const type = 'ssh-ed25519';
  const point = Buffer.from(generateKeyPairSync('ed25519').publicKey.export({ format: 'jwk' }).x ?? '', 'base64url');
  const blob = Buffer.concat([Buffer.from(type), point].flatMap((part) => [Buffer.from([0, 0, 0, part.length]), part]));
  return `${type} ${blob.toString('base64')}`;
}
