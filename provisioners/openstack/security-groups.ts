import { z } from 'zod';
import { openStackParametersSchema, type OpenStackParameters, type OpenStackRule } from '../../api/openstack-parameters.ts';
import type { ProvisionerRequest } from '../../api/provisioner-protocol.ts';
import { ensure, findAll, remove, withID, type Client } from './client.ts';
import { ofCluster, ofOrder } from './ownership.ts';

type PrepareRequest = Extract<ProvisionerRequest, { kind: 'PrepareRequest' }>;

const SSH_PORT = 22;
const NODE_PORTS = { portRangeMin: 30_000, portRangeMax: 32_767 };

/** Ends the description of Slipway's rules, so that they can be told from those that the owner or a controller adds. */
const MARK = '(slipway)';

const named = z.array(z.object({ ID: z.string(), Name: z.string().nullable() }));
const foundRule = z.object({
  id: z.string(),
  direction: z.string(),
  description: z.string().nullable(),
  protocol: z.string().nullish(),
  port_range_min: z.number().nullish(),
  port_range_max: z.number().nullish(),
  remote_ip_prefix: z.string().nullish(),
  remote_group_id: z.string().nullish(),
});
type FoundRule = z.output<typeof foundRule>;

const isOf = (role: string) => (rule: OpenStackRule) => (rule.role ?? 'all') === role;

/**
 * Makes the cluster's security groups, and gives them exactly the wanted rules beside those of others. Returns their IDs by role; "all" is
 * that of every machine but the bastion.
 * @param cidr of the machines' subnet
 * @param known the IDs from the former answer
 */
export async function ensureSecurityGroups(
  client: Client,
  request: PrepareRequest,
  {
    parameters,
    cidr,
    known = {},
  }: { readonly parameters: OpenStackParameters; readonly cidr: string; readonly known: Readonly<Record<string, string>> | undefined },
): Promise<Record<string, string>> {
  const [owner, { machines = [] }] = [ofCluster(request), request];
  const { allowedCIDRs = ['0.0.0.0/0'], securityGroupRules: own = [] } = parameters;
  const apiPort = request.endpoint?.port ?? request.cluster.apiServerPort;
  const hasBastion = request.hasBastion === true || machines.some(({ role, isBehindBastion }) => role === 'bastion' || isBehindBastion);
  const isDirect = request.hasBastion !== true || machines.some(({ role, isBehindBastion }) => role !== 'bastion' && !isBehindBastion);

  // A group that has lost its last rule stays on its ports, so it must be emptied.
  const groups = new Map(
    (await client.read(named, 'security group list', {})).flatMap(({ ID, Name }) =>
      Name?.startsWith(`${owner.name}-`) === true ? [[Name.slice(owner.name.length + 1), ID] as const] : [],
    ),
  );
  // The rules of these groups may be newer than the parameters.
  const untouched = new Set(request.mayBeOutdated === true ? groups.keys() : []);
  for (const role of [...(hasBastion ? ['bastion'] : []), 'all', ...own.flatMap((rule) => rule.role ?? [])]) {
    const marks = { description: owner.description, tag: parameters.tags };
    groups.set(role, groups.get(role) ?? (await ensure(client, 'security group', `${owner.name}-${role}`, marks)));
  }

  const allow = (portRangeMin: number) => allowedCIDRs.map((remoteIPPrefix) => ({ protocol: 'tcp', portRangeMin, remoteIPPrefix }));
  const fromBastion = [SSH_PORT, apiPort].map((portRangeMin) => ({ protocol: 'tcp', portRangeMin, remoteGroupID: groups.get('bastion') }));
  const builtIn: Readonly<Record<string, readonly OpenStackRule[]>> = {
    bastion: hasBastion ? allow(SSH_PORT) : [],
    all: [
      // The cluster's machines accept all traffic from each other, because the ports and protocols of Pod networks and of VRRP vary.
      { remoteGroupID: groups.get('all') },
      ...(hasBastion ? fromBastion : []),
      ...(isDirect ? allow(SSH_PORT) : []),
      ...allow(apiPort),
      ...['tcp', 'udp'].map((protocol) => ({ protocol, ...NODE_PORTS, remoteIPPrefix: cidr })),
    ],
  };

  // Adds before it removes, so that what stays admitted is never cut off.
  const kept = new Set<string>();
  for (const [role, group] of groups) {
    const wanted = untouched.has(role) ? [] : [...(builtIn[role] ?? []), ...own.filter(isOf(role))];
    for (const rule of wanted) kept.add(await addRule(client, group, rule));
    // Checking a machine's port takes two calls, so `attach` gets a built-in group's members only if that group's ID has changed.
    const mayLack = role in builtIn ? known[role] !== undefined && known[role] !== group : own.some((rule) => rule.role === role);
    const members = machines.filter((machine) => (role === 'all' ? machine.role !== 'bastion' : machine.role === role));
    await attach(client, group, mayLack ? members : [], request.tags);
  }
  const former = (request.formerParameters ?? []).flatMap(
    ({ securityGroupRules: rules }) => openStackParametersSchema.shape.securityGroupRules.safeParse(rules).data ?? [],
  );
  for (const [role, group] of groups) {
    if (untouched.has(role)) continue;
    const { rules } = await client.read(z.object({ rules: z.array(withID) }), 'security group show', {}, group);
    const isOwn = (rule: FoundRule): boolean =>
      rule.description?.endsWith(MARK) === true ||
      (role in builtIn && isUnmarkedOpening(rule, apiPort)) ||
      former.filter(isOf(role)).some((one) => isUnmarkedCopy(rule, one));
    for (const { id } of rules.filter((rule) => !kept.has(rule.id))) {
      if (isOwn(await client.read(foundRule, 'security group rule show', {}, id))) await remove(client, 'security group rule', [id]);
    }
  }
  return Object.fromEntries(groups);
}

