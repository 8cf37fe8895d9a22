import type { NodeState } from '../node/node-update.ts';

/** The Lease that a kubelet renews every ten seconds. */
export type NodeLease = {
  readonly node: string;
  /** Its `renewTime`. Only compared for equality, because the host's clock may be wrong. */
  readonly renewedAt: string;
  /** Its resourceVersion, which also changes when a host that fences itself writes to it. */
  readonly version: string;
  /** The revision of etcd at which it was read. */
  readonly readAt: string;
  /** The Machines that its host asks before it stops Pods. Undefined: the host does not fence itself. */
  readonly witnesses?: readonly string[];
};

/** Annotation of a Lease with the names of its host's witnesses, separated by spaces. Only the host writes it. */
export const WITNESSES_ANNOTATION = 'slipway.dev/witnesses';

/** Annotation of a Node whose out-of-service taint is Slipway's. A person's taint stays when the host returns. */
export const FENCED_ANNOTATION = 'slipway.dev/fenced';

export const outOfServiceTaint = { key: 'node.kubernetes.io/out-of-service', value: 'nodeshutdown', effect: 'NoExecute' };

export function hasFenceMark(node: Pick<NodeState, 'annotations'> | undefined): boolean {
  return node?.annotations[FENCED_ANNOTATION] !== undefined;
}

/** The annotation alone proves nothing: once a person has removed the taint, the host may have started Pods again. */
export function isFenced(node: Pick<NodeState, 'annotations' | 'taints'> | undefined): boolean {
  return hasFenceMark(node) && node?.taints.some(({ key }) => key === outOfServiceTaint.key) === true;
}

/** How long a Lease must stay the same before Slipway looks at its host. Looking changes nothing, so one missed renewal is enough. */
export const silentAfterMs = 15_000;

/** A Lease's `renewTime`, and when the worker first saw that value (epoch milliseconds). `hasChanged`: it has seen another before. */
export type SeenLease = { readonly renewedAt: string; readonly since: number; readonly hasChanged: boolean };

export function seeLease(before: SeenLease | undefined, { renewedAt }: NodeLease, now: number): SeenLease {
  return before?.renewedAt === renewedAt ? before : { renewedAt, since: now, hasChanged: before !== undefined };
}

/** `unknown`: the worker has not watched the Lease for long enough. */
export function judgeLease({ since, hasChanged }: SeenLease, now: number): 'renewed' | 'silent' | 'unknown' {
  if (now - since >= silentAfterMs) return 'silent';
  return hasChanged ? 'renewed' : 'unknown';
}
