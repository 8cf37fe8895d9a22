import { z } from 'zod';
import { processIdentity } from '../../../cli/local/process-identity.ts';

const owner = z.object({ pid: z.int(), identity: z.string() });

/** Label for Docker objects that a test creates without an installation. */
export const ownerLabel = 'slipway.test.owner';

/**
 * Returns the PID and identity of this test process as JSON. Tests store it with the objects that they create, so that the next run can
 * remove the objects of a process that is gone.
 */
export function describeOwner(): string {
  return JSON.stringify({ pid: process.pid, identity: processIdentity(process.pid) });
}

/**
 * True if the test process that the text describes is gone. False if the text cannot be parsed, because its objects may still be in use.
 */
export function isGone(description: string): boolean {
  try {
    const { pid, identity } = owner.parse(JSON.parse(description));
    return processIdentity(pid) !== identity;
  } catch {
    return false;
  }
}
