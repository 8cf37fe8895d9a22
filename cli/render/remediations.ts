import type { BreakfixView, RemediationView } from '../../domain/status/remediation-view.ts';
import { formatAge, formatDuration } from './age.ts';
import type { ListingOptions } from './listings.ts';
import { renderTable } from './table.ts';

/** Returns a table of remediations, with the actions that were tried and the result. */
export function renderRemediations(remediations: readonly RemediationView[], { wide, now }: ListingOptions): string {
  return renderTable({
    header: [
      'MACHINE',
      'CLUSTER',
      'SIGNAL',
      'TRIED',
      'PHASE',
      'SINCE',
      'TOOK',
      ...(wide ? ['OPERATION', 'OWNER', 'MESSAGE', 'WAITS FOR'] : []),
    ],
    rows: remediations.map((remediation) => [
      remediation.name,
      remediation.cluster,
      remediation.signal,
      remediation.tried.map(({ rung }) => rung).join(', '),
      remediation.phase,
      formatAge(now - Date.parse(remediation.since)),
      remediation.endedAt === null ? '-' : formatDuration(Date.parse(remediation.endedAt) - Date.parse(remediation.since)),
      ...(wide ? [remediation.uid, remediation.owner, remediation.message, remediation.waitsFor.join('; ') || '-'] : []),
    ]),
  });
}

export function renderBreakfix(tickets: readonly BreakfixView[], { wide, now }: ListingOptions): string {
  return renderTable({
    header: ['MACHINE', 'CLUSTER', 'OWNER', 'SINCE', 'REASON', ...(wide ? ['ACTOR', 'UID'] : [])],
    rows: tickets.map(({ name, cluster, owner, since, reason, actor, uid }) => [
      name,
      cluster,
      owner,
      formatAge(now - Date.parse(since)),
      reason,
      ...(wide ? [actor, uid] : []),
    ]),
  });
}
