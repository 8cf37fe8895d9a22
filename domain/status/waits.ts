import { abilitiesOf } from '../../api/provider-abilities.ts';
import { breakfix, breakfixEnds } from '../commands/breakfix.ts';
import { quorumOf } from '../quorum/membership.ts';
import { needsPerson } from '../remediation/decide-remediation.ts';
import { joinedControlPlanes } from '../state/machine.ts';
import { lostMachines } from '../state/lost-machines.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hasStage } from '../state/operation-kinds.ts';
import { type Operation, onFailureOf } from '../state/operation.ts';
import { isRecovering } from '../state/recovery.ts';
import { operationOfOwner } from '../state/operations-of.ts';
import { describeOwner, type Owner, ownerOfControlPlane } from '../state/owner.ts';
import { machinesToPatch } from '../state/patch.ts';
import type { DatedWait } from '../state/wait.ts';
import { heldRemediations } from './held-remediations.ts';
import { isMajorityLost, nextForExpired, nextForLost, nextWithoutApiServer, type Seen } from './lost-next.ts';
import { describeFailures } from './record-failure.ts';
import { patienceMs, type ExplainedWait, type WaitKind, progressMs } from '../holds/explained-wait.ts';
import { nextForCancelled, waysOutOf } from './ways-out.ts';
import { explainTicket } from '../state/breakfix.ts';
import { explainHolds } from '../holds/holds.ts';
import { explainRecorded } from '../holds/hold.ts';
import { fenceWaits } from './fence-waits.ts';

/**
 * Returns everything in a cluster that is waiting now: what, why, until when, and the commands that work in this state.
 * `describe cluster`, `history` and notices all use this result.
 */
export function findWaits(seen: Seen, now: number): readonly ExplainedWait[] {
  const { state } = seen;
  // The other waits would be judged by a state that is known to be outdated.
  if (state.movedOn !== undefined) return [movedOnWait(state.identity.name, state.movedOn)];
  // Without a majority, little else helps until the control planes are remediated.
  const [held, isFirst] = [heldRemediations(state, now), isMajorityLost(seen)];
  const waysOut = (operation: Operation) => (operation.phase === 'Blocked' ? waysOutOf : nextForCancelled)(state, operation);
  const controlPlane = describeOwner(ownerOfControlPlane(state.desired));
  // If etcd has lost its quorum, that already explains why the control plane waits.
  const holds = [
    ...explainRecorded(state, undefined, (wait, owner) => explainOther(seen, wait, owner, now)),
    ...explainHolds(state, waysOut),
  ].filter(({ subject }) => !isFirst || subject !== controlPlane);
  const ofKind = (kind: WaitKind) => holds.filter((wait) => wait.kind === kind);
  return [
    ...quorumWaits(seen, now),
    ...(isFirst ? held : []),
    ...apiWaits(seen, now),
    ...fenceWaits(state),
    ...state.operations.filter(({ phase }) => phase === 'Blocked').map((operation) => blockedWait(state, operation)),
    ...ofKind('Paused'),
    ...failureWaits(state),
    ...(isFirst ? [] : held),
    ...driftWaits(state),
    ...ofKind('HeldUp'),
    ...breakfixWaits(state),
    ...ofKind('Cancelled'),
  ];
}

function movedOnWait(name: string, { reasons, since }: NonNullable<ClusterState['movedOn']>): ExplainedWait {
  return {
    kind: 'MovedOn',
    subject: name,
    what: 'everything that changes the cluster',
    reasons: ["Slipway has an older copy of the cluster's state", ...reasons],
    person: true,
    since,
    next: [`slipway adopt cluster/${name}   (takes the cluster as it is, and pauses it; no machine is touched)`],
    tellAt: since,
  };
}

function quorumWaits(seen: Seen, now: number): readonly ExplainedWait[] {
  const { state } = seen;
  if (state.phase === 'Deleting' || !isMajorityLost(seen)) return [];
  const { message = 'most control-plane Machines do not run', since } = state.health?.quorumLost ?? {};
  const isForGood = isLostForGood(state, now);
  return [
    {
      kind: 'QuorumLost',
      subject: state.desired.controlPlane.name,
      what: 'everything that changes the cluster',
      reasons: [message],
      ...(isForGood ? { person: true } : {}),
      ...(since === undefined ? {} : { since, tellAt: isForGood ? since : since + patienceMs }),
      next: nextForLost(seen, now).map(({ command }) => command),
    },
  ];
}

/** Reports that the API server does not answer, unless etcd has lost its quorum, which is reported separately. */
function apiWaits(seen: Seen, now: number): readonly ExplainedWait[] {
  const { phase, health, desired } = seen.state;
  const { apiSilentSince: since, unseen } = health ?? {};
  if (seen.apiAnswers === true) return [];
  if (phase !== 'Provisioned' || since === undefined || unseen === undefined || isRecovering(seen.state) || isMajorityLost(seen)) return [];
  return [
    {
      kind: 'APISilent',
      subject: desired.controlPlane.name,
      what: 'everything that needs the API server',
      reasons: [`the API server does not answer requests to list Nodes: ${unseen}`],
      waitsFor: 'the API server to answer again',
      since,
      next: [...lookAtApiServer(seen), ...(now - since < patienceMs ? [] : nextWithoutApiServer(seen.state))],
      tellAt: since + patienceMs,
    },
  ];
}

