import { defined } from '../../api/defined.ts';
import { chooseHosts, describeLack, whyUnavailable } from '../hosts/choose-hosts.ts';
import type { HostEntry } from '../hosts/host.ts';
import type { Machine } from '../state/machine.ts';
import type { PodTraffic } from '../hosts/pod-encryption.ts';

/** Returns messages about the hosts that the inventory lacks for a new cluster's Machines and load balancer; empty if it lacks none. */
export function findLackingHosts(request: {
  readonly machines: readonly Pick<Machine, 'name' | 'role' | 'infrastructure' | 'failureDomain'>[];
  readonly loadBalancerHosts: readonly string[];
  /** Names of the pools whose provisioners make hosts on demand. */
  readonly pools: readonly string[];
  readonly entries: readonly HostEntry[];
  /** UID of the cluster that the new one replaces. */
  readonly clusterUid?: string;
  readonly podTraffic?: PodTraffic | undefined;
}): readonly string[] {
  const { machines, loadBalancerHosts, pools, entries, clusterUid, podTraffic } = request;
  const unusable = loadBalancerHosts.flatMap((name) => {
    const entry = entries.find(({ host }) => host.name === name);
    const why = entry === undefined ? 'not in the inventory' : whyUnavailable(entry, clusterUid);
    return why === undefined ? [] : [`host ${name} of the load balancer is ${why}`];
  });
  const requests = machines.flatMap(({ name, role, failureDomain, infrastructure: { ssh } }) =>
    ssh === undefined || pools.includes(ssh.pool ?? '')
      ? []
      : [{ machine: name, role, requirements: ssh, ...defined({ failureDomain, clusterUid, podTraffic }) }],
  );
  const others = entries.filter(({ host }) => !loadBalancerHosts.includes(host.name));
  const { without } = chooseHosts(requests, others);
  const besides = others.length < entries.length ? ", not counting the load balancer's" : '';
  return without.length === 0 ? unusable : [...unusable, `${describeLack(without)}${besides}`];
}
