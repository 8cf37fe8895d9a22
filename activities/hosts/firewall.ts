import { defined } from '../../api/defined.ts';
import { type Admission, removeFirewallScript, setFirewallScript } from '../../domain/hosts/firewall-scripts.ts';
import { firewallOf, listMachineAddresses, renderRules } from '../../domain/hosts/firewall.ts';
import type { Host, HostEntry } from '../../domain/hosts/host.ts';
import { installTools } from '../../domain/hosts/system/linux.ts';
import { firstLine } from '../../domain/printable.ts';
import { sshErrors } from '../../domain/progress/outlast-failure.ts';
import { listUnsteady, mayCatchUp } from '../../domain/rollout/firewall-change.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import type { FirewallRequest, Machines } from '../seams/machines.ts';
import type { WorkloadCluster } from '../seams/workload-cluster.ts';
import { admitHosts, sideBySide, surveyAddresses } from './admit-hosts.ts';
import { FirewallTakenBackError } from './errors.ts';
import { tryRules } from './firewall-trial.ts';
import { hostTarget } from './host-target.ts';
import type { HostDeps } from './inventory.ts';
import { createRunOnHost } from './run-on-host.ts';

const [changeTimeoutMs, installTimeoutMs] = [30_000, 5 * 60_000];
/** Time between two attempts to install nftables on a host. */
const installAgainMs = 15 * 60_000;

const isChosen = ({ machines, hasLoadBalancer }: FirewallRequest, { claim }: HostEntry): boolean =>
  claim?.machine === undefined ? hasLoadBalancer : machines.includes(claim.machine);

export function createHostFirewall(deps: HostDeps): NonNullable<Machines['setFirewall']> {
  /** What the hosts last admitted, by cluster UID. It spares each Machine of a large create a visit to all others. */
  const admitted = new ClusterCache<Admission>(60_000);
  return async (request, workload, signal) => {
    if (request.trial !== undefined) return changeFirewall(deps, { ...request, trial: request.trial }, workload, signal);
    const { cluster, settings, isServing } = request;
    const entries = await deps.inventory.listOf(cluster);
    const chosen = entries.filter((entry) => isChosen(request, entry));
    const api = isServing && { workload, access: apiAccess(request) };
    const isCurrent = ({ known, hosts, api: ofApi }: Admission, now: readonly HostEntry[]): boolean =>
      known.join() === listMachineAddresses(now).join() && chosen.every(({ host }) => hosts.get(host.name)) && !(api && !ofApi);
    const last = admitted.get(cluster.uid);
    const admission = last && isCurrent(last, entries) ? last : { known: listMachineAddresses(entries), hosts: new Map(), api: undefined };
    await inBatches(chosen, sideBySide, async (entry) => {
      const rules = settings && renderRules(settings, entry);
      if (rules !== undefined) await installNft(deps, entry.host, signal);
      await setRules(deps, entry.host, rules === undefined ? undefined : setFirewallScript(rules, admission), signal);
    });
    if (admission !== last || !isCurrent(admission, await deps.inventory.listOf(cluster))) {
      admitted.set(cluster.uid, await admitHosts(deps, { cluster, ...defined({ api }) }, signal));
    }
    return [];
  };
}

/**
 * Changes the firewall of a cluster that serves. Leaves out a host that is off or cannot get nftables, notes that in the inventory for
 * `keepFirewall`, and returns a warning for it.
 */
