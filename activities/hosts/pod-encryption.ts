import type { HostRequirements } from '../../api/desired-cluster.ts';
import type { Host, HostEntry } from '../../domain/hosts/host.ts';
import { isExposedPool, refuseUnfit, whyEncrypt, type PodTraffic } from '../../domain/hosts/pod-encryption.ts';
import { wireGuardTrialScript } from '../../domain/hosts/trials.ts';
import { hostTarget } from './host-target.ts';
import type { HostDeps, Inventory } from './inventory.ts';
import { answerTimeoutMs, askAll } from './run-on-host.ts';

/** Returns the names of the required pools whose machines will have public Node addresses. */
export async function listExposedPools({ pools }: Inventory, requirements: readonly HostRequirements[]): Promise<readonly string[]> {
  const names = (await pools.list()).map(({ name }) => name).filter((name) => requirements.some(({ pool }) => pool === name));
  const loaded = await Promise.all(names.map((name) => pools.load(name)));
  return loaded.flatMap((pool) => (pool && isExposedPool(pool) ? [pool.name] : []));
}

export type PodsToPreview = { readonly traffic: PodTraffic; readonly requirements: readonly HostRequirements[]; readonly isNew: boolean };
export type PodPreview = { readonly podTraffic?: string; readonly refusals?: readonly string[] };

/** Predicts how the Pod traffic of a plan's new Machines is protected. `hosts` has undefined for each host that must be ordered. */
export async function previewPodTraffic(
  deps: HostDeps,
  request: PodsToPreview & { readonly hosts: readonly (Host | undefined)[]; readonly entries: readonly HostEntry[] },
  signal: AbortSignal,
): Promise<PodPreview> {
  const { requirements, entries, isNew } = request;
  const known = [...new Set(request.hosts)].flatMap((host) => (host?.facts?.nodeAddress ? [host] : []));
  const exposedPools = request.traffic === 'undecided' ? await listExposedPools(deps.inventory, requirements) : undefined;
  const why = exposedPools && whyEncrypt(known, { requirements, entries, exposedPools });
  const traffic = why === undefined ? request.traffic : 'encrypted';
  const refusals = refuseUnfit(traffic === 'encrypted' ? await tryWireGuard(deps, known, signal) : known, traffic, isNew);
  if (refusals.length > 0) return { refusals: why ? refusals.toSpliced(1, 0, `The cluster needs it, because ${why}`) : refusals };
  if (!isNew) return {};
  if (traffic === 'encrypted') return { podTraffic: `encrypted with WireGuard, because ${why ?? 'the manifest asks for it'}` };
  const isCertain = known.length === request.hosts.length;
  return {
    podTraffic: isCertain
      ? 'not encrypted, because it stays on private addresses'
      : "encrypted with WireGuard only if a Node's address is public",
  };
}

/** Marks the hosts that cannot make a WireGuard link now, because their last check may be older than their kernel. */
async function tryWireGuard({ runner }: HostDeps, hosts: readonly Host[], signal: AbortSignal): Promise<readonly Host[]> {
  const { answers } = await askAll(hosts, async (host) => {
    const { exitCode } = await runner.run(hostTarget(host), wireGuardTrialScript, { signal, timeoutMs: answerTimeoutMs });
    // ip exits with 2 if the kernel refuses.
    return exitCode === 2 ? host : undefined;
  });
  return hosts.map((host) => (host.facts && answers.includes(host) ? { ...host, facts: { ...host.facts, lacksWireGuard: true } } : host));
}
