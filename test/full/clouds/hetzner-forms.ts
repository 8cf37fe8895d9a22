import type { Stored } from './hetzner-api.ts';

/** The forms of Hetzner's answers, with the fields that its API description requires. */

const place = { city: 'City', country: 'DE', description: '', latitude: 0, longitude: 0, network_zone: 'eu-central' };
export const locations = ['nbg1', 'fsn1'].map((name, index) => ({ id: index + 1, name, ...place }));

export function actionOf(id: number, command: string, resource: number) {
  const resources = [{ id: resource, type: command.replace(/^[a-z]+_/, '') }];
  return { id, command, resources, status: 'running', progress: 0, started: new Date().toISOString(), finished: null, error: null };
}

export function fieldsOf(stored: Stored): object {
  const { collection, id, name, labels, created, address: ip = '0.0.0.0' } = stored;
  const location = locations.find((each) => each.name === stored['location']);
  const type = { id: 1, description: '', deprecated: null, prices: [] };
  const paid = { location, included_traffic: 0, ingoing_traffic: 0, outgoing_traffic: 0, private_net: [] };
  const size = { cores: 2, memory: 4, disk: 40, architecture: 'x86', cpu_type: 'shared', storage_type: 'local', locations: [] };
  const room = { max_assigned_certificates: 10, max_connections: 10_000, max_services: 5, max_targets: 25 };
  const own: Record<string, object> = {
    servers: {
      ...paid,
      status: stored.status ?? (stored.address === undefined ? 'initializing' : 'running'),
      locked: stored.locked ?? false,
      public_net: { floating_ips: [], ipv4: { ip, blocked: false, dns_ptr: '' }, ipv6: null },
      server_type: { ...type, ...size, name: stored['server_type'] },
      datacenter: {
        id: 1,
        name: 'dc',
        description: '',
        location,
        server_types: { available: [], available_for_migration: [], supported: [] },
      },
      backup_window: null,
      image: null,
      iso: null,
      primary_disk_size: 40,
      rescue_enabled: false,
    },
    load_balancers: {
      ...paid,
      public_net: { enabled: true, ipv4: { ip }, ipv6: {} },
      load_balancer_type: { ...type, ...room, name: stored['load_balancer_type'] },
      algorithm: { type: 'round_robin' },
      services: stored.services,
      targets: stored.targets,
    },
    networks: { ip_range: stored['ip_range'], subnets: [], routes: [], servers: [], expose_routes_to_vswitch: false },
    firewalls: { rules: stored.rules.map((rule) => ({ port: null, description: null, ...rule })), applied_to: [] },
    placement_groups: { type: 'spread', servers: [] },
    ssh_keys: { public_key: stored['public_key'], fingerprint: '' },
  };
  return { id, name, labels, created, protection: { delete: false, rebuild: false }, ...own[collection] };
}