async function changeFirewall(
  deps: HostDeps,
  request: FirewallRequest & Required<Pick<FirewallRequest, 'trial'>>,
  workload: WorkloadCluster,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { cluster, settings, trial } = request;
  const api = { workload, access: apiAccess(request) };
  const { entries, admission, silent, apiFailure } = await surveyAddresses(deps, { cluster, ...(settings && { api }) }, signal);
  const hosts = entries.filter(({ host }) => admission.hosts.get(host.name) !== undefined);
  const [failure] = silent.values();
  if (hosts.length === 0 && failure !== undefined) throw failure;
  // Only the API knows the Nodes that are no Machines. Later changes go on without it, because they may be what brings it back.
  if (trial.isFirst && apiFailure !== undefined) throw apiFailure;

  const chosen = entries.filter((entry) => isChosen(request, entry) && admission.hosts.has(entry.host.name));
  const behind = new Map([...silent].map(([name, { message }]) => [name, { reason: firstLine(message), retryAt: 0 }]));
  const rules = new Map<HostEntry, string>();
  await inBatches(chosen, sideBySide, async (entry) => {
    const text = settings && renderRules(settings, entry);
    if (text === undefined || behind.has(entry.host.name)) return;
    try {
      await installNft(deps, entry.host, signal);
      rules.set(entry, text);
    } catch (error) {
      if (signal.aborted || (error instanceof Error && sshErrors.includes(error.name))) throw error;
      const reason = 'it lacks nft or a kernel with nftables, and Slipway cannot install them';
      behind.set(entry.host.name, { reason, retryAt: Date.now() + installAgainMs });
    }
  });
  const ready = chosen.filter(({ host }) => !behind.has(host.name));
  // The Node of a host that has just gone off may still be Ready.
  const unsteady = [...trial.unsteady, ...entries.flatMap(({ host, claim }) => (silent.has(host.name) ? (claim?.machine ?? []) : []))];
  if (rules.size > 0) await tryRules(deps, { ...trial, unsteady, api, admission, hosts, rules }, signal);
  await inBatches(ready, sideBySide, (entry) => {
    const text = rules.get(entry);
    return setRules(deps, entry.host, text && setFirewallScript(text, admission), signal);
  });
  // A Machine may have joined or left meanwhile.
  if (rules.size > 0) await admitHosts(deps, { cluster, api }, signal);
  const left = chosen.flatMap(({ host: { name } }) => {
    const firewallBehind = behind.get(name);
    return firewallBehind === undefined ? [] : { name, firewallBehind };
  });
  for (const { name, firewallBehind } of left) await deps.inventory.update(name, (host) => ({ ...host, firewallBehind }));
  return left.map(({ name, firewallBehind }) => `the firewall of host ${name} changes as soon as it can: ${firewallBehind.reason}`);
}

/** Keeps the addresses that a cluster's hosts admit up to date, and gives the hosts that a change has left out their rules. */
export async function keepFirewall(deps: HostDeps, state: ClusterState, workload: WorkloadCluster, signal: AbortSignal): Promise<void> {
  const { identity: cluster, allocation, desired } = state;
  if (allocation === undefined || desired.firewall === undefined) return;
  const settings = firewallOf(desired, allocation);
  const admission =
    settings && (await admitHosts(deps, { cluster, api: { workload, access: apiAccess({ cluster, allocation }) } }, signal));
  if (!mayCatchUp(state)) return;
  const due: HostEntry[] = [];
  for (const entry of await deps.inventory.listOf(cluster)) {
    const { name, firewallBehind: { retryAt } = {} } = entry.host;
    if (retryAt === undefined || (admission && !admission.hosts.get(name))) continue;
    if (retryAt <= Date.now() || (await hasNft(deps, entry.host, signal))) due.push(entry);
  }
  if (due.length === 0) return;
  const machines = due.flatMap(({ claim }) => claim?.machine ?? []);
  const request = { cluster, allocation, ...defined({ settings }), machines, hasLoadBalancer: machines.length < due.length };
  try {
    await changeFirewall(deps, { ...request, trial: { isFirst: false, unsteady: listUnsteady(state) } }, workload, signal);
  } catch (error) {
    if (!(error instanceof FirewallTakenBackError)) throw error;
    for (const { host } of due) await deps.inventory.update(host.name, (now) => ({ ...now, firewallBehind: { reason: error.why } }));
  }
}

/** Fails if the host lacks the program, or its kernel nftables. */
const useNft = 'PATH=$PATH:/usr/sbin:/sbin nft list tables';

async function hasNft({ runner }: HostDeps, host: Host, signal: AbortSignal): Promise<boolean> {
  return (await runner.run(hostTarget(host), useNft, { signal, timeoutMs: changeTimeoutMs })).exitCode === 0;
}

async function installNft(deps: HostDeps, host: Host, signal: AbortSignal): Promise<void> {
  if (await hasNft(deps, host, signal)) return;
  const script = `${installTools(['nft'], host.packageRepository)}\n${useNft}`;
  await createRunOnHost(deps.runner)(host, `installing nftables for the firewall (${instead})`, script, {
    signal,
    timeoutMs: installTimeoutMs,
  });
}

const instead = 'to do without, set firewall: false in the ClusterSafeguards';

/** Removes the host's firewall if there is no script. */
async function setRules({ runner, inventory }: HostDeps, host: Host, script: string | undefined, signal: AbortSignal): Promise<void> {
  const what = script === undefined ? 'removing its firewall' : `setting its firewall (${instead})`;
  await createRunOnHost(runner)(host, what, script ?? removeFirewallScript, { signal, timeoutMs: changeTimeoutMs });
  if (host.firewallBehind !== undefined) await inventory.update(host.name, ({ firewallBehind: _done, ...rest }) => rest);
}
