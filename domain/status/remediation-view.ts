import { explainTicket, type BreakfixTicket } from '../state/breakfix.ts';
import { describeOwner, ownerOf } from '../state/owner.ts';
import type { Remediation } from '../state/remediation.ts';

/** A remediation as `-o json` and `-o yaml` print it. Its keys are a stable interface. Times are ISO 8601. */
export type RemediationView = {
  readonly kind: 'Remediation';
  /** Name of the Machine. */
  readonly name: string;
  readonly cluster: string;
  /** ID of the remediation's operation. It distinguishes several remediations of one Machine. */
  readonly uid: string;
  readonly owner: string;
  /** Health signal that started the remediation, for example "Ready=Unknown". `message` describes it. */
  readonly signal: string;
  readonly message: string;
  readonly since: string;
  /** "Running" while an action is being tried, "Waiting" between two actions, then the result. */
  readonly phase: string;
  readonly waitsFor: readonly string[];
  readonly tried: readonly {
    readonly rung: string;
    readonly startedAt: string;
    readonly endedAt: string | null;
    readonly notHelped: string | null;
  }[];
  readonly endedAt: string | null;
};

export type BreakfixView = {
  readonly kind: 'Breakfix';
  /** Name of the Machine. */
  readonly name: string;
  readonly cluster: string;
  readonly uid: string;
  readonly owner: string;
  readonly phase: string;
  readonly since: string;
  readonly actor: string;
  readonly reason: string;
  /** Last lines of the Machine's system journal before it was taken out of service. */
  readonly journal: readonly string[];
};

export function viewRemediation(cluster: string, remediation: Remediation): RemediationView {
  const { machine, owner, operation, signal, message, since, tried, waitsFor = [], endedAt, phase } = remediation;
  return {
    kind: 'Remediation',
    name: machine,
    cluster,
    uid: operation,
    owner: describeOwner(owner),
    signal,
    message,
    since: iso(since),
    phase: phase === 'Restarting' || phase === 'Replacing' ? 'Running' : phase,
    waitsFor,
    tried: tried.map((rung) => ({
      rung: rung.rung,
      startedAt: iso(rung.at),
      endedAt: isoOrNull(rung.endedAt),
      notHelped: rung.notHelped ?? null,
    })),
    endedAt: isoOrNull(endedAt),
  };
}

export function viewBreakfix(cluster: string, ticket: BreakfixTicket): BreakfixView {
  const { machine, since, actor, journal = [] } = ticket;
  return {
    kind: 'Breakfix',
    name: machine.name,
    cluster,
    uid: machine.uid,
    owner: describeOwner(ownerOf(machine)),
    phase: 'Waiting',
    since: iso(since),
    actor,
    reason: explainTicket(ticket),
    journal,
  };
}

function iso(time: number): string {
  return new Date(time).toISOString();
}

function isoOrNull(time: number | undefined): string | null {
  return time === undefined ? null : iso(time);
}
