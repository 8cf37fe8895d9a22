import { join } from 'node:path';
import { withLock } from '../../config/lock.mjs';
import { ConflictError } from '../errors.ts';
import type { LocalHome } from './home.ts';

/**
 * Runs `work` while no other `slipway up` or `slipway down` can run; waits for a running one.
 * @throws ConflictError if the other process does not finish within two minutes
 */
export async function withHomeLock<T>(home: LocalHome, work: () => Promise<T>): Promise<T> {
  const path = join(home.run, 'lock');
  const busy = (holder: number) =>
    new ConflictError({
      what: `another slipway (process ${holder}) is starting or stopping local processes`,
      where: path,
      unchanged: 'nothing was started or stopped',
      next: ['wait for it, then run the command again'],
    });
  return withLock({ path, waitMs: 120_000, busy }, work);
}
