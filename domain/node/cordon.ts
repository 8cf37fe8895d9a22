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

/** Returns the change that cordons a Node. Undefined: it is cordoned already. */
export function decideCordon({ unschedulable }: CordonState): CordonChange | undefined {
  return unschedulable ? undefined : { unschedulable: true, annotations: { [CORDONED_ANNOTATION]: 'drain' } };
}

export function decideUncordon({ annotations }: CordonState): CordonChange | undefined {
  return CORDONED_ANNOTATION in annotations ? { unschedulable: false, annotations: { [CORDONED_ANNOTATION]: null } } : undefined;
}

/** True if Slipway keeps Pods off the Node, by its cordon or by the breakfix taint. */
export function isCordonedBySlipway({ annotations, taints }: NamedNode): boolean {
  return CORDONED_ANNOTATION in annotations || hasBreakfixTaint(taints);
}
