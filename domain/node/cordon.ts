import { hasBreakfixTaint } from './breakfix-taint.ts';
import type { NamedNode } from './node-drift.ts';

/**
 * Annotation that a removal or a patch sets on a Node together with `unschedulable`. Only Nodes with it are made schedulable
 * again, so that a cordon set by a person stays.
 */
export const CORDONED_ANNOTATION = 'slipway.dev/cordoned-for';

type CordonState = { readonly unschedulable: boolean; readonly annotations: Readonly<Record<string, string>> };

/** Changes to a Node. An annotation with the value null is removed. */
export type CordonChange = { readonly unschedulable: boolean; readonly annotations: Readonly<Record<string, string | null>> };

/** The annotation's value on a Node that its own host has cordoned for a shutdown. The host takes that back at its next boot. */
export const FOR_SHUTDOWN = 'shutdown';

export function isShuttingDown(node: Pick<CordonState, 'annotations'> | undefined): boolean {
  return node?.annotations[CORDONED_ANNOTATION] === FOR_SHUTDOWN;
}

/** Returns the change that cordons a Node. Undefined: it is cordoned already, and not only until its next boot. */
export function decideCordon(node: CordonState): CordonChange | undefined {
  return node.unschedulable && !isShuttingDown(node) ? undefined : { unschedulable: true, annotations: { [CORDONED_ANNOTATION]: 'drain' } };
}

export function decideUncordon({ annotations }: CordonState): CordonChange | undefined {
  return CORDONED_ANNOTATION in annotations ? { unschedulable: false, annotations: { [CORDONED_ANNOTATION]: null } } : undefined;
}

/** True if Slipway keeps Pods off the Node, by its cordon or by the breakfix taint. */
export function isCordonedBySlipway({ annotations, taints }: NamedNode): boolean {
  return CORDONED_ANNOTATION in annotations || hasBreakfixTaint(taints);
}
