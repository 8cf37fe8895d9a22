import { defined } from '../../api/defined.ts';
import { remediate } from '../commands/remediate.ts';
import { resultOf } from '../commands/command.ts';
import { replace } from '../commands/replace.ts';
import {
  decideLateStart,
  decideRemediation,
  isRemediable,
  mayRemediate,
  type RemediationDecision,
} from '../remediation/decide-remediation.ts';
import { lateStarts } from '../remediation/late-starts.ts';
import { machinesToRemediate, signalsOf } from '../signals/signals.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { kubeletsReturnMs } from '../state/control-plane-health.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import { operationOfOwner } from '../state/operations-of.ts';
import { describeOwner, ownerOf } from '../state/owner.ts';
import { describePause } from '../state/pause-cluster.ts';
import { lastAction, runningRemediation } from '../state/remediation.ts';
import type { Wait } from '../state/wait.ts';
import { isBeingPatched } from '../steps/step-kinds.ts';
import { patienceMs, type ExplainedWait } from '../holds/explained-wait.ts';
import { waysOutOf } from './ways-out.ts';

const namedAtMost = 3;

type Explained = Pick<Wait, 'reasons' | 'waitsFor' | 'person' | 'until'>;
type Held = Explained & { readonly machine: Machine; readonly since: number };

/**
 * Returns unhealthy Machines whose remediation does not begin yet. Machines of one owner with the same reasons are combined.
 */
export function heldRemediations(state: ClusterState, now: number): readonly ExplainedWait[] {
  const held = [...heldSick(state, now), ...heldLate(state, now), ...heldReturning(state)];
  const alike = Map.groupBy(held, ({ machine, reasons, waitsFor = '', until }) => {
    const texts = [...reasons, waitsFor].map((reason) => reason.replaceAll(machine.name, ''));
    return JSON.stringify([describeOwner(ownerOf(machine)), texts, until]);
  });
  return [...alike.values()].flatMap((group) => group.slice(0, 1).map((first) => toWaiting(state, first, group, now)));
}

function toWaiting(
  state: ClusterState,
  { machine, reasons, waitsFor, person, until }: Held,
  group: readonly Held[],
  now: number,
): ExplainedWait {
  const since = Math.min(...group.map((each) => each.since));
  const names = group.map((each) => each.machine.name);
  const more = names.length > namedAtMost ? ` and ${names.length - namedAtMost} more` : '';
  const ofAll = `${names.length === 1 ? 'Machine' : `${names.length} Machines:`} ${names.slice(0, namedAtMost).join(', ')}${more}`;
  return {
    kind: 'RepairHeld',
    subject: describeOwner(ownerOf(machine)),
    what: `the remediation of ${ofAll}`,
    reasons,
    since,
    ...defined({ waitsFor, person }),
    next: nextForMachine(state, machine, now),
    ...(until === undefined ? { tellAt: since + patienceMs } : { until }),
  };
}

function heldSick(state: ClusterState, now: number): readonly Held[] {
  const sick = machinesToRemediate(state);
  if (sick.size === 0 || state.phase !== 'Provisioned') return [];
  const seenSince = Map.groupBy(signalsOf(state), ({ machine }) => machine);
  return state.machines.flatMap((machine) => {
    if (!sick.has(machine.name) || !isRemediable(machine)) return [];
    // Skips a Machine that is being remediated or patched. During a patch its Node is expected to be down, and the patch itself reports a
    // Node that stays down.
    if (runningRemediation(state, machine.name) !== undefined || isBeingPatched(state, machine)) return [];
    const signals = seenSince.get(machine.name) ?? [];
    const since = Math.min(now, ...signals.map((signal) => signal.since));
    return holdOf(state, machine, decideRemediation(state, machine, now)).map((hold) => ({ machine, since, ...hold }));
  });
}

/** Returns Machines that have not joined in time and are not replaced yet. */
function heldLate(state: ClusterState, now: number): readonly Held[] {
  if (state.phase !== 'Provisioned') return [];
  return lateStarts(state)
    .filter(({ since }) => since <= now)
    .flatMap((late) => {
      const machine = state.machines.find(({ name }) => name === late.machine);
      if (machine === undefined || !isStaying(machine)) return [];
      return holdOf(state, machine, decideLateStart(state, late, now)).map((hold) => ({ machine, since: late.since, ...hold }));
    });
}

/** Returns Machines whose kubelets have not reported since an outage of the API server. */
function heldReturning(state: ClusterState): readonly Held[] {
  const { phase, paused, machines, health } = state;
  const { returning } = health ?? {};
  if (phase !== 'Provisioned' || paused !== undefined || returning === undefined) return [];
  const hold = {
    since: returning.since,
    reasons: ['the API server was down, and kubelets get time to report again'],
    waitsFor: 'its kubelet to report',
    until: returning.since + kubeletsReturnMs,
  };
  return machines
    .filter(
      (machine) =>
        returning.machines.includes(machine.name) && isRemediable(machine) && runningRemediation(state, machine.name) === undefined,
    )
    .map((machine) => ({ machine, ...hold }));
}

/** Returns why no remediation starts for an unhealthy Machine. Empty: one starts, or none is needed. */
function holdOf(state: ClusterState, machine: Machine, decision: RemediationDecision): readonly Explained[] {
  if (decision.action === 'none') return [];
  if (!mayRemediate(state)) {
    return state.paused === undefined
      ? [{ reasons: ['another operation changes the whole cluster'], waitsFor: 'this operation to end' }]
      : [{ reasons: [`the cluster is ${describePause(state.paused)}`], person: true }];
  }
  if (decision.action === 'wait') {
    const { reasons, waitsFor, person, until } = decision;
    return [{ reasons: reasons.map(withoutCommand), waitsFor, ...defined({ person, until }) }];
  }
  // A remediation follows the same rules as a manual replacement, so a dry run of that command explains why it waits.
  const replacement = decision.action === 'restart' ? undefined : replace(state, { machine: machine.name, actor: 'somebody' }, 0);
  return replacement?.action === 'refuse' ? [{ reasons: replacement.reasons.map(withoutCommand) }] : [];
}

/** Cuts a suggested `slipway` command off the end of a message, because the output lists suggested commands separately. */
function withoutCommand(reason: string): string {
  return reason.replace(/[:;,] slipway [a-z].*$/s, '');
}

/** Returns CLI commands to suggest for an unhealthy Machine: only those that would be accepted now and change something. */
function nextForMachine(state: ClusterState, machine: Machine, now: number): readonly string[] {
  const { name } = machine;
  if (state.paused !== undefined) return [`slipway resume cluster ${state.identity.name}   (ends the pause, so that remediations begin)`];
  const request = { machine: name, actor: 'somebody' };
  const decision = remediate(state, request, now);
  const begun = decision.action === 'accept' ? runningRemediation(decision.state, name) : undefined;
  if (begun !== undefined) return [`slipway remediate ${name}   (${lastAction(begun)} now, in spite of the limit)`];
  const operation = operationOfOwner(state, ownerOf(machine));
  if (operation?.phase === 'Blocked') return waysOutOf(state, operation);
  return resultOf(replace(state, request, now)) === 'started' ? [`slipway delete machine ${name}   (a new Machine replaces it)`] : [];
}
