import { z } from 'zod';
import type { Cloud } from './cloud.ts';

const named = { id: z.string(), name: z.string() };
const address = z.object({ ip_address: z.string() });
const links = z.array(z.object({ rel: z.string() })).default([]);

const SCHEMAS = {
  servers: z.object({
    ...named,
    status: z.string(),
    flavor: z.object({ original_name: z.string() }),
    metadata: z.record(z.string(), z.string()),
    tags: z.array(z.string()),
    'OS-EXT-AZ:availability_zone': z.string(),
    'OS-EXT-SRV-ATTR:host': z.string().nullable(),
    'OS-EXT-SRV-ATTR:user_data': z.base64().transform((encoded) => Buffer.from(encoded, 'base64').toString()),
  }),
  server_groups: z.object({ ...named, members: z.array(z.string()) }),
  ports: z.object({
    ...named,
    device_id: z.string(),
    fixed_ips: z.array(address),
    allowed_address_pairs: z.array(address),
    security_groups: z.array(z.string()),
  }),
  floatingips: z.object({ id: z.string(), floating_ip_address: z.string(), fixed_ip_address: z.string().nullable() }),
  volumes: z.object({ ...named, size: z.number(), status: z.string() }),
  networks: z.object(named),
  routers: z.object(named),
  security_groups: z.object({
    ...named,
    security_group_rules: z.array(
      z.object({
        direction: z.string(),
        protocol: z.string().nullable(),
        port_range_min: z.number().nullable(),
        port_range_max: z.number().nullable(),
        remote_ip_prefix: z.string().nullable(),
      }),
    ),
  }),
};
type Kind = keyof typeof SCHEMAS;
type Resources = { readonly [K in Kind]: z.output<(typeof SCHEMAS)[K]> };
const schemas: { readonly [K in Kind]: z.ZodType<Resources[K]> } = SCHEMAS;

/** Returns the OpenStack project's resources of one kind. Calls the services' APIs directly, without the `openstack` client. */
export async function listResources<K extends Kind>(cloud: Cloud, kind: K): Promise<readonly Resources[K][]> {
  const elsewhere: Partial<Record<Kind, readonly ['nova' | 'cinder', string]>> = {
    servers: ['nova', '/servers/detail?all_tenants=1'],
    server_groups: ['nova', '/os-server-groups?all_projects=1'],
    volumes: ['cinder', '/volumes/detail?all_tenants=1'],
  };
  const [service, path] = elsewhere[kind] ?? ['neutron', `/v2.0/${kind.replace('_', '-')}?project_id=${cloud.projectID}`];
  const found: Resources[K][] = [];
  for (let marker = ''; ; marker = `&marker=${found.at(-1)?.id}`) {
    const page = z.record(z.string(), z.unknown()).parse(await cloud.ask(service, path + marker));
    found.push(...z.array(schemas[kind]).parse(page[kind]));
    if (!links.parse(page[`${kind}_links`]).some(({ rel }) => rel === 'next')) return found;
  }
}

/** Returns the kind and name of everything that the project has, except the security group that Neutron makes. */
export async function listEverything(cloud: Cloud): Promise<readonly string[]> {
  const kinds = ['servers', 'server_groups', 'ports', 'floatingips', 'networks', 'routers', 'security_groups', 'volumes'] as const;
  const lists = await Promise.all(
    kinds.map(async (kind) =>
      (await listResources(cloud, kind)).map((one) => `${kind}/${'name' in one ? one.name : one.floating_ip_address}`),
    ),
  );
  return lists
    .flat()
    .filter((name) => name !== 'security_groups/default')
    .toSorted();
}
