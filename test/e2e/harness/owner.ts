import { z } from 'zod';
import { processIdentity } from '../../../config/process-identity.mjs';

const owner = z.object({ pid: z.int(), identity: z.string() });

/** Label for Docker objects that a test creates without an installation. */
export const ownerLabel = 'slipway.test.owner';

/**
 * Returns JSON that identifies this test process. Tests label their objects with it, so that a later test run can remove the objects once
 * the process has ended.
 */
export function describeOwner(): string {
  return JSON.stringify({ pid: process.pid, identity: processIdentity(process.pid) });
}

/** True if the described test process has ended. False for an invalid description, so that objects still in use are not removed. */
export function isGone(description: string): boolean {
  try {
    const { pid, identity } = owner.parse(JSON.parse(description));
    return processIdentity(pid) !== identity;
  } catch {
    return false;
  }
}
