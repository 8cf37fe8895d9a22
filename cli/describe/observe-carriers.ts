import ipaddr from 'ipaddr.js';
import { hasFirewall } from '../../api/safeguards.ts';
import type { HostEntry } from '../../domain/hosts/host.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { condition, type Condition } from '../../domain/state/conditions.ts';
import { CliError } from '../../client/errors.ts';
import { askInventory } from '../../client/hosts/ask-inventory.ts';
import { shellWord } from '../../client/shell-word.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { listMachineAddresses } from '../../domain/hosts/firewall.ts';
import { nameSome } from '../render/text.ts';
import { describePodTraffic } from '../../domain/hosts/pod-encryption.ts';

const ofBalancer = 'LoadBalancerComplete';
const ofMachines = 'HostsAnswer';

/**
 * Returns conditions that report a cluster's broken SSH hosts. Without them a broken host can go unnoticed, for example because the load
 * balancer keeps working on its other hosts.
 */
export async function observeCarriers(
  session: TemporalSession,
  { allocation, desired, identity, machines }: Pick<ClusterState, 'allocation' | 'desired' | 'identity' | 'machines'>,
): Promise<readonly Condition[]> {
  const carriers = allocation?.loadBalancer?.hosts;
  if (carriers === undefined && machines.every(({ ssh }) => ssh === undefined)) return [];
  try {
    const entries = await askInventory(session, 'listHosts', {});
    const own = entries.filter(({ claim }) => claim?.cluster.uid === identity.uid);
    const claimed = own.filter(({ claim }) => claim?.machine !== undefined);
    const balancers = entries.filter(
      (entry) => carriers?.includes(entry.host.name) === true || (own.includes(entry) && !claimed.includes(entry)),
    );
    const down = describeDown(ofBalancer, balancers);
    const message = `it has ${balancers.length} of ${carriers?.length} hosts. See why: slipway host list`;
    const isShort = down.length === 0 && balancers.length < (carriers?.length ?? 0);
    return [
      ...(isShort ? [condition(ofBalancer, 'False', { reason: 'HostMissing', message })] : down),
      ...describeDown(ofMachines, claimed),
      ...describePodTraffic(
        { desired, allocation },
        claimed.map(({ host }) => host),
      ),
      ...(hasFirewall(desired.firewall) ? describeBehind(own) : recommendFirewall(claimed)),
    ];
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    const type = carriers === undefined ? ofMachines : ofBalancer;
    return [condition(type, 'Unknown', { reason: 'NotObserved', message: error.facts.what })];
  }
}

function describeDown(type: string, entries: readonly HostEntry[]): readonly Condition[] {
  const down = entries.flatMap(({ host, claim }) => (host.outage === undefined ? [] : [{ host, claim, outage: host.outage }]));
  const [first] = down;
  if (first === undefined) return [];
  const told = down.map(({ host, claim, outage }) =>
    claim?.machine === undefined
      ? `host ${host.name}: ${outage.reason}`
      : `host ${host.name} of Machine ${claim.machine}: ${outage.reason}`,
  );
  const since = Math.min(...down.map(({ outage }) => outage.at));
  if (down.every(({ outage }) => outage.isUnknown === true)) {
    return [condition(type, 'Unknown', { reason: 'JumpHostDown', message: told.join('; '), since })];
  }
  const { name, user } = first.host;
  const next =
    type === ofMachines
      ? `. If its address has changed: slipway host add ADDRESS --name ${shellWord(name)} --user ${shellWord(user)} --key-file FILE`
      : '';
  return [condition(type, 'False', { reason: 'HostDown', message: `${told.join('; ')}${next}`, since })];
}

function describeBehind(entries: readonly HostEntry[]): readonly Condition[] {
  const told = entries.flatMap(({ host: { name, firewallBehind } }) =>
    firewallBehind === undefined ? [] : `host ${name} does not have the manifest's firewall: ${firewallBehind.reason}`,
  );
  return told.length === 0 ? [] : [condition('PortsClosed', 'False', { reason: 'HostBehind', message: told.join('; ') })];
}

function recommendFirewall(entries: readonly HostEntry[]): readonly Condition[] {
  const exposed = listMachineAddresses(entries).filter(isPublic);
  if (exposed.length === 0) return [];
  const message = `anybody who reaches ${nameSome(exposed, 3)} can send packets into the Pod network. Apply firewall: true in the ClusterSafeguards`;
  return [condition('PortsClosed', 'False', { reason: 'PublicAddresses', message })];
}

/** True if anybody on the internet may be able to send packets to this address. */
function isPublic(address: string): boolean {
  return (ipaddr.IPv4.isValidFourPartDecimal(address) || ipaddr.IPv6.isValid(address)) && ipaddr.parse(address).range() === 'unicast';
}
