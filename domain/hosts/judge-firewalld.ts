import { usualPodNetwork, type Firewalld } from './firewalld.ts';
import { warn, type HostFinding } from './host-finding.ts';
import { clusterPorts } from './reach-between.ts';
import { witnessPort } from './guard-files.ts';

/** The ports and protocols that hosts need, by what needs them. */
const needed: Readonly<Record<string, readonly string[]>> = {
  'kubectl logs and exec': clusterPorts.node.map((port) => `${port}/tcp`),
  'self-fencing': [`${witnessPort}/tcp`],
  'traffic between Pods': [`${clusterPorts.pods}/udp`],
  'a control plane': clusterPorts.controlPlane.map((port) => `${port}/tcp`),
  "an endpoint's keepalived": ['vrrp'],
};

/** Returns only warnings, because services and rich rules can open a port too. The connection test between hosts finds that out. */
export function* judgeFirewalld({ zone, open, trustsPods }: Firewalld): Iterable<HostFinding> {
  const closed = Object.entries(needed)
    .map(([use, rules]) => ({ use, rules: rules.filter((rule) => open !== 'all' && !open.some((entry) => covers(entry, rule))) }))
    .filter(({ rules }) => rules.length > 0);
  if (closed.length > 0) {
    // firewall-cmd refuses ports and protocols in one call.
    const byKind = Map.groupBy(
      closed.flatMap(({ rules }) => rules),
      (rule) => (rule.includes('/') ? 'port' : 'protocol'),
    );
    const changes = [...byKind].map(([kind, rules]) => `--zone=${zone} ${rules.map((rule) => `--add-${kind}=${rule}`).join(' ')}`);
    yield warn(
      'firewall',
      `firewalld's zone ${zone} blocks ${closed.map(({ use, rules }) => `${use} (${rules.join(', ')})`).join(', ')}`,
      change(...changes),
    );
  }
  if (!trustsPods) {
    yield warn(
      'firewall',
      'firewalld trusts no Pod network, so it rejects traffic from Pods to other Pods and to the host',
      `If the cluster's Pods have another network than ${usualPodNetwork}, write that one. ${change(`--zone=trusted --add-source=${usualPodNetwork}`)}`,
    );
  }
}

/** True if a zone's entry, such as "2379-2380/tcp" or "vrrp", opens this port or protocol. */
function covers(entry: string, rule: string): boolean {
  const [, from, to, protocol] = /^(\d+)-(\d+)(\/\w+)$/.exec(entry) ?? [];
  if (protocol === undefined) return entry === rule;
  const port = Number.parseInt(rule);
  return rule.endsWith(protocol) && Number(from) <= port && port <= Number(to);
}

/** Returns the advice to make these changes, each given as options of firewall-cmd. */
function change(...changes: readonly string[]): string {
  const calls = [...changes.map((options) => `--permanent ${options}`), '--reload'];
  return `On the host: ${calls.map((args) => `sudo firewall-cmd ${args}`).join(' && ')}`;
}
