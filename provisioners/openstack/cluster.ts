import { z } from 'zod';
import { DEFAULT_OPENSTACK_CIDR, type OpenStackParameters } from '../../api/openstack-parameters.ts';
import type { ProvisionerAnswer, ProvisionerRequest } from '../../api/provisioner-protocol.ts';
import { ensure, findAll, remove, select, withID, type Client, type ResourceKind } from './client.ts';
import { ensureFloatingIP, ensurePort, findFloatingIPs, ofCluster, type Owner } from './ownership.ts';
import { ensureSecurityGroups } from './security-groups.ts';

type PrepareRequest = Extract<ProvisionerRequest, { kind: 'PrepareRequest' }>;
type CleanUpRequest = Extract<ProvisionerRequest, { kind: 'CleanUpRequest' }>;

/**
 * Schema of the OpenStack resources that all machines of a cluster share. The maps hold IDs by machine role; the security group "all"
 * applies to every machine but the bastion.
 */
export const sharedSchema = z.object({
  network: z.string(),
  subnet: z.string(),
  /** Network from which machines get floating IPs; undefined if they get none. */
  floatingNetwork: z.string().optional(),
  /** Network of the bastion's floating IP. */
  bastionNetwork: z.string().optional(),
  securityGroups: z.record(z.string(), z.string()),
  serverGroups: z.record(z.string(), z.string()),
  /** IP address of the Neutron port that is reserved for the cluster's API endpoint. */
  virtualAddress: z.string().optional(),
});

/** Makes what the machines of a cluster share: network, router, security groups, server groups and the endpoint's port. */
export async function prepare(
  client: Client,
  request: PrepareRequest,
  parameters: OpenStackParameters,
): Promise<Pick<ProvisionerAnswer<'PrepareRequest'>, 'shared' | 'endpoint'>> {
  const owner = ofCluster(request);
  const external = await findExternalNetwork(client, parameters);
  const isManaged = parameters.network === undefined && parameters.subnet === undefined;
  const { network, subnet, cidr } = isManaged
    ? await makeNetwork(client, owner, parameters, external)
    : await findNetwork(client, parameters);
  const floatingNetwork = parameters.floatingIPs === false ? undefined : external;

  const securityGroups = await ensureSecurityGroups(client, request, { parameters, cidr });

  const serverGroups: Record<string, string> = {};
  for (const role of ['control-plane', ...(request.endpoint === undefined ? [] : ['load-balancer'])]) {
    const policy = parameters.serverGroupPolicy ?? 'soft-anti-affinity';
    serverGroups[role] = await ensure(client, 'server group', `${owner.name}-${role}`, { policy });
  }

  const shared: z.input<typeof sharedSchema> = {
    network,
    subnet,
    floatingNetwork,
    bastionNetwork: request.hasBastion === true ? external : undefined,
    securityGroups,
    serverGroups,
  };
  if (request.endpoint === undefined) return { shared };
  // The endpoint's Neutron port is attached to no server. It reserves keepalived's virtual IP address and carries the floating IP.
  const port = await ensurePort(client, owner, async () => ({
    network,
    'fixed-ip': `subnet=${subnet}${parameters.endpointFixedIP === undefined ? '' : `,ip-address=${parameters.endpointFixedIP}`}`,
    'security-group': securityGroups['all'],
    tag: parameters.tags,
  }));
  const host =
    floatingNetwork === undefined
      ? port.address
      : await ensureFloatingIP(client, {
          owner,
          port: port.id,
          network: floatingNetwork,
          address: parameters.endpointFloatingIP,
          tags: parameters.tags,
        });
  return { shared: { ...shared, virtualAddress: port.address }, endpoint: { host, virtualAddress: port.address } };
}

/** Returns the named external network, else the cloud's only one; undefined if there is none. */
async function findExternalNetwork(client: Client, { externalNetwork }: OpenStackParameters): Promise<string | undefined> {
  if (externalNetwork === false) return undefined;
  if (externalNetwork !== undefined) return select(client, 'network', externalNetwork, { external: true });
  const found = await findAll(client, 'network', {}, { external: true });
  if (found.length > 1) throw new Error(`the cloud has several external networks; set externalNetwork to one of ${found.join(', ')}`);
  return found[0];
}

type Network = { readonly network: string; readonly subnet: string; readonly cidr: string };

async function findNetwork(client: Client, parameters: OpenStackParameters): Promise<Network> {
  const network = parameters.network === undefined ? undefined : await select(client, 'network', parameters.network);
  const subnet = await select(client, 'subnet', parameters.subnet ?? {}, { network, 'ip-version': 4 });
  const found = await client.read(withID.extend({ network_id: z.string(), cidr: z.string() }), 'subnet show', {}, subnet);
  return { network: found.network_id, subnet: found.id, cidr: found.cidr };
}

async function makeNetwork(client: Client, owner: Owner, parameters: OpenStackParameters, external: string | undefined): Promise<Network> {
  const { cidr = DEFAULT_OPENSTACK_CIDR, mtu, dnsNameservers, allocationPools } = parameters;
  const marks = { description: owner.description, tag: parameters.tags };
  const network = await ensure(client, 'network', owner.name, { ...marks, mtu });
  const subnet = await ensure(client, 'subnet', owner.name, {
    ...marks,
    network,
    'subnet-range': cidr,
    'dns-nameserver': dnsNameservers,
    'allocation-pool': allocationPools?.map(({ start, end }) => `start=${start},end=${end}`),
  });
  if ((parameters.router ?? external) !== undefined && (await findRouters(client, network)).length === 0) {
    const router =
      parameters.router === undefined
        ? await ensure(client, 'router', owner.name, { ...marks, 'external-gateway': external })
        : await select(client, 'router', parameters.router);
    await client.run('router add subnet', {}, router, subnet);
  }
  return { network, subnet, cidr };
}

/** Returns the routers that are attached to a network, each with its port there. */
async function findRouters(client: Client, network: string): Promise<readonly { readonly router: string; readonly port: string }[]> {
  const ports = await client.read(z.array(z.object({ ID: z.string(), 'Device Owner': z.string() })), 'port list', { network, long: true });
  const interfaces = ports.filter((port) => /^network:(router_interface|ha_router_replicated_interface)/.test(port['Device Owner']));
  return Promise.all(
    interfaces.map(async ({ ID }) => ({
      port: ID,
      router: (await client.read(z.object({ device_id: z.string() }), 'port show', {}, ID)).device_id,
    })),
  );
}

/** Removes a cluster's shared OpenStack resources. It finds them by name, so it also removes what a failed `prepare` left behind. */
export async function cleanUp(client: Client, request: CleanUpRequest): Promise<void> {
  const owner = ofCluster(request);
  const removeOwn = async (kind: ResourceKind): Promise<void> => remove(client, kind, await findAll(client, kind, { name: owner.name }));
  await remove(client, 'floating ip', await findFloatingIPs(client, owner));
  await removeOwn('port');
  for (const network of await findAll(client, 'network', { name: owner.name })) {
    for (const { router, port } of await findRouters(client, network)) await client.run('router remove port', {}, router, port);
    await remove(client, 'network', [network]);
  }
  await removeOwn('router');
  for (const kind of ['security group', 'server group'] as const) {
    const groups = await client.read(z.array(z.object({ ID: z.string(), Name: z.string() })), `${kind} list`, {});
    await remove(
      client,
      kind,
      groups.filter(({ Name }) => Name.startsWith(`${owner.name}-`)).map(({ ID }) => ID),
    );
  }
}
