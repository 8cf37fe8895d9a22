import { z } from 'zod';
import { DEFAULT_OPENSTACK_CIDR, type OpenStackParameters } from '../../api/openstack-parameters.ts';
import type { ProvisionerAnswer, ProvisionerRequest } from '../../api/provisioner-protocol.ts';
import { ensure, findAll, remove, select, withID, type Client, type ResourceKind } from './client.ts';
import { ensureFloatingIP, ensurePort, findFloatingIPs, listFloatingIPs, ofCluster, type Owner } from './ownership.ts';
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

type Prepared = Omit<ProvisionerAnswer<'PrepareRequest'>, 'apiVersion' | 'kind'>;

/** Makes what the machines of a cluster share. A repeated request has the same parameters, so each change then puts something back. */
export async function prepare(client: Client, request: PrepareRequest, parameters: OpenStackParameters): Promise<Prepared> {
  const former = sharedSchema.safeParse(request.shared).data;
  if (former === undefined || request.coming !== undefined) return ensureShared(client, request, { parameters, former });
  const { name } = ofCluster(request);
  // A second network would cut new machines off from the running ones.
  if (managesNetwork(parameters) && request.machines?.length) {
    for (const kind of ['network', 'subnet'] as const) {
      if ((await findAll(client, kind, { name })).includes(former[kind])) continue;
      throw new Error(
        `the cluster's ${kind} ${former[kind]} has lost its name. Give it back: openstack ${kind} set --name ${name} ${former[kind]}`,
      );
    }
  }
  const mended = new Set<string>();
  const noting = async <T>(command: string, names: readonly string[], work: Promise<T>): Promise<T> => {
    const result = await work;
    if (/ (create|set|add subnet)$/.test(command)) mended.add(`put back what was missing: openstack ${[command, ...names].join(' ')}`);
    return result;
  };
  const watched: Client = {
    ...client,
    run: (command, flags, ...names) => noting(command, names, client.run(command, flags, ...names)),
    read: (schema, command, flags, ...names) => noting(command, names, client.read(schema, command, flags, ...names)),
  };
  return { ...(await ensureShared(watched, request, { parameters, former })), mended: [...mended].slice(0, 20) };
}

const managesNetwork = ({ network, subnet }: OpenStackParameters): boolean => network === undefined && subnet === undefined;

/** Makes network, router, security groups, server groups and the endpoint's port, unless they exist. */
async function ensureShared(
  client: Client,
  request: PrepareRequest,
  { parameters, former }: { readonly parameters: OpenStackParameters; readonly former: z.output<typeof sharedSchema> | undefined },
): Promise<Prepared> {
  const owner = ofCluster(request);
  const external = await findExternalNetwork(client, parameters);
  const { network, subnet, cidr } = managesNetwork(parameters)
    ? await makeNetwork(client, owner, parameters, external)
    : await findNetwork(client, parameters);
  const floatingNetwork = parameters.floatingIPs === false ? undefined : external;

  const securityGroups = await ensureSecurityGroups(client, request, { parameters, cidr, known: former?.securityGroups });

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
  const { host: used } = request.endpoint;
  const fixedIP = (used && former?.virtualAddress) ?? parameters.endpointFixedIP;
  // The endpoint's Neutron port is attached to no server. It reserves keepalived's virtual IP address and carries the floating IP.
  const port = await ensurePort(client, owner, async () => ({
    network,
    'fixed-ip': `subnet=${subnet}${fixedIP === undefined ? '' : `,ip-address=${fixedIP}`}`,
    'security-group': securityGroups['all'],
    tag: parameters.tags,
  }));
  const { address: virtualAddress } = port;
  const answer = (host: string): Prepared => ({ shared: { ...shared, virtualAddress }, endpoint: { host, virtualAddress } });
  const from = used === undefined ? floatingNetwork : (former?.floatingNetwork ?? external);
  if (from === undefined || used === virtualAddress) return answer(used ?? virtualAddress);
  const floating = { owner, port: port.id, network: from, address: used ?? parameters.endpointFloatingIP, tags: parameters.tags };
  const isLost = used !== undefined && !(await listFloatingIPs(client)).some(({ address }) => address === used);
  return ensureFloatingIP(client, floating).then(answer, (error: unknown) => {
    if (!isLost) throw error;
    // Neutron's default policy lets only an administrator choose a floating IP's address.
    const problem = `the floating IP ${used} is deleted, and OpenStack does not give it back. Its administrator can allocate it to the project again`;
    return { shared: { ...shared, virtualAddress }, problems: [problem] };
  });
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
export async function cleanUp(client: Client, request: CleanUpRequest) {
  const owner = ofCluster(request);
  let foundNothing = true;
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
    const own = groups.filter(({ Name }) => Name.startsWith(`${owner.name}-`)).map(({ ID }) => ID);
    // Each prepared cluster has groups, and they are removed last.
    foundNothing &&= own.length === 0;
    await remove(client, kind, own);
  }
  return { foundNothing };
}
