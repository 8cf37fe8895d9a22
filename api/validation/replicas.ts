import { LIMITS } from '../limits.ts';
import type { Check } from './wrong.ts';

const EXPECTED = 'use 1, 3, 5 or 7';

/**
 * Checks the number of control-plane Machines, each of which runs an etcd member. An even number tolerates no more
 * failures than the odd number below it.
 */
export const checkControlPlaneReplicas: Check<number> = (replicas) => {
  if (!Number.isInteger(replicas)) return { message: 'must be a whole number', expected: EXPECTED };
  if (replicas <= 0) return { message: 'cannot be less than or equal to 0', expected: EXPECTED };
  if (replicas > LIMITS.controlPlaneReplicas) {
    return {
      message: `must be at most ${LIMITS.controlPlaneReplicas}: every etcd member makes writes slower`,
      expected: EXPECTED,
    };
  }
  return replicas % 2 === 0
    ? { message: 'must be odd, because etcd runs on the control planes and needs a majority', expected: EXPECTED }
    : undefined;
};
