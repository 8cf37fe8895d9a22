import { setTimeout as delay } from 'node:timers/promises';
import { type Findings, inWaves, listProbes, parseProbed, probeConnectionsScript } from '../../domain/hosts/firewall-probes.ts';
import { type Admission, endTrialScript, removeFirewallScript, tryFirewallScript } from '../../domain/hosts/firewall-scripts.ts';
import type { HostEntry } from '../../domain/hosts/host.ts';
import type { Reading } from '../kubernetes/read-data.ts';
import { readNodeAddresses, readPodAddresses } from '../kubernetes/read-network.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { withinTime } from '../runtime/within-time.ts';
import type { WorkloadCluster } from '../seams/workload-cluster.ts';
import { sideBySide } from './admit-hosts.ts';
import { FirewallTakenBackError } from './errors.ts';
import type { HostDeps } from './inventory.ts';
import { createRunOnHost } from './run-on-host.ts';

const [hostTimeoutMs, listTimeoutMs, kubeletTimeoutMs] = [60_000, 20_000, 5000];
/** A check counts as lost once it has failed this often in a row. */
const [looks, pauseMs] = [3, 2000];

export type Trial = {
  readonly api: Omit<Reading, 'signal'> & { readonly workload: Pick<WorkloadCluster, 'reachesKubelet'> };
  readonly admission: Admission;
  /** The cluster's hosts that answer. */
  readonly hosts: readonly HostEntry[];
  /** The hosts that get other rules, with these. */
  readonly rules: ReadonlyMap<HostEntry, string>;
  /** Machines that are joining, leaving or being changed. What they lose meanwhile says nothing about the rules. */
  readonly unsteady: readonly string[];
  /** True if the cluster has had no firewall. A failure then also removes it from Machines that have joined with it since. */
  readonly isFirst: boolean;
};

/**
 * Loads the rules on trial, wave by wave, and checks after each wave that the cluster serves as before. After any failure, all hosts go
 * back to their former rules; one that this call no longer reaches does so by itself. The caller has to make the rules last.
 * @throws FirewallTakenBackError
 */
export async function tryRules({ runner }: HostDeps, trial: Trial, signal: AbortSignal): Promise<void> {
  const { admission, hosts, rules, isFirst } = trial;
  const runOn = createRunOnHost(runner);
  const run = ({ host }: HostEntry, what: string, script: string, until = signal) =>
    runOn(host, what, script, { signal: until, timeoutMs: hostTimeoutMs });
  const tried = new Set<HostEntry>();
  const look = createLook(trial, signal, async (entry, script) => (await run(entry, 'probing the connections of its Node', script)).stdout);

  // An attempt whose worker has died may have left rules on trial, and what they cut off must not count as normal.
  await inBatches([...rules.keys()], sideBySide, (entry) => run(entry, 'ending an earlier trial of its firewall', endTrialScript));
  const served = [...(await look(tried))].flatMap(([says, holds]) => (holds ? says : []));
  try {
    for (const wave of inWaves([...rules], ([{ claim }]) => claim?.made?.role === 'worker')) {
      await inBatches(wave, sideBySide, ([entry, text]) => run(entry, 'trying its firewall', tryFirewallScript(text, admission)));
      for (const [entry] of wave) tried.add(entry);
      for (let [lost, count] = [served, 1]; lost.length > 0; count += 1) {
        if (count > looks) throw new FirewallTakenBackError({ hosts: wave.map(([{ host }]) => host.name), lost, isFirst });
        if (count > 1) await delay(pauseMs, undefined, { signal });
        const now = await look(tried);
        lost = lost.filter((says) => now.get(says) === false);
      }
    }
  } catch (error) {
    const [all, script] = isFirst ? [hosts, removeFirewallScript] : [[...rules.keys()], endTrialScript];
    // Runs after a cancel too.
    const takeBack = (entry: HostEntry) => run(entry, 'taking its firewall back', script, AbortSignal.timeout(hostTimeoutMs));
    await inBatches(all, sideBySide, (entry) => takeBack(entry).catch(() => undefined));
    throw error;
  }
}

/** Returns a function that makes all checks once. While the API is silent, it probes the Nodes and Pods that it has read last. */
function createLook({ api, hosts, unsteady }: Trial, signal: AbortSignal, probe: (entry: HostEntry, script: string) => Promise<string>) {
  const read = async (limited: AbortSignal) => {
    const reading = { ...api, signal: limited };
    const [nodes, pods] = await Promise.all([readNodeAddresses(reading), readPodAddresses(reading)]);
    return nodes
      .filter(({ name }) => !unsteady.includes(name))
      .flatMap(({ addresses: [address], tunnels, ...node }) =>
        address === undefined ? [] : { ...node, address, pods: [...(pods.get(node.name) ?? []).slice(0, 2), ...tunnels] },
      );
  };
  let nodes: Awaited<ReturnType<typeof read>> = [];
  return async (tried: ReadonlySet<HostEntry>): Promise<Findings> => {
    const fresh = await withinTime(signal, listTimeoutMs, read).catch(() => undefined);
    nodes = fresh ?? nodes;
    const askHost = async (entry: HostEntry) => {
      const { machine: name = entry.host.name } = entry.claim ?? {};
      if (unsteady.includes(name)) return [];
      const own = nodes.find((node) => node.name === name);
      const probes = own === undefined ? [] : listProbes(own, nodes);
      const { findings, isOnTrial } = parseProbed(name, probes, await probe(entry, probeConnectionsScript(probes)));
      if (tried.has(entry) && !isOnTrial) throw new Error(`host ${entry.host.name} has ended the trial of its firewall too early`);
      return [...findings];
    };
    const askKubelet = async ({ name, isReady }: (typeof nodes)[number]) => {
      const reaches = withinTime(signal, kubeletTimeoutMs, (limited) => api.workload.reachesKubelet(api.access, name, limited));
      return [
        [`Node ${name} is Ready`, isReady],
        [`the API server can reach the kubelet of ${name}`, await reaches.catch(() => false)],
      ] as const;
    };
    const [ofHosts, ofNodes] = await Promise.all([inBatches(hosts, sideBySide, askHost), inBatches(fresh ?? [], sideBySide, askKubelet)]);
    signal.throwIfAborted();
    return new Map([['Slipway can reach the API', fresh !== undefined], ...ofHosts.flat(), ...ofNodes.flat()]);
  };
}
