import type { V1Node } from '@kubernetes/client-node';
import { UNINITIALIZED_TAINT } from '../../api/cloud-controller.ts';
import { defined } from '../../api/defined.ts';
import { hasBreakfixTaint } from '../../domain/node/breakfix-taint.ts';
import type { NodeCondition, ObservedNode } from '../../domain/state/observation.ts';

/** Reads the Ready condition that the kubelet reports. A missing condition counts as Unknown, never as False. */
export function observeNode(node: V1Node): ObservedNode {
  const ready = node.status?.conditions?.find((condition) => condition.type === 'Ready');
  return {
    name: node.metadata?.name ?? '',
    ready: ready?.status === 'True' || ready?.status === 'False' ? ready.status : 'Unknown',
    reason: ready?.reason ?? 'NoStatus',
    message: ready?.message ?? 'the kubelet has not reported yet',
    kubeletVersion: node.status?.nodeInfo?.kubeletVersion ?? '',
    readySince: ready?.lastTransitionTime === undefined ? 0 : new Date(ready.lastTransitionTime).getTime(),
    ...(node.spec?.taints?.some(({ key }) => key === UNINITIALIZED_TAINT) && { uninitialized: true }),
    ...(hasBreakfixTaint(node.spec?.taints) && { inBreakfix: true }),
  };
}

/** Returns the Node's conditions. Their writers may omit reason and message. */
export function conditionsOf({ status }: V1Node): readonly NodeCondition[] {
  return (status?.conditions ?? []).map(({ type, status: stands, reason = '', message = '', lastTransitionTime }) => ({
    type,
    status: stands === 'True' || stands === 'False' ? stands : 'Unknown',
    reason,
    message,
    ...defined({ changedAt: lastTransitionTime === undefined ? undefined : new Date(lastTransitionTime).getTime() }),
  }));
}
