import type { RemediationAction, Signal } from '../../api/remediation.ts';
import type { Owner } from './owner.ts';

/** The person who asked for a remediation, with the reason. */
export type Asked = { readonly actor: string; readonly reason?: string };

/** One attempt to remediate a Machine by restart, reprovision or breakfix. Times are epoch milliseconds, workflow time. */
export type RemediationAttempt = {
  readonly action: RemediationAction;
  readonly at: number;
  readonly endedAt?: number;
  /** Why the Machine was still unhealthy after this attempt of a remediation. */
  readonly notHelped?: string;
};

/**
 * Restarting  a step restarts the Machine or its services
 * Waiting     the restart has not helped, and something holds the next action
 * Replacing   the Machine is to be removed, or its replacement is not Ready yet
 * Recovered   the Machine is healthy again
 * Replaced    another Machine took its place
 * Removed     the Machine is gone, and its owner has enough without a new one, as in a rollout or after a scale-down
 * SetAside    another Machine took its place, and the old one is kept unchanged for a person to examine
 * CalledOff   a person stopped the remediation or removed the Machine
 */
type RemediationPhase = 'Restarting' | 'Waiting' | 'Replacing' | RemediationOutcome;

/** Phases of a remediation that has ended. */
export type RemediationOutcome = 'Recovered' | 'Replaced' | 'Removed' | 'SetAside' | 'CalledOff';

/** Remediation of an unhealthy Machine. The record is kept after the Machine is gone. */
export type Remediation = {
  readonly machine: string;
  readonly owner: Owner;
  readonly phase: RemediationPhase;
  /** ID of the operation that the remediation belongs to. */
  readonly operation: string;
  /** Health signal that started the remediation. */
  readonly signal: Signal;
  readonly message: string;
  /** When the health signal was first seen (epoch milliseconds). */
  readonly since: number;
  /** Position in a series of remediations: 1 for the first, and one more each time the replacement Machine has to be remediated too. */
  readonly attempt: number;
  readonly tried: readonly RemediationAttempt[];
  /** True if a person asked for the remediation. It then runs even if many other Machines are unhealthy. */
  readonly asked?: true;
  /** What the remediation waits for in the phase Waiting. Undefined in other phases. */
  readonly waitsFor?: readonly string[];
  readonly endedAt?: number;
};

export function isUnderWay({ phase }: Remediation): boolean {
  return phase === 'Restarting' || phase === 'Waiting' || phase === 'Replacing';
}

type Remediated = { readonly remediations?: readonly Remediation[] };

export function remediationsUnderWay({ remediations = [] }: Remediated): readonly Remediation[] {
  return remediations.filter(isUnderWay);
}

/** Returns the remediation under way for a Machine. There is never more than one. */
export function remediationOf(state: Remediated, machine: string): Remediation | undefined {
  return remediationsUnderWay(state).find((remediation) => remediation.machine === machine);
}

/** Returns the remediation that is restarting or replacing a Machine. Undefined: there is none, or it is Waiting. */
export function runningRemediation(state: Remediated, machine: string): Remediation | undefined {
  const remediation = remediationOf(state, machine);
  return remediation?.phase === 'Waiting' ? undefined : remediation;
}

/** Returns the action that a remediation is trying, or has tried last. */
export function lastAction({ tried }: Pick<Remediation, 'tried'>): RemediationAction {
  return tried.at(-1)?.action ?? 'restart';
}

/** Returns the phase of a remediation while it tries this action. */
export function phaseDuring(action: RemediationAction): RemediationPhase {
  return action === 'restart' ? 'Restarting' : 'Replacing';
}

/** True if a remediation is replacing the Machine. Its join then does not have to be finished. */
export function isGivenUp(state: { readonly remediations?: readonly Remediation[] }, machine: string): boolean {
  return remediationOf(state, machine)?.phase === 'Replacing';
}
