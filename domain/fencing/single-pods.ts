import type { DrainPod } from '../drain/drain-pod.ts';

/** Controllers that replace a Pod without waiting for its end, so that their Pods may run twice anyway. */
export const impatientControllers = ['ReplicaSet', 'ReplicationController', 'Job'];

/**
 * True if a Pod must never run beside its replacement: it has a claim, or its controller is a StatefulSet or an operator. A host that
 * fences itself applies the same rule, in `repeatablePods`.
 */
export function mustRunOnce({ controller, mirror, claims, phase }: DrainPod): boolean {
  if (mirror || controller?.kind === 'DaemonSet' || phase === 'Succeeded' || phase === 'Failed') return false;
  return claims !== undefined || (controller !== undefined && !impatientControllers.includes(controller.kind));
}
