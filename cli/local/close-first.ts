import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { readVariable } from '../../api/environment.mjs';
import { SetupError } from '../../client/errors.ts';
import { localHome } from '../../client/local/home.ts';
import { productRoot } from '../../client/local/own-program.ts';
import { closeSession, openSession, type TemporalSession } from '../../client/temporal/session.ts';
import { resolveTarget } from '../../client/temporal/target.ts';
import { isOpenUnasked } from '../../config/closing-choice.mjs';
import { currentVerbosity, writeStory } from '../terminal.ts';

/** True if this user's installation must be closed before it gets a host, a pool or a cluster on them. */
export function mustClose({ target }: TemporalSession): boolean {
  return readVariable('SLIPWAY_OPEN') !== '1' && isOpenUnasked(localHome().root, target.address);
}

/**
 * Runs `slipway up`, which closes the installation or records SLIPWAY_OPEN, and reconnects the session. Returns false if that is not needed.
 * @throws SetupError
 */
export async function closeFirst(session: TemporalSession): Promise<boolean> {
  if (!isOpenUnasked(localHome().root, session.target.address)) return false;
  if (mustClose(session)) writeStory('this installation is open, and is closed before it gets hosts or a cloud');
  // A process of its own, because `up` takes the worker's saved variables into its environment.
  const args = [join(productRoot, 'cli', 'bin.mjs'), 'up', '--for-command', ...(currentVerbosity() === 'quiet' ? ['--quiet'] : [])];
  const [code] = await once(spawn(process.execPath, args, { stdio: ['ignore', 2, 2] }), 'close');
  if (code !== 0) {
    throw new SetupError({
      what: 'this installation could not be closed, and an open one takes no host, pool or cluster on them',
      unchanged: 'no host, pool or cluster was added',
      next: ['follow the advice above, then run this command again'],
    });
  }
  const fresh = await openSession(resolveTarget(), { reporter: session.reporter });
  await closeSession(session);
  Object.assign(session, fresh);
  return true;
}
