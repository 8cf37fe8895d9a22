import { spawnSetup } from '../../client/local/spawn-setup.ts';
import { exitCodeOf } from '../exit-codes.ts';

const stay = (): void => undefined;

/** Runs the set-up program, which prints its own errors. With 'stderr', it leaves standard input and output to the caller. */
export async function runSetup(flags: readonly string[], streams: 'all' | 'stderr' = 'all'): Promise<number> {
  // The terminal sends Ctrl-C to both the CLI and the set-up program. That program cleans up and chooses the exit code.
  process.on('SIGINT', stay);
  try {
    return (await spawnSetup(flags, streams === 'all' ? 'inherit' : ['ignore', 2, 2])) ?? exitCodeOf('setup');
  } finally {
    process.off('SIGINT', stay);
  }
}
