import type { Metadata } from './desired-cluster.ts';
import type { Check } from './validation/wrong.ts';

/** Annotation of a Cluster: the gates at which a rollout waits for approval, separated by commas. */
export const APPROVE_BEFORE_ANNOTATION = 'slipway.dev/approve-before';

/**
 * - control-plane: before the first control-plane Machine is replaced
 * - after-canary: after the first replaced Machine of a pool is available, before the pool's other Machines
 * - old-keys: before a rotation distrusts the old keys; every cluster has this one
 */
export const APPROVAL_GATES = ['control-plane', 'after-canary', 'old-keys'] as const;

export type ApprovalGate = (typeof APPROVAL_GATES)[number];

const listWords = (text: string): readonly string[] =>
  text
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '');

/** Returns the approval gates that a Cluster's annotation lists, in rollout order. Assumes that the annotation is valid. */
export const approvalGates = ({ annotations }: Metadata): readonly ApprovalGate[] => {
  const words = listWords(annotations[APPROVE_BEFORE_ANNOTATION] ?? '');
  return APPROVAL_GATES.filter((gate) => words.includes(gate));
};

export const checkApprovalGates: Check<string> = (text) => {
  const unknown = listWords(text).find((word) => !APPROVAL_GATES.some((gate) => gate === word));
  if (unknown === undefined) return undefined;
  const known = APPROVAL_GATES.filter((gate) => gate !== 'old-keys')
    .map((gate) => `"${gate}"`)
    .join(' and ');
  return {
    reason: 'Unsupported value',
    message: `there is no gate ${JSON.stringify(unknown)}`,
    expected: `use ${known}, separated by a comma`,
  };
};
