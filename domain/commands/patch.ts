import { describeTime } from '../../api/backup-schedule.ts';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import { startOperation } from '../state/accept-command.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hasJoined, isStaying, ownHostLast } from '../state/machine.ts';
import { automatic } from '../state/operation.ts';
import { openPatch } from '../state/patch.ts';
import { stepId } from '../steps/step-kinds.ts';
import { mayRoll } from './check-rollout.ts';
import { accept, operationFor, refuse, type Caller, type Decision, type Refusal } from './command.ts';
import { hasSameTimes, patchCatchUpMs, type PatchTimes, type ScheduledPatch } from '../state/schedules.ts';

export type PatchRequest = Caller & { /** Names of the Machines to patch. Undefined: all. */ readonly machines?: readonly string[] };

/** Starts the system updates of a cluster's hosts. Workers go first, so that a bad update stops before the control plane. */
export function patch(state: ClusterState, request: PatchRequest, now: number): Decision {
  const cluster = state.identity.name;
  const conflict = refuseImages(state) ?? mayRoll(state, []);
  if (conflict !== undefined) return conflict;
  const open = openPatch(state);
  if (open !== undefined) {
    return refuse(
      'Conflict',
      `operation ${open.id} is ${open.phase}: only one host patch can run in a cluster at a time. To end it: slipway cancel ${open.id}`,
    );
  }
  const serving = state.machines.filter((machine) => hasJoined(machine) && isStaying(machine));
  const { machines: asked = serving.map(({ name }) => name) } = request;
  const unknown = asked.filter((name) => !serving.some((machine) => machine.name === name));
  if (unknown.length > 0) {
    return refuse('NotFound', `cluster ${cluster} has no Machine ${unknown.join(', ')} that has joined and is not being removed`);
  }
  const unpatched = serving
    .filter(({ name }) => asked.includes(name))
    .toSorted((a, b) => ownHostLast(a, b) || Number(a.role === 'control-plane') - Number(b.role === 'control-plane'))
    .map(({ name }) => name);
  const reasons = [`system updates of ${unpatched.length} ${unpatched.length === 1 ? 'host' : 'hosts'}`];
  const start = { verb: 'patch', scope: [], unpatched, ...operationFor(request, reasons, now) } as const;
  return accept(startOperation(withoutOldSkips(state), start), 'started', { reasons });
}

/** Forgets which drains a user skipped in an earlier patch. Each patch reuses the same step IDs, so the skips would apply again. */
function withoutOldSkips({ skipped = [], ...state }: ClusterState): ClusterState {
  const ids = new Set(state.machines.map(({ name }) => stepId(state.identity.name, 'PatchMachine', name)));
  const others = skipped.filter(({ step }) => !ids.has(step));
  return others.length === 0 ? state : { ...state, skipped: others };
}

function refuseImages({ identity, desired }: ClusterState): Refusal | undefined {
  if (abilitiesOf(desired.controlPlane.infrastructure).takesPatches === true) return undefined;
  return refuse(
    'ChangeNotSupported',
    `cluster ${identity.name} has no hosts to patch: its Machines get their operating system from an image. To replace them: slipway rollout restart`,
  );
}

export type PatchScheduleRequest = Caller & {
  /** Undefined removes the cluster's patch schedule. */ readonly schedule?: PatchTimes;
};

/** Sets or removes the schedule of a cluster's patches. The cluster workflow then updates the Temporal schedule. */
export function schedulePatches(state: ClusterState, { schedule, actor }: PatchScheduleRequest): Decision {
  const refusal = refuseImages(state);
  if (refusal !== undefined) return refusal;
  if (state.phase === 'Deleting') return refuse('Conflict', `cluster ${state.identity.name} is being deleted`);
  const { patchSchedule: before, ...rest } = state;
  const when = schedule === undefined ? 'has no schedule for patches' : `is patched at ${describeTime(schedule)}`;
  const message = `cluster ${state.identity.name} ${when}`;
  if (hasSameTimes(before, schedule)) return accept(state, 'unchanged', { message });
  const next = schedule === undefined ? rest : { ...rest, patchSchedule: { ...schedule, actor } };
  return accept(next, 'changed', { message });
}

/** One run of the Temporal schedule for patches. `at`: the time for which it was scheduled (epoch milliseconds). */
export type PatchRun = ScheduledPatch & { readonly at: number };

/**
 * Starts a scheduled host patch. Skips the run if the cluster no longer has that schedule, if it is too late, if the cluster is paused, or
 * if patching is refused, for example because an earlier patch is Blocked.
 */
export function beginScheduledPatch(state: ClusterState, { uid, times, at }: PatchRun, now: number): ClusterState {
  const { patchSchedule: schedule } = state;
  if (schedule === undefined || uid !== state.identity.uid || !hasSameTimes(schedule, times)) return state;
  if (state.paused !== undefined || now - at > patchCatchUpMs) return state;
  const decision = patch(state, { actor: automatic, reason: `${schedule.actor} scheduled it: ${describeTime(schedule)}` }, now);
  return decision.action === 'accept' ? decision.state : state;
}
