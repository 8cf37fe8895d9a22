import { listMachineAddresses, renderRules } from '../../domain/hosts/firewall.ts';
import type { Host, HostEntry } from '../../domain/hosts/host.ts';
import { lookForNftScript } from '../../domain/hosts/install-script.ts';
import { installTools } from '../../domain/hosts/system/linux.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import type { Machines } from '../seams/machines.ts';
import type { HostDeps } from './inventory.ts';
import { askAll, createRunOnHost } from './run-on-host.ts';
import { admitHostsScript, removeFirewallScript, setFirewallScript } from '../../domain/hosts/firewall-scripts.ts';

const [changeTimeoutMs, installTimeoutMs] = [30_000, 5 * 60_000];
/** Number of hosts that are changed in parallel. */
const sideBySide = 50;

/**
 * Makes each host of a cluster that has the firewall admit exactly the cluster's hosts. Leaves out hosts that do not answer; they catch up
 * at the next call. Repeats until the inventory is still the same afterwards, because it may have overwritten a later call's addresses.
 */
export async function admitHosts(
  { inventory, runner }: HostDeps,
  cluster: Pick<ClusterIdentity, 'uid'>,
  signal: AbortSignal,
): Promise<void> {
  for (let sent = ''; ;) {
    const entries = await inventory.listOf(cluster);
    const script = admitHostsScript(listMachineAddresses(entries));
    if (script === sent) return;
    const admit = (host: Host) => createRunOnHost(runner)(host, 'admitting hosts in its firewall', script, { signal, timeoutMs: 10_000 });
    const used = entries.filter(({ claim }) => claim?.machine === undefined || claim.made !== undefined);
    await inBatches(used, sideBySide, ({ host }) => askAll([host], admit));
    sent = script;
  }
}

export function createHostFirewall(deps: HostDeps): NonNullable<Machines['setFirewall']> {
  const { inventory, runner } = deps;
  const runOn = createRunOnHost(runner);
  /** The hosts that were last admitted, by cluster UID. It spares each Machine of a large create a visit to all others. */
  const admitted = new ClusterCache<string>(60_000);

  const change = async (host: Host, rules: string | undefined, addresses: readonly string[], signal: AbortSignal): Promise<void> => {
    const options = { signal, timeoutMs: changeTimeoutMs };
    if (rules === undefined) return void (await runOn(host, 'removing its firewall', removeFirewallScript, options));
    const instead = 'to do without, set firewall: false in the ClusterSafeguards';
    if ((await runOn(host, 'looking for nft', lookForNftScript, options)).stdout.includes('missing=')) {
      const script = installTools(['nft'], host.packageRepository);
      await runOn(host, `installing nftables for the firewall (${instead})`, script, { signal, timeoutMs: installTimeoutMs });
    }
    await runOn(host, `setting its firewall (${instead})`, setFirewallScript(rules, addresses), options);
  };

  return async ({ cluster, settings, machines, hasLoadBalancer }, signal) => {
    const entries = await inventory.listOf(cluster);
    const addresses = listMachineAddresses(entries);
    const isChosen = ({ claim }: HostEntry): boolean => (claim?.machine === undefined ? hasLoadBalancer : machines.includes(claim.machine));
    await inBatches(entries.filter(isChosen), sideBySide, (entry) =>
      change(entry.host, settings && renderRules(settings, entry), addresses, signal),
    );
    const now = listMachineAddresses(await inventory.listOf(cluster)).join();
    if (now === addresses.join() && now === admitted.get(cluster.uid)) return;
    await admitHosts(deps, cluster, signal);
    admitted.set(cluster.uid, now);
  };
}
