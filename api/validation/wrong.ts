import type { ProblemReason } from '../read/manifest-problem.ts';

/** What a check found. It has no position, because the caller knows where the value is. */
export type Wrong = {
  /** Kind of the problem. Default: "Invalid value". */
  readonly reason?: ProblemReason;
  readonly message: string;
  /** How to correct the value, as an instruction. */
  readonly expected: string;
};

/** Returns undefined if the value is valid. */
export type Check<T> = (value: T) => Wrong | undefined;
