import { closeSession, openSession, type TemporalSession } from '../client/temporal/session.ts';
import { resolveTarget } from '../client/temporal/target.ts';
import { terminalReporter } from './terminal.ts';

/**
 * Connects to Temporal, runs `work` and disconnects.
 * @throws TemporalUnreachableError that names the address
 */
export async function withTemporal<T>(work: (session: TemporalSession) => Promise<T>): Promise<T> {
  const session = await openSession(resolveTarget(), { reporter: terminalReporter });
  try {
    return await work(session);
  } finally {
    await closeSession(session);
  }
}
