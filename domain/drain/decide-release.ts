import { nameOf } from './decide-drain.ts';
import { decideVolumeDetach, type AttachedVolume, type WaitDecision } from './decide-volume-detach.ts';
import type { DrainPod } from './drain-pod.ts';

/**
 * How long Slipway waits for Kubernetes to release the Pods and volumes of a lost Node. The sum of: 50 s until the Node counts as
 * unresponsive, 5 s between Node checks (node_lifecycle_controller.go), and two 20 s rounds of the Pod garbage collector
 * (gc_controller.go). The second round allows for a busy control plane.
 */
export const releaseTimeoutMs = 95_000;

/**
 * Decides whether the Node of a lost Machine can be deleted yet. Slipway waits, up to a timeout, until the Node's Pods and volumes are
 * released, which the out-of-service taint makes fast. Deleting the Node earlier would leave its Pods for one minute and its volumes for
 * six, and so delay new StatefulSet Pods.
 */
export function decideRelease(facts: {
  readonly pods: readonly DrainPod[];
  readonly attached: readonly AttachedVolume[];
  readonly elapsedMs: number;
}): WaitDecision {
  const { pods, attached, elapsedMs } = facts;
  const ending = pods.filter(isEnding);
  const claimsOfLeftPods = pods.filter((pod) => !ending.includes(pod)).flatMap(({ claims = [] }) => claims);
  const volumes = decideVolumeDetach({ attached, claimsOfLeftPods, reachable: true, elapsedMs });
  const left = [
    ...ending.map((pod) => `${nameOf(pod)} to be deleted`),
    ...(volumes.action === 'wait' ? volumes.waitingFor.map((volume) => `${volume} to be detached`) : []),
  ];
  if (left.length === 0) return { action: 'done' };
  return elapsedMs >= releaseTimeoutMs ? { action: 'giveUp', left } : { action: 'wait', waitingFor: left };
}

export function isEnding({ deletingSince, mirror }: DrainPod): boolean {
  return deletingSince !== undefined && !mirror;
}
