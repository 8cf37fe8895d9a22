import { isDeepStrictEqual } from 'node:util';
import ipaddr from 'ipaddr.js';
import type { Resource, Rule, Server } from './resources.ts';
import type { Project } from './shared.ts';

/** Marks Slipway's rules, so that they can be told from those that the owner adds. */
const description = 'slipway';

/** A firewall covers only the public interfaces. Kubernetes and the load balancer use the private ones. */
const openings = [{ protocol: 'tcp', port: '22' }, { protocol: 'icmp' }];

/**
 * Makes the cluster's firewall, or gives Slipway's rules in it exactly these networks.
 * @param mayBeOutdated true if a rule for SSH in the firewall may be newer than `networks`
 */
export async function ensureFirewall(
  project: Project,
  networks: readonly string[] | undefined,
  mayBeOutdated: boolean,
): Promise<Resource<'firewalls'>> {
  const { api, before, shared, mended } = project;
  const wanted = listRules(networks);
  const firewall = await project.ensure('firewall', { rules: wanted });
  const { id, name, rules } = firewall;
  if (mayBeOutdated && rules.some((rule) => rule.direction === 'in' && rule.port === '22')) return firewall;
  const marked = rules.filter((rule) => rule.description === description);
  const unmarked = wanted.flatMap((one) => rules.find((rule) => !rule.description && opensSame(rule, one)) ?? []);
  // Earlier releases marked no rule, and told the owner to narrow theirs in the console. The default must not widen those again.
  const isFormer = marked.length === 0 && before.sshNetworks === undefined;
  if (isFormer && networks === undefined && rules.some((rule) => rule.direction === 'in' && rule.protocol === 'tcp')) return firewall;
  const own = isFormer ? unmarked : marked;
  shared.sshNetworks = wanted[0]?.source_ips ?? [];
  if (!isDeepStrictEqual(new Set(own.map(toRequest)), new Set(wanted.map(toRequest)))) {
    await api.act('firewalls', id, 'set_rules', { rules: [...wanted, ...rules.filter((rule) => !own.includes(rule))].map(toRequest) });
    if (isDeepStrictEqual(before.sshNetworks, shared.sshNetworks)) {
      mended.push(`Slipway's rules in the firewall ${name} were changed, and are put back. The parameter sshNetworks sets them.`);
    }
  }
  return firewall;
}

export function listRules(networks: readonly string[] = ['0.0.0.0/0', '::/0']): readonly Rule[] {
  const sources = [...new Set(networks.map(withoutHostBits))].toSorted();
  return openings.map((opening) => ({ direction: 'in', source_ips: sources, description, ...opening }));
}

/** Returns the IDs of the servers that a firewall covers, also through a label selector. */
export const listCovered = ({ applied_to: applied }: Resource<'firewalls'>): readonly number[] =>
  applied.flatMap((each) => [each, ...(each.applied_to_resources ?? [])]).flatMap(({ server }) => server?.id ?? []);

export async function applyFirewall(project: Project, firewall: Resource<'firewalls'>, servers: readonly Server[]): Promise<void> {
  const covered = listCovered(firewall);
  for (const { id, name } of servers.filter((server) => !covered.includes(server.id))) {
    await project.repair(
      `The firewall ${firewall.name} did not cover server ${name}`,
      'A server has room for five firewalls: take one of yours off it',
      () => project.api.act('firewalls', firewall.id, 'apply_to_resources', { apply_to: [{ type: 'server', server: { id } }] }),
    );
  }
}

const opensSame = (a: Rule, b: Rule): boolean =>
  a.direction === b.direction && a.protocol === b.protocol && (a.port ?? '') === (b.port ?? '');

/** Leaves out the empty lists and nulls of an answer, as Hetzner's own client does. */
function toRequest(rule: Rule): object {
  const sorted = { ...rule, source_ips: rule.source_ips?.toSorted() };
  return Object.fromEntries(Object.entries(sorted).filter(([, value]) => value != null && value.length > 0));
}

/** Hetzner refuses a network such as 192.0.2.7/24. */
export function withoutHostBits(cidr: string): string {
  const address = (cidr.includes(':') ? ipaddr.IPv6 : ipaddr.IPv4).networkAddressFromCIDR(cidr);
  return `${address.toString()}/${cidr.split('/')[1]}`;
}
