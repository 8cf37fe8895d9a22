import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import type { DrainRule } from '../../api/drain-rule.ts';
import { decideDrain, decidePods, nameOf, type PodDecision } from '../../domain/drain/decide-drain.ts';
import type { EvictionAnswer } from '../../domain/drain/drain-pod.ts';
import { needsNamespaces } from '../../domain/drain/drain-rules.ts';
import { dnsNamespace, isDnsPod, keepDns } from '../../domain/drain/keep-dns.ts';
import type { NodeReachability } from '../../domain/drain/node-reachability.ts';
import type { Progress } from '../runtime/progress.ts';
import type { NodeMaintenance } from '../seams/node-maintenance.ts';
import type { ApiAccess } from '../seams/workload-cluster.ts';
import { DrainImpossibleError } from './errors.ts';

/**
 * Milliseconds between eviction rounds: short in a drain's first 15 s, when most Pods end, and longer afterwards. Both are below kubectl's
 * 5 s and Cluster API's 20 s, because a PodDisruptionBudget usually allows the next eviction within seconds.
 */
const roundMs = { first: 500, later: 2000 } as const;
const firstRoundsMs = 15_000;

/**
 * Termination grace period for Pods whose kubelet does not answer, and so cannot stop them anyway (Cluster API
 * machine_controller.go).
 */
const unreachableGraceSeconds = 1;

export type DrainResult = {
  readonly outcome: 'drained' | 'timeout' | 'unreachable';
  /** Up to twenty Pods that remain on the Node after the drain, each with the reason. */
  readonly left: readonly string[];
};

/** Evicts a Node's Pods in rounds until none is left that may be evicted. */
export async function drain(request: {
  readonly maintenance: NodeMaintenance;
  readonly access: ApiAccess;
  readonly node: string;
  /** The MachineDrainRules that select the Node's Machine. */
  readonly rules: readonly DrainRule[];
  readonly signal: AbortSignal;
  readonly lookAtNode: () => Promise<NodeReachability>;
  readonly elapsedMs: () => number;
  readonly timeoutMs?: number;
  readonly onProgress: (progress: Omit<Progress, 'phase'>) => void;
}): Promise<DrainResult> {
  const { maintenance, access, node, rules, signal, timeoutMs } = request;
  for (;;) {
    const reachability = await request.lookAtNode();
    const pods = await maintenance.listPods(access, node, signal);
    const namespaces = needsNamespaces(rules) ? await maintenance.listNamespaces(access, signal) : undefined;
    const dnsPods = pods.some(isDnsPod) ? (await maintenance.listPodsOfNamespace(access, dnsNamespace, signal)).filter(isDnsPod) : [];
    const wanted = decidePods(pods, reachability, { rules, ...defined({ namespaces }) });
    const decisions = keepDns(wanted, { dnsPods, elapsedMs: request.elapsedMs(), ...defined({ timeoutMs }) });
    const graceSeconds = reachability === 'answers' ? undefined : unreachableGraceSeconds;
    const answers = new Map<string, EvictionAnswer>();
    // Evicts one Pod after the other, because a budget that allows one disruption refuses the second of two parallel requests.
    for (const { pod, action } of decisions) {
      if (action === 'evict') answers.set(pod.uid, await maintenance.evict(access, pod, signal, graceSeconds));
      if (action === 'delete') await maintenance.deletePod(access, pod, unreachableGraceSeconds, signal);
    }
    if (reachability === 'lost') return abandon(decisions);
    const progress = decideDrain({ decisions, answers, elapsedMs: request.elapsedMs(), ...defined({ timeoutMs }) });
    switch (progress.action) {
      case 'done':
        return { outcome: reachability === 'answers' ? 'drained' : 'unreachable', left: progress.reasons.slice(0, 20) };
      case 'timeout':
        return { outcome: 'timeout', left: progress.reasons.slice(0, 20) };
      case 'giveUp':
        throw new DrainImpossibleError(node, progress.reasons);
      case 'again':
        request.onProgress({
          waitingFor: progress.waitingFor,
          evictionRefused: [...answers.values()].some(({ kind }) => kind === 'refused'),
        });
        await sleep(request.elapsedMs() < firstRoundsMs ? roundMs.first : roundMs.later, undefined, { signal });
    }
  }
}

/**
 * Ends the drain of a lost Node without waiting for its Pods, because no kubelet can stop them. Their volumes are
 * detached once the Machine is off.
 */
function abandon(decisions: readonly PodDecision[]): DrainResult {
  const left = decisions.filter(({ action }) => action === 'delete').map(({ pod }) => `${nameOf(pod)} was on a Node that does not answer`);
  return { outcome: 'unreachable', left: left.slice(0, 20) };
}
