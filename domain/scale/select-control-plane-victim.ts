import { rankByData } from '../state/machine-data.ts';
import { hasJoined, isUntouched } from '../state/machine.ts';
import { isOperational, memberOf, type ControlPlaneMachine, type ControlPlaneView } from '../quorum/control-plane-view.ts';
import { isSound } from '../quorum/etcd-member.ts';
import { byAge, pickFromFullestDomain, type VictimDecision } from './failure-domains.ts';

type Tier = {
  readonly reason: string;
  readonly holds: (machine: ControlPlaneMachine, view: ControlPlaneView) => boolean;
  /** True if a single slow answer of a healthy Machine can put it into this tier. */
  readonly mayPass?: true;
};

/**
 * Milliseconds after a postponed removal in which a Machine is not selected for looking unhealthy. The trouble that postpones a removal
 * mostly passes, and the plan has named other Machines.
 */
const passesWithinMs = 2 * 60_000;

/**
 * Order in which control-plane Machines are selected for removal. First come Machines whose removal costs no vote or
 * makes other changes safe. Then follows Cluster API's order (scale.go, selectMachineForInPlaceUpdateOrScaleDown):
 * marked and outdated, marked, outdated and broken, outdated, any. Cluster API does not have the first group: it waits
 * for a remediation, without end if none is configured.
 * Leadership does not matter, as in Cluster API: moving the leader takes milliseconds, but the distribution over
 * failure domains is permanent.
 */
const tiers: readonly Tier[] = [
  { reason: 'kubeadm has not run on it', holds: isUntouched },
  { reason: 'its join has not finished and it does not vote', holds: (machine, view) => !hasJoined(machine) && !isVoter(machine, view) },
  { reason: 'its etcd member is lost, and must be removed before any other change', holds: isLost, mayPass: true },
  { reason: 'its join has not finished', holds: (machine) => !hasJoined(machine) },
  { reason: 'it is outdated and marked to be removed first', holds: (machine) => isOutdated(machine) && isMarked(machine) },
  { reason: 'it is marked to be removed first', holds: isMarked },
  { reason: 'it is outdated and not all its components are healthy', holds: (machine) => isOutdated(machine) && !isOperational(machine) },
  { reason: 'not all its components are healthy', holds: (machine) => !isOperational(machine), mayPass: true },
  { reason: 'it fails a health check', holds: ({ sick }) => sick === true },
  { reason: 'the operation that created it was aborted', holds: ({ madeInVain }) => madeInVain === true },
  { reason: 'its removal was postponed', holds: ({ postponedAt }) => postponedAt !== undefined },
  { reason: 'it is outdated', holds: isOutdated },
  { reason: 'no Machine has a stronger reason to be removed', holds: ({ takenBack }) => takenBack !== true },
  { reason: 'its removal was cancelled, but no other Machine can be removed', holds: () => true },
];

/** Selects the Machine to remove from `candidates`. Undefined: there is none. `isPatient` ignores trouble that may pass. */
export function selectControlPlaneVictim(
  view: ControlPlaneView,
  choice: { readonly candidates: readonly ControlPlaneMachine[]; readonly failureDomains: readonly string[] },
  isPatient = false,
): VictimDecision<ControlPlaneMachine> | undefined {
  const { failureDomains } = choice;
  const candidates = withLeastAtStake(view, withoutLastWayBack(choice.candidates));
  const tier = tiers.find(({ holds, mayPass }) => !(isPatient && mayPass) && candidates.some((machine) => holds(machine, view)));
  if (tier === undefined) return undefined;
  const eligible = candidates.filter((machine) => tier.holds(machine, view));
  if (tier === tiers[0]) {
    const newest = eligible.toSorted(byAge).at(-1);
    return newest === undefined ? undefined : { machine: newest, reasons: [tier.reason, 'the newest'] };
  }
  const picked = pickFromFullestDomain(failureDomains, { all: view.machines, eligible });
  return picked === undefined ? undefined : { machine: picked.machine, reasons: [tier.reason, ...picked.reasons] };
}

/**
 * Protects the last Machine of the old minor version during a paused or unapproved upgrade, so that a scale-down cannot make a rollback
 * impossible.
 */
function withoutLastWayBack(candidates: readonly ControlPlaneMachine[]): readonly ControlPlaneMachine[] {
  const [last, ...others] = candidates.filter(({ wayBack }) => wayBack === true);
  return last === undefined || others.length > 0 || candidates.length === 1 ? candidates : candidates.filter((machine) => machine !== last);
}

/** Leaves out Machines with data or hooks while there are others. A lost or marked Machine stays a candidate, whatever it holds. */
function withLeastAtStake(view: ControlPlaneView, candidates: readonly ControlPlaneMachine[]): readonly ControlPlaneMachine[] {
  const least = Math.min(...candidates.map(rankByHolds));
  return candidates.filter((machine) => rankByHolds(machine) === least || isMarked(machine) || isLost(machine, view));
}

function rankByHolds(machine: ControlPlaneMachine): number {
  return rankByData(machine.hooked === true ? { data: 'wanted' } : machine);
}

/** Selects up to `count` Machines. Each selection takes the earlier ones into account. */
export function selectControlPlaneVictims(
  view: ControlPlaneView,
  choice: { readonly candidates: readonly ControlPlaneMachine[]; readonly failureDomains: readonly string[]; readonly count: number },
): readonly VictimDecision<ControlPlaneMachine>[] {
  const victims: VictimDecision<ControlPlaneMachine>[] = [];
  let { candidates } = choice;
  let left = view;
  // A rollout removes all outdated Machines anyway, so their order may change.
  const isPatient =
    !candidates.every(isOutdated) && candidates.some(({ postponedAt = -Infinity }) => view.etcd.at - postponedAt < passesWithinMs);
  while (victims.length < choice.count) {
    const victim = selectControlPlaneVictim(left, { ...choice, candidates }, isPatient);
    if (victim === undefined) break;
    const { name } = victim.machine;
    victims.push(victim);
    candidates = candidates.filter((machine) => machine.name !== name);
    left = { ...left, machines: left.machines.filter((machine) => machine.name !== name) };
  }
  return victims;
}

/**
 * True if the Machine's infrastructure is gone, or its etcd member is missing or unhealthy. False if etcd's members are
 * not known.
 */
export function isLost(machine: ControlPlaneMachine, view: ControlPlaneView): boolean {
  if (machine.gone === true) return true;
  if (!view.etcd.known) return false;
  const member = memberOf(view, machine);
  return member === undefined || !isSound(member);
}

export function isVoter(machine: ControlPlaneMachine, view: ControlPlaneView): boolean {
  return memberOf(view, machine)?.learner === false;
}

function isOutdated({ outdated }: ControlPlaneMachine): boolean {
  return outdated === true;
}

function isMarked({ deleteFirst, deletion }: ControlPlaneMachine): boolean {
  return deleteFirst === true || deletion !== undefined;
}
