import type { RemediationAction, Signal } from '../../api/remediation.ts';
import type { Owner } from './owner.ts';

/** The person who asked for a repair, with the reason. */
export type Asked = { readonly actor: string; readonly reason?: string };

/** An attempt of one repair method. Times are epoch milliseconds, workflow time. */
export type RemediationAttempt = {
  readonly rung: RemediationAction;
  readonly at: number;
  readonly endedAt?: number;
  /** Why the Machine was still unhealthy after this attempt of a repair. */
  readonly notHelped?: string;
};

/**
 * Recovered   the Machine is healthy again
 * Replaced    another Machine took its place
 * SetAside    another Machine took its place, and the old one is kept unchanged for a person to examine
 * CalledOff   a person stopped the repair or removed the Machine
 */
export type RemediationOutcome = 'Recovered' | 'Replaced' | 'SetAside' | 'CalledOff';

/** Repair of an unhealthy Machine. The record is kept after the Machine is gone. */
export type Remediation = {
  readonly machine: string;
  readonly owner: Owner;
  /** ID of the operation that the repair belongs to. */
  readonly operation: string;
  /** Health signal that started the repair. */
  readonly signal: Signal;
  readonly message: string;
  /** When the health signal was first seen (epoch milliseconds). */
  readonly since: number;
  /** 1 for a first repair. If the Machine replaced one whose repair had failed, the number of that repair plus 1. */
  readonly attempt: number;
  readonly tried: readonly RemediationAttempt[];
  /** True if a person asked for the repair. It then runs even if many other Machines are unhealthy. */
  readonly asked?: true;
  /** Why the repair is waiting. Undefined while it is making progress. */
  readonly waitsFor?: readonly string[];
  readonly endedAt?: number;
  readonly outcome?: RemediationOutcome;
};

export function isUnderWay({ endedAt }: Remediation): boolean {
  return endedAt === undefined;
}

type Remediated = { readonly remediations?: readonly Remediation[] };

export function remediationsUnderWay({ remediations = [] }: Remediated): readonly Remediation[] {
  return remediations.filter(isUnderWay);
}

/** Returns the repair under way for a Machine. There is never more than one. */
export function remediationOf(state: Remediated, machine: string): Remediation | undefined {
  return remediationsUnderWay(state).find((remediation) => remediation.machine === machine);
}

/**
 * Returns the repair method that is being tried. Undefined: the last one has failed, and the next is not decided yet.
 */
export function runningAttempt({ tried }: Remediation): RemediationAttempt | undefined {
  const last = tried.at(-1);
  return last?.endedAt === undefined ? last : undefined;
}