/** True for a rule as earlier releases made them for `allowedCIDRs`. */
function isUnmarkedOpening(rule: FoundRule, apiPort: number): boolean {
  const { description, direction, protocol, remote_group_id: group, port_range_min: min, port_range_max: max } = rule;
  return !description && direction === 'ingress' && protocol === 'tcp' && !group && min === max && (min === SSH_PORT || min === apiPort);
}

const network = (cidr: string | null | undefined): string => (cidr == null || cidr.endsWith('/0') ? '' : cidr.replace(/\/(32|128)$/, ''));

/** True for the rule that an earlier release has made of an entry of `securityGroupRules`. Neutron's own two rules admit all egress. */
function isUnmarkedCopy(rule: FoundRule, { description = '', direction = 'ingress', protocol = 'any', ...entry }: OpenStackRule): boolean {
  const isNeutrons = direction === 'egress' && !rule.description && !rule.protocol && network(rule.remote_ip_prefix) === '';
  return (
    !isNeutrons &&
    (rule.description ?? '') === description &&
    rule.direction === direction &&
    (rule.protocol ?? 'any') === protocol.toLowerCase() &&
    (rule.port_range_min ?? undefined) === entry.portRangeMin &&
    network(rule.remote_ip_prefix) === network(entry.remoteIPPrefix)
  );
}

/** Returns the rule's ID, also if it exists. Only Neutron knows all spellings that make two rules the same. */
async function addRule(client: Client, group: string, rule: OpenStackRule): Promise<string> {
  const { direction = 'ingress', protocol = 'any', portRangeMin: min, portRangeMax: max } = rule;
  // For ICMP, Neutron keeps type and code in the fields of the port range.
  const range = /^(1|58)$|icmp/.test(protocol)
    ? { 'icmp-type': min, 'icmp-code': max }
    : { 'dst-port': min === undefined ? undefined : `${min}:${max ?? min}` };
  const remote = { 'remote-ip': rule.remoteIPPrefix, 'remote-group': rule.remoteGroupID };
  const description = `${rule.description?.slice(0, 240) ?? ''} ${MARK}`.trim();
  try {
    const flags = { [direction]: true, protocol, ethertype: rule.etherType, description, ...range, ...remote };
    return (await client.read(withID, 'security group rule create', flags, group)).id;
  } catch (error) {
    const id = error instanceof Error ? /rule already exists\. Rule id is ([\da-f-]+)/i.exec(error.message)?.[1] : undefined;
    if (id === undefined) throw error;
    return id;
  }
}

/** Puts running machines into the group of their role, which may be newer than they are. */
async function attach(client: Client, group: string, machines: readonly { readonly order: string }[], tags: PrepareRequest['tags']) {
  for (const { order } of machines) {
    const { name } = ofOrder({ order, tags: { ...tags, 'slipway-order': order } });
    for (const port of await findAll(client, 'port', { name })) {
      // Reads each port, because python-openstackclient 6.0 cannot filter `port list` by security group.
      const { security_group_ids: groups } = await client.read(
        z.object({ security_group_ids: z.array(z.string()) }),
        'port show',
        {},
        port,
      );
      if (!groups.includes(group)) await client.run('port set', { 'security-group': group }, port);
    }
  }
}
