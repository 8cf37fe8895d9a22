import type { Evidence } from './evidence.ts';

/** A background task of the cluster workflow: work that is not a step of an operation. */
export type Chore = 'plan' | 'find steps' | 'keep the backup schedule' | 'keep the patch schedule' | 'put webhooks back';

/**
 * A failed background task of the cluster workflow, such as recording its state. The workflow retries it without limit, so that
 * a cluster is never left unmanaged.
 */
export type Failure = {
  readonly chore: Chore;
  /** When the current series of failures began (epoch milliseconds, workflow time). */
  readonly since: number;
  readonly evidence: Evidence;
};
