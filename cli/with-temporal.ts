import { requireSameVersion } from '../client/temporal/same-version.ts';
import { closeSession, openSession, type TemporalSession } from '../client/temporal/session.ts';
import { resolveTarget } from '../client/temporal/target.ts';
import { closeFirst } from './local/close-first.ts';
import { terminalReporter } from './terminal.ts';

/**
 * Connects to Temporal, runs `work` and disconnects.
 * @throws TemporalUnreachableError that names the address; ConflictError if the worker has another version
 */
export function withTemporal<T>(work: (session: TemporalSession) => Promise<T>): Promise<T> {
  return withAnyVersion(async (session) => {
    await requireSameVersion(session);
    let closing: Promise<boolean> | undefined;
    return work(Object.assign(session, { closeInstallation: () => (closing ??= closeFirst(session)) }));
  });
}

/** Like `withTemporal`, for `slipway up`, which replaces an older worker. */
export async function withAnyVersion<T>(work: (session: TemporalSession) => Promise<T>): Promise<T> {
  const session = await openSession(resolveTarget(), { reporter: terminalReporter });
  try {
    return await work(session);
  } finally {
    await closeSession(session);
  }
}
