import { inject } from 'vitest';

/** Returns the workflow bundle that bundle-once.ts builds once for all tests, in the same way as for the real worker. */
export function workflowBundle(): { readonly codePath: string } {
  return { codePath: inject('workflowBundle') };
}
