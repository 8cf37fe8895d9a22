import { explainTicket, type BreakfixTicket } from '../state/breakfix.ts';
import { describeOwner, ownerOf } from '../state/owner.ts';
import type { Remediation } from '../state/remediation.ts';
import { isoTime, isoTimeOrNull, type ViewBy } from './cluster-view.ts';

/** A remediation as `-o json` and `-o yaml` print it. Its keys are a stable interface. Times are ISO 8601. */
export type RemediationView = ViewBy<typeof viewRemediation>;
export type BreakfixView = ViewBy<typeof viewBreakfix>;

export function viewRemediation(cluster: string, remediation: Remediation) {
  const { machine, owner, operation, signal, message, since, tried, waitsFor = [], endedAt, phase } = remediation;
  return {
    kind: 'Remediation',
    name: machine,
    cluster,
    /** ID of the remediation's operation. It distinguishes several remediations of one Machine. */
    uid: operation,
    owner: describeOwner(owner),
    signal,
    message,
    since: isoTime(since),
    phase: phase === 'Restarting' || phase === 'Replacing' ? 'Running' : phase,
    waitsFor,
    tried: tried.map((attempt) => ({
      action: attempt.action,
      startedAt: isoTime(attempt.at),
      endedAt: isoTimeOrNull(attempt.endedAt),
      notHelped: attempt.notHelped ?? null,
    })),
    endedAt: isoTimeOrNull(endedAt),
  } as const;
}

export function viewBreakfix(cluster: string, ticket: BreakfixTicket) {
  const { machine, since, actor, journal = [] } = ticket;
  return {
    kind: 'Breakfix',
    name: machine.name,
    cluster,
    uid: machine.uid,
    owner: describeOwner(ownerOf(machine)),
    phase: 'Waiting',
    since: isoTime(since),
    actor,
    reason: explainTicket(ticket),
    journal,
  } as const;
}