/** Returns commands that show why an API server does not answer, or that cure it if the cause is known. */
function lookAtApiServer({ state, infrastructure }: Seen): readonly string[] {
  const { machines, health } = state;
  const renew = nextForExpired(state);
  if (renew !== undefined) return [renew];
  const running = joinedControlPlanes(machines).find(({ name }) => !health?.lost.some((lost) => lost.name === name));
  if (running === undefined) return [];
  // `slipway logs` needs SSH, which does not reach a host whose state is unknown, for example because its jump host is away.
  // Notices have no observation of the hosts.
  const isUnknown =
    infrastructure?.known === true
      ? infrastructure.value.some(({ name, unknown }) => name === running.name && unknown !== undefined)
      : running.infrastructure.ssh !== undefined;
  return abilitiesOf(running.infrastructure).hasShell && !isUnknown
    ? [`slipway logs ${running.name} --unit kube-apiserver   (the API server's log; without --unit, that of its kubelet)`]
    : [`slipway describe machine ${running.name}   (shows the state of the Machine and its API server)`];
}

/** True if etcd cannot regain its majority automatically, because too many lost control planes need a person to restore them. */
function isLostForGood(state: ClusterState, now: number): boolean {
  const joined = joinedControlPlanes(state.machines);
  const lost = lostMachines(state).filter(({ name }) => joined.some((machine) => machine.name === name) && needsPerson(state, name, now));
  return joined.length - lost.length < quorumOf(joined.length);
}

function blockedWait(state: ClusterState, operation: Operation): ExplainedWait {
  const { id, evidence, verb, actor } = operation;
  const reasons = evidence === undefined ? [] : [`at ${evidence.at}`, ...`${evidence.error}: ${evidence.message}`.trimEnd().split('\n')];
  return {
    kind: 'Blocked',
    subject: id,
    operation: { id, verb, actor },
    what: `operation ${id}`,
    reasons: [...reasons, ...stoppedHosts(state, operation)],
    next: waysOutOf(state, operation),
    ...(waitsForPerson(state, operation) ? { person: true, tellAt: 0 } : {}),
  };
}

/** Returns a line that tells the user that a Blocked patch also stops the updates of all other hosts. Empty for other operations. */
function stoppedHosts(state: ClusterState, operation: Operation): readonly string[] {
  if (!hasStage(operation, 'host patches')) return [];
  const left = machinesToPatch(state, operation).length;
  return [`No other host is patched meanwhile, not even by the schedule. Hosts left in this patch: ${left}`];
}

/** True if a Blocked operation needs a person's decision. A create with --on-failure=undo or retain usually continues by itself. */
function waitsForPerson({ steps }: ClusterState, operation: Operation): boolean {
  return onFailureOf(operation) === 'block' || steps.some((step) => step.kind === 'DeleteCluster' && step.state === 'Blocked');
}

function failureWaits(state: ClusterState): readonly ExplainedWait[] {
  const { failures = [], identity } = state;
  if (failures.length === 0) return [];
  const since = Math.min(...failures.map((failure) => failure.since));
  return [
    {
      kind: 'NotManaged',
      subject: identity.name,
      what: "the cluster's own workflow",
      reasons: describeFailures(failures),
      since,
      next: ['slipway status   (shows the health of the worker and its dependencies, and the path of its log)'],
      tellAt: since + patienceMs,
    },
  ];
}

/** Returns a wait for drift that Slipway cannot correct yet, because a stopped operation on the control plane has to end first. */
function driftWaits(state: ClusterState): readonly ExplainedWait[] {
  const owner: Owner = { role: 'control-plane', name: state.desired.controlPlane.name };
  const operation = operationOfOwner(state, owner);
  const drift = state.health?.drift ?? [];
  if (drift.length === 0 || operation === undefined || operation.phase === 'Running') return [];
  const reasons = [...drift.map(({ reason }) => reason), `operation ${operation.id} is ${operation.phase}, and has to end first`];
  const next = operation.phase === 'Blocked' ? waysOutOf(state, operation) : nextForCancelled(state, operation);
  return [{ kind: 'RepairHeld', subject: describeOwner(owner), what: 'the correction of drift', reasons, person: true, next }];
}

/** Explains a wait that no hold has caused, such as one for a failing preflight check. */
function explainOther(seen: Seen, { reasons, since }: DatedWait, { role }: Owner, now: number): Pick<ExplainedWait, 'next' | 'tellAt'> {
  const [{ state }, isControlPlane] = [seen, role === 'control-plane'];
  const lost = isControlPlane ? nextForLost(seen, now).map(({ command }) => command) : [];
  const named = state.machines.find(({ name }) => reasons.some((reason) => reason.includes(name)));
  const general =
    state.health?.apiSilentSince === undefined
      ? [`slipway get machines --cluster ${state.identity.name}   (shows each Machine's phase)`]
      : lookAtApiServer(seen);
  const look = named === undefined ? general : [`slipway describe machine ${named.name}   (shows its conditions)`];
  return { next: lost.length > 0 ? lost : look, ...(isControlPlane ? { tellAt: since + progressMs } : {}) };
}

function breakfixWaits(state: ClusterState): readonly ExplainedWait[] {
  return (state.breakfix ?? [])
    .map((ticket) => ({ ...ticket, reason: explainTicket(ticket) }))
    .map(({ machine: { name }, since, reason }) => ({
      kind: 'Breakfix',
      subject: name,
      what: `Machine ${name}, in breakfix`,
      reasons: [reason],
      person: true,
      since,
      next: breakfixEnds
        .filter((how) => breakfix(state, { machine: name, how, actor: 'somebody' }, since).action === 'accept')
        .map((how) => `slipway breakfix ${how} ${name} --reason TEXT   (${endings[how]})`),
      tellAt: since,
    }));
}

const endings = {
  resolve: 'you have fixed it: its machine becomes free for a new one',
  return: 'it is healthy: it returns to service',
  retire: 'it is not worth fixing: it is removed completely',
} as const;
