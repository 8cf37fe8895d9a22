import { ConflictError } from '../../client/errors.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { decideBesideFleets } from '../../domain/fleet/other-fleets.ts';
import { writeWarning } from '../terminal.ts';

/**
 * Warns if clusters that an apply would change belong to another fleet.
 * @throws ConflictError if the apply of a fleet would get around the other one's pause or waves
 */
export async function heedOtherFleets(
  session: TemporalSession,
  clusters: readonly string[],
  apply: Parameters<typeof decideBesideFleets>[1],
): Promise<void> {
  if (clusters.length === 0) return;
  const unchanged = 'nothing was changed';
  const owners = await runWorkflow(session, { type: 'findFleets', idPrefix: 'fleets/find', input: { clusters }, unchanged });
  const { action, reasons } = decideBesideFleets(owners, apply);
  if (action === 'go') return reasons.forEach(writeWarning);
  const next = ["apply the clusters together with their Fleet's file", 'to change them in spite of that fleet, add --force'];
  throw new ConflictError({ what: reasons.join('\n'), unchanged, next });
}
