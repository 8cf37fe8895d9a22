import { nameOf } from './decide-drain.ts';
import { decideVolumeDetach, type AttachedVolume, type WaitDecision } from './decide-volume-detach.ts';
import type { DrainPod } from './drain-pod.ts';

/**
 * How long Slipway waits for Kubernetes to release the Pods and volumes of a lost Node. Kubernetes marks the Node as
 * not reporting after 50 s, which it checks every 5 s. The Pod garbage collector runs every 20 s
 * (node_lifecycle_controller.go, podgc gc_controller.go). That gives 75 s, plus one more round for a busy control
 * plane.
 */
export const releaseTimeoutMs = 95_000;

/**
 * Decides whether the Node of a lost Machine can be deleted. While the Node exists with the out-of-service taint,
 * Kubernetes removes its ending Pods and detaches their volumes quickly. Without the Node, the Pods would remain for a
 * minute and the volumes for six, and a StatefulSet would not create new Pods until then. After the timeout Slipway
 * stops waiting, and Kubernetes finishes later.
 */
export function decideRelease(facts: {
  readonly pods: readonly DrainPod[];
  readonly attached: readonly AttachedVolume[];
  readonly elapsedMs: number;
}): WaitDecision {
  const { pods, attached, elapsedMs } = facts;
  const ending = pods.filter((pod) => pod.deletingSince !== undefined && !pod.mirror);
  const claimsOfLeftPods = pods.filter((pod) => !ending.includes(pod)).flatMap(({ claims = [] }) => claims);
  const volumes = decideVolumeDetach({ attached, claimsOfLeftPods, reachable: true, elapsedMs });
  const left = [
    ...ending.map((pod) => `${nameOf(pod)} to be deleted`),
    ...(volumes.action === 'wait' ? volumes.waitingFor.map((volume) => `${volume} to be detached`) : []),
  ];
  if (left.length === 0) return { action: 'done' };
  return elapsedMs >= releaseTimeoutMs ? { action: 'giveUp', left } : { action: 'wait', waitingFor: left };
}
