import type { ProblemReason } from '../read/manifest-problem.ts';

/** A problem that a validation check found in a value. It has no position, because the caller knows where the value is. */
export type Wrong = {
  /** Kind of the problem. Default: "Invalid value". */
  readonly reason?: ProblemReason;
  readonly message: string;
  /** How to correct the value, as an instruction. */
  readonly expected: string;
};

/** Validates a value: returns its problem, or undefined if it is valid. */
export type Check<T> = (value: T) => Wrong | undefined;
