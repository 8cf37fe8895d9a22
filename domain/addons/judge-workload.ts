import type { AddonRollout } from './addon-rollout.ts';
import { daemonSetRollout, deploymentRollout, reportedDaemonSetRollout, statefulSetRollout } from './count-pods.ts';
import { findCreateProblem, findPodProblems, type Surroundings } from './find-problem.ts';
import type { WorkloadObject } from './workload-objects.ts';
import { describeWorkload, type WorkloadReference, type WorkloadStatus } from './workloads.ts';

export type WorkloadFacts = Surroundings & { readonly nodes: readonly { readonly name: string; readonly ready: string }[] };

const rolloutOf = { Deployment: deploymentRollout, DaemonSet: reportedDaemonSetRollout, StatefulSet: statefulSetRollout };

/**
 * Judges a workload as `kubectl rollout status` does. With `facts`, also finds out why it is not available, and disregards the Pods of a
 * DaemonSet on Nodes that are not Ready.
 * @param object undefined if the workload does not exist
 */
export function judgeWorkload(workload: WorkloadReference, object: WorkloadObject | undefined, facts?: WorkloadFacts): WorkloadStatus {
  if (object === undefined) {
    return { workload, wanted: 0, available: 0, lacks: 'no Pods', problem: { message: 'it does not exist', cause: 'final' } };
  }
  const reachable = workload.kind === 'DaemonSet' ? readyNodesIfSomeAreNot(facts?.nodes ?? []) : undefined;
  const pods = facts?.pods ?? [];
  const rollout = reachable === undefined ? rolloutOf[workload.kind](object) : daemonSetRollout(object, { pods, reachable });
  const counts = { workload, wanted: rollout.wanted, available: rollout.available };
  if ((object.status?.observedGeneration ?? 0) < (object.metadata?.generation ?? 0)) {
    return { ...counts, lacks: 'its controller has not seen it yet' };
  }
  const lacks = describeLack(rollout);
  if (lacks === undefined) return counts;
  if (facts === undefined) return { ...counts, lacks };
  const counted = pods.filter(({ spec }) => spec?.nodeName === undefined || (reachable?.includes(spec.nodeName) ?? true));
  const isPodMissing = counted.length < rollout.wanted || (workload.kind === 'Deployment' && rollout.updated < rollout.wanted);
  const problems = [
    ...findPodProblems(object, { ...facts, pods: counted }),
    (isPodMissing ? findCreateProblem(workload, object, facts) : undefined) ?? [],
    object.spec?.paused === true ? { message: 'its rollout is paused' } : [],
  ].flat();
  const problem = problems.find(({ cause }) => cause !== undefined) ?? problems[0];
  return { ...counts, lacks, ...(problem && { problem }) };
}

/** Undefined if all Nodes are Ready. Also if none is, because the DaemonSet may be the network that they all wait for. */
function readyNodesIfSomeAreNot(nodes: WorkloadFacts['nodes']): readonly string[] | undefined {
  const ready = nodes.filter((node) => node.ready === 'True').map(({ name }) => name);
  return ready.length === 0 || ready.length === nodes.length ? undefined : ready;
}

function describeLack({ wanted, updated, available, old }: AddonRollout): string | undefined {
  if (available < wanted) return `${available} of ${wanted} ${old > 0 ? 'new ' : ''}Pods available`;
  if (updated < wanted) return `${updated} of ${wanted} Pods updated`;
  return old > 0 ? `${old} old ${old === 1 ? 'Pod has' : 'Pods have'} not ended` : undefined;
}

/** Returns a line for each workload that is not available, for example "Deployment shop/web: 0 of 1 Pods available: image …". */
export function describeUnavailable(statuses: readonly WorkloadStatus[]): readonly string[] {
  return statuses.flatMap(({ workload, lacks, problem }) =>
    lacks === undefined ? [] : [`${describeWorkload(workload)}: ${lacks}${problem === undefined ? '' : `: ${problem.message}`}`],
  );
}
