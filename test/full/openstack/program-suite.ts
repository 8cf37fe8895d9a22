import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { z } from 'zod';
import type { ProvisionerAnswer } from '../../../api/provisioner-protocol.ts';
import { readCloud } from '../../../api/read/clouds-yaml.ts';
import { withID } from '../../../provisioners/openstack/client.ts';
import { scratchOfFile } from '../../scratch.ts';
import { askProvisioner, USER_DATA } from '../ask-provisioner.ts';
import { startCloud, type Cloud } from './cloud.ts';
import { listEverything, listResources } from './inspect.ts';
import { withClient, type ClientRelease } from './packages.ts';

const command = fileURLToPath(new URL('../../../provisioners/slipway-openstack.mjs', import.meta.url));
const parameters = {
  flavor: 'small',
  image: 'debian',
  tags: ['team-a'],
  serverGroupPolicy: 'anti-affinity',
  securityGroupRules: [{ role: 'control-plane', protocol: 'tcp', portRangeMin: 2381, remoteIPPrefix: '10.9.0.0/16' }],
};

type Auth = Readonly<Record<string, string>>;
const password = { username: 'demo', password: 'test', project_name: 'demo' };

/** Forms of a cloud that Cluster API's provider accepts. `auth` has auth_url and an application credential's ID and secret. */
const LOGINS: readonly (readonly [string, (auth: Auth) => object])[] = [
  [
    'an application credential beside a project',
    (auth) => ({ auth: { ...auth, project_id: 'a1', project_name: 'demo' }, tenant_id: 'a1' }),
  ],
  [
    'an application credential by name, and an auth_url without a version',
    ({ auth_url, application_credential_secret }) => ({
      auth: {
        auth_url: auth_url?.replace('/v3', ''),
        application_credential_name: 'slipway',
        application_credential_secret,
        username: 'demo',
        domain_name: 'Default',
      },
    }),
  ],
  [
    'a password beside an empty application credential and keys that only Gophercloud knows',
    ({ auth_url }) => ({
      auth: { auth_url, ...password, application_credential_secret: '', default_domain: 'default', allow_reauth: true },
    }),
  ],
  ['a region that is not the first of the list', (auth) => ({ auth, regions: ['Elsewhere', 'RegionOne'], region_name: 'RegionOne' })],
];

const often = { interval: 500 };

