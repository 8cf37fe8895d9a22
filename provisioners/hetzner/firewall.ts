import { isDeepStrictEqual } from 'node:util';
import ipaddr from 'ipaddr.js';
import type { Api, Labels, Rule } from './api.ts';

/** Marks Slipway's rules, so that they can be told from those that the owner adds. */
const description = 'slipway';

/** A firewall covers only the public interfaces. Kubernetes and the load balancer use the private ones. */
const openings = [{ protocol: 'tcp', port: '22' }, { protocol: 'icmp' }];

/** Makes the cluster's firewall, or gives Slipway's rules in it exactly these networks. Returns its ID. */
export async function ensureFirewall(api: Api, tags: Labels, name: string, networks: readonly string[] | undefined): Promise<number> {
  const sources = [...new Set((networks ?? ['0.0.0.0/0', '::/0']).map(withoutHostBits))].toSorted();
  const wanted: readonly Rule[] = openings.map((opening) => ({ direction: 'in', source_ips: sources, description, ...opening }));
  const { id, rules = [] } = await api.ensure('firewalls', tags, { name, rules: wanted });
  const marked = rules.filter((rule) => rule.description === description);
  // Earlier releases marked no rule, and told the owner to narrow theirs in the console. The default must not widen those again.
  if (marked.length === 0 && networks === undefined) return id;
  const own = marked.length > 0 ? marked : wanted.flatMap((one) => rules.find((rule) => !rule.description && opensSame(rule, one)) ?? []);
  if (!isDeepStrictEqual(own.map(toRequest), wanted.map(toRequest))) {
    await api.change('POST', `/firewalls/${id}/actions/set_rules`, {
      rules: [...wanted, ...rules.filter((rule) => !own.includes(rule))].map(toRequest),
    });
  }
  return id;
}

const opensSame = (a: Rule, b: Rule): boolean =>
  a.direction === b.direction && a.protocol === b.protocol && (a.port ?? '') === (b.port ?? '');

/** Leaves out the empty lists and nulls of an answer, as Hetzner's own client does. */
function toRequest(rule: Rule): object {
  return Object.fromEntries(Object.entries(rule).filter(([, value]) => value != null && value.length > 0));
}

/** Hetzner refuses a network such as 192.0.2.7/24. */
function withoutHostBits(cidr: string): string {
  const address = (cidr.includes(':') ? ipaddr.IPv6 : ipaddr.IPv4).networkAddressFromCIDR(cidr);
  return `${address.toString()}/${cidr.split('/')[1]}`;
}