/** Tests slipway-openstack against OpenStack's own services, with one version of the client. Each test builds on those before it. */
export function testProgram(client: ClientRelease): void {
  const [folder, temporary] = [scratchOfFile(), scratchOfFile()];
  let env: Cloud['env'];
  let cloud: Cloud;
  let program: ReturnType<typeof askProvisioner>;
  let prepared: ProvisionerAnswer<'PrepareRequest'>;

  const withClouds = (clouds: string) =>
    askProvisioner({ command, parameters, env: { ...env, TMPDIR: temporary, OS_CLOUDS_YAML: clouds, OS_CLOUD: 'test' } });
  const order = (name: string, fields: object = {}) => ({ order: name, shared: prepared.shared, ...fields });
  const findServer = async (name: string) => (await listResources(cloud, 'servers')).find((server) => server.name === name);
  const findPort = async (server: string) => (await listResources(cloud, 'ports')).find((port) => port.device_id === server);

  beforeAll(async () => {
    // Small pages make the client follow the links to further pages.
    cloud = await startCloud(folder, { pageSize: 2 });
    env = await withClient(cloud.env, client);
    program = withClouds(cloud.cloudsYaml);
  });
  afterAll(() => cloud?.stop());

  test("the OpenStack provisioner creates a network, security groups and the API endpoint's port, also after it was killed half-way", async () => {
    const killed = program.start('PrepareRequest', { endpoint: { port: 6443 } });
    await expect
      .poll(async () => (await listResources(cloud, 'security_groups')).some((group) => group.security_group_rules.length === 3), often)
      .toBe(true);
    await killed.kill();
    prepared = await program.ask('PrepareRequest', { endpoint: { port: 6443 } });

    const names = (await listEverything(cloud)).map((name) => name.replace(/slipway-prod-[0-9a-f]{12}/, 'NAME'));
    expect(names).toEqual([
      `floatingips/${prepared.endpoint?.host}`,
      'networks/NAME',
      'ports/',
      'ports/NAME',
      'routers/NAME',
      'security_groups/NAME-all',
      'security_groups/NAME-control-plane',
      'server_groups/NAME-control-plane',
      'server_groups/NAME-load-balancer',
    ]);
    expect(await listResources(cloud, 'floatingips')).toMatchObject([{ fixed_ip_address: prepared.endpoint?.virtualAddress }]);
    const rules = (await listResources(cloud, 'security_groups'))
      .find(({ name }) => name.endsWith('-all'))
      ?.security_group_rules.filter(({ direction }) => direction === 'ingress')
      .map((rule) => `${rule.protocol} ${rule.port_range_min}-${rule.port_range_max} from ${rule.remote_ip_prefix ?? 'members'}`);
    expect(rules?.toSorted()).toEqual([
      'null null-null from members',
      'tcp 22-22 from 0.0.0.0/0',
      'tcp 30000-32767 from 10.6.0.0/24',
      'tcp 6443-6443 from 0.0.0.0/0',
      'udp 30000-32767 from 10.6.0.0/24',
    ]);
  });

  test('the OpenStack provisioner puts control planes on different hypervisors of their zone, and answers NoCapacity when no hypervisor is left', async () => {
    const inNorth = { role: 'control-plane', failureDomain: 'north', parameters: { flavor: 'large' } };
    const { id, address, providerID } = await program.ask('CreateRequest', order('first', inNorth));
    expect(providerID).toBe(`openstack:///${id}`);
    await program.ask('CreateRequest', order('second', { ...inNorth, parameters: { rootVolume: { sizeGiB: 30 } } }));
    expect(await listResources(cloud, 'volumes')).toMatchObject([{ size: 30, status: 'in-use' }]);
    const [first, second] = [await findServer('first'), await findServer('second')];
    expect(first).toMatchObject({
      id,
      status: 'ACTIVE',
      flavor: { original_name: 'large' },
      tags: ['team-a'],
      'OS-EXT-AZ:availability_zone': 'north',
      'OS-EXT-SRV-ATTR:user_data': USER_DATA,
    });
    expect(second?.['OS-EXT-SRV-ATTR:host']).not.toBe(first?.['OS-EXT-SRV-ATTR:host']);
    const port = await findPort(id);
    expect(port?.security_groups).toHaveLength(2);
    expect(await listResources(cloud, 'floatingips')).toContainEqual(
      expect.objectContaining({ floating_ip_address: address, fixed_ip_address: port?.fixed_ips[0]?.ip_address }),
    );

    const before = await listEverything(cloud);
    const refusal = await program.refusal('CreateRequest', order('third', inNorth));
    expect(refusal).toMatchObject({ reason: 'NoCapacity', message: expect.stringContaining('No valid host') });
    await program.ask('DeleteRequest', { order: 'third' });
    expect(await listEverything(cloud)).toEqual(before);
  });

  test("the OpenStack provisioner reuses the server of an interrupted attempt, and allows the virtual IP address on a load balancer's port", async () => {
    const before = await listEverything(cloud);
    const balancer = order('balancer', { role: 'load-balancer' });
    const killed = program.start('CreateRequest', balancer);
    await expect.poll(() => findServer('balancer'), often).toBeDefined();
    await killed.kill();
    const made = await findServer('balancer');

    const { id, address } = await program.ask('CreateRequest', balancer);
    expect(id).toBe(made?.id);
    const added = (await listEverything(cloud)).filter((name) => !before.includes(name));
    expect(added).toEqual([`floatingips/${address}`, expect.stringMatching(/^ports\/balancer-/), 'servers/balancer']);
    expect(await listEverything(cloud)).toHaveLength(before.length + added.length);
    expect((await findPort(id))?.allowed_address_pairs).toEqual([{ ip_address: prepared.endpoint?.virtualAddress }]);
    expect(readdirSync(temporary)).toEqual([]);
  });

  test("the OpenStack provisioner removes the rules that leave the parameters, also those of 0.4.0, and leaves the owner's", async () => {
    const groupOf = async (role: string) => (await listResources(cloud, 'security_groups')).find(({ name }) => name.endsWith(`-${role}`));
    const rulesOf = async (role: string) =>
      (await groupOf(role))?.security_group_rules
        .filter(({ direction, protocol }) => direction === 'ingress' && protocol === 'tcp')
        .map((rule) => `${rule.port_range_min} ${rule.remote_ip_prefix}`)
        .toSorted();
    const group = { security_group_id: (await groupOf('all'))?.id, project_id: cloud.projectID, direction: 'ingress', protocol: 'tcp' };
    const unmarked = [
      [22, '198.51.100.0/24', ''],
      [8080, '0.0.0.0/0', 'web'],
      [22, '203.0.113.0/24', 'the office'],
      [443, '0.0.0.0/0', ''],
    ] as const;
    for (const [port, remote_ip_prefix, description] of unmarked) {
      const security_group_rule = { ...group, port_range_min: port, port_range_max: port, remote_ip_prefix, description };
      await cloud.ask('neutron', '/v2.0/security-group-rules', { security_group_rule });
    }
    const request = {
      endpoint: { port: 6443 },
      machines: [{ order: 'second', role: 'worker' }],
      formerParameters: [{ securityGroupRules: [{ protocol: 'tcp', portRangeMin: 8080, description: 'web' }] }],
      parameters: { allowedCIDRs: ['192.0.2.0/24'], securityGroupRules: [{ role: 'worker', protocol: 'tcp', portRangeMin: 80 }] },
    };
    const killed = program.start('PrepareRequest', request);
    await expect.poll(() => rulesOf('all'), { ...often, timeout: 120_000 }).toContain('22 192.0.2.0/24');
    await killed.kill();
    await program.ask('PrepareRequest', request);
    expect([await rulesOf('all'), await rulesOf('control-plane'), await rulesOf('worker')]).toEqual([
      ['22 192.0.2.0/24', '22 203.0.113.0/24', '30000 10.6.0.0/24', '443 0.0.0.0/0', '6443 192.0.2.0/24'],
      [],
      ['80 0.0.0.0/0'],
    ]);
    expect((await findPort((await findServer('second'))?.id ?? ''))?.security_groups).toContain((await groupOf('worker'))?.id);
    expect((await groupOf('all'))?.security_group_rules.filter(({ direction }) => direction === 'egress')).toHaveLength(2);
  });

  test('the OpenStack provisioner lists and deletes only the machines of the requested pool', async () => {
    await program.ask('DeleteRequest', { order: 'first', pool: 'other' });
    expect((await program.ask('ListRequest', { pool: 'other' })).machines).toEqual([]);
    const { machines } = await program.ask('ListRequest');
    expect(machines.map((machine) => machine.order).toSorted()).toEqual(['balancer', 'first', 'second']);
    expect(await listResources(cloud, 'floatingips')).toHaveLength(4);
  });

  test('the OpenStack provisioner switches a server, also a frozen one, and calls it gone only when Nova has released its port', async () => {
    const { id } = await program.ask('CreateRequest', order('switched'));
    const { power } = program;
    const server = order('switched', { id });
    await expect(power('off', order('first', { id }))).rejects.toThrow('lacks the tags of order first');
    expect([await power('read', server), await power('off', server), await power('on', server)]).toEqual(['on', 'off', 'on']);
    await cloud.ask('nova', `/servers/${id}/action`, { suspend: null });
    await expect.poll(() => findServer('switched'), often).toMatchObject({ status: 'SUSPENDED' });
    expect([await power('read', server), await power('off', server)]).toEqual(['unknown', 'off']);
    const { auth } = z.object({ auth: z.object({ auth_url: z.string() }) }).parse(readCloud(cloud.cloudsYaml, 'test').cloud);
    const roles = z.object({ roles: z.tuple([withID]) }).parse(await cloud.ask('keystone', '/roles?name=member')).roles;
    const { project } = z
      .object({ project: withID })
      .parse(await cloud.ask('keystone', '/projects', { project: { name: 'other', domain_id: 'default' } }));
    const { users } = z.object({ users: z.tuple([withID]) }).parse(await cloud.ask('keystone', '/users?name=demo'));
    await cloud.ask('keystone', `/projects/${project.id}/users/${users[0].id}/roles/${roles[0].id}`, undefined, 'PUT');
    const ofOther = { auth: { ...auth, ...password, project_name: 'other', default_domain: 'default' } };
    await expect(withClouds(stringify({ clouds: { test: ofOther } })).power('read', server)).rejects.toThrow('may be of another project');
    await cloud.ask('nova', `/servers/${id}`, undefined, 'DELETE');
    await expect.poll(() => findServer('switched'), often).toBeUndefined();
    expect(await power('read', server)).toBe('gone');
    await program.ask('DeleteRequest', { order: 'switched' });
  });

  test('the OpenStack provisioner gives a server further ports and disks, and deletes them with it', async () => {
    const before = await listEverything(cloud);
    const extraDisks = [
      { name: 'etcd', sizeGiB: 2 },
      { name: 'scratch', sizeGiB: 1, local: true },
    ];
    const extraPorts = [{ allowedAddresses: ['10.6.0.9'] }, {}];
    const { id } = await program.ask('CreateRequest', order('wide', { parameters: { extraPorts, extraDisks } }));
    const ports = (await listResources(cloud, 'ports')).filter((port) => port.device_id === id);
    expect(ports.map((port) => port.allowed_address_pairs.length).toSorted((a, b) => a - b)).toEqual([0, 0, 1]);
    expect(await listResources(cloud, 'volumes')).toContainEqual(expect.objectContaining({ size: 2, status: 'in-use' }));
    await program.ask('DeleteRequest', { order: 'wide' });
    expect(await listEverything(cloud)).toEqual(before);
  });

  test.for(LOGINS)('the OpenStack provisioner logs in with %s', async ([, change]) => {
    const { auth } = z.object({ auth: z.record(z.string(), z.string()) }).parse(readCloud(cloud.cloudsYaml, 'test').cloud);
    const clouds = stringify({ clouds: { test: change(auth) } });
    expect((await withClouds(clouds).ask('ListRequest')).machines).toHaveLength(3);
  });

  test('the OpenStack provisioner answers QuotaExceeded with the message of Nova or Neutron', async () => {
    await cloud.ask('nova', `/os-quota-sets/${cloud.projectID}`, { quota_set: { instances: 3 } }, 'PUT');
    const ofNova = await program.refusal('CreateRequest', order('fourth'));
    expect(ofNova).toMatchObject({ reason: 'QuotaExceeded', message: expect.stringContaining('already used 3 of 3 instances') });
    await cloud.ask('neutron', `/v2.0/quotas/${cloud.projectID}`, { quota: { floatingip: 5 } }, 'PUT');
    const ofNeutron = await program.refusal('CreateRequest', order('fifth'));
    expect(ofNeutron).toMatchObject({ reason: 'QuotaExceeded', message: expect.stringContaining('floatingip') });
  });

  test("the OpenStack provisioner fails with the cloud's error message for an unknown flavor or a wrong credential", async () => {
    await expect(program.ask('CreateRequest', order('fourth', { parameters: { flavor: 'tiny' } }))).rejects.toThrow(/No flavor .*tiny/i);
    const wrong = withClouds(cloud.cloudsYaml.replace(/secret: .*/, 'secret: wrong'));
    await expect(wrong.ask('ListRequest')).rejects.toThrow('requires authentication');
  });

  test('the OpenStack provisioner leaves nothing in the cloud after the DeleteRequests and the CleanUpRequest', async () => {
    await Promise.all(['first', 'second', 'balancer', 'fourth', 'fifth'].map((name) => program.ask('DeleteRequest', { order: name })));
    await program.ask('CleanUpRequest');
    expect(await listEverything(cloud)).toEqual([]);
  });

  test('the OpenStack provisioner gives the bastion a floating IP and the only open SSH port, and a machine behind it neither', async () => {
    const { shared } = await program.ask('PrepareRequest', { hasBastion: true });
    const [bastion] = await Promise.all([
      program.ask('CreateRequest', { order: 'gate', shared, role: 'bastion' }),
      program.ask('CreateRequest', { order: 'inner', shared, isBehindBastion: true }),
    ]);
    expect(await listResources(cloud, 'floatingips')).toMatchObject([{ floating_ip_address: bastion.address }]);
    const open = (await listResources(cloud, 'security_groups')).filter(({ security_group_rules: rules }) =>
      rules.some((rule) => rule.port_range_min === 22 && rule.remote_ip_prefix === '0.0.0.0/0'),
    );
    expect(open.map(({ name }) => name)).toEqual([expect.stringMatching(/-bastion$/)]);
    expect((await findPort(bastion.id))?.security_groups).toEqual([open[0]?.id]);
    await Promise.all(['gate', 'inner'].map((name) => program.ask('DeleteRequest', { order: name })));
    await program.ask('CleanUpRequest');
    expect(await listEverything(cloud)).toEqual([]);
  });

  test('the OpenStack provisioner can use an existing network and floating IP of the project, and does not delete them', async () => {
    const make = async (kind: string, fields: object) =>
      z
        .record(z.string(), z.object({ id: z.string(), floating_ip_address: z.string().optional() }))
        .parse(await cloud.ask('neutron', `/v2.0/${kind}s`, { [kind]: { project_id: cloud.projectID, ...fields } }))[kind];
    const network = await make('network', { name: 'own' });
    await cloud.ask('neutron', `/v2.0/networks/${network?.id}/tags/kubernetes`, undefined, 'PUT');
    const subnet = await make('subnet', { network_id: network?.id, ip_version: 4, cidr: '10.7.0.0/24' });
    const router = await make('router', { name: 'own', external_gateway_info: { network_id: cloud.externalNetworkID } });
    await cloud.ask('neutron', `/v2.0/routers/${router?.id}/add_router_interface`, { subnet_id: subnet?.id }, 'PUT');
    const host = (await make('floatingip', { floating_network_id: cloud.externalNetworkID }))?.floating_ip_address;
    const before = await listEverything(cloud);

    const own = {
      network: { tags: ['kubernetes'] },
      externalNetwork: 'public',
      endpointFixedIP: '10.7.0.200',
      endpointFloatingIP: host,
      securityGroupRules: [],
    };
    const { endpoint } = await program.ask('PrepareRequest', { parameters: own, endpoint: { port: 6443 } });
    expect(endpoint).toEqual({ host, virtualAddress: '10.7.0.200' });
    await program.ask('CleanUpRequest', { parameters: own });
    expect(await listEverything(cloud)).toEqual(before);
  });

  test('the OpenStack provisioner deletes a machine in a cloud without Cinder', async () => {
    const found = z
      .object({ services: z.tuple([z.object({ id: z.string() })]) })
      .parse(await cloud.ask('keystone', '/services?name=cinder'));
    await cloud.ask('keystone', `/services/${found.services[0].id}`, undefined, 'DELETE');
    expect(await program.ask('DeleteRequest', { order: 'first' })).toMatchObject({ kind: 'DeleteAnswer' });
  });
}
