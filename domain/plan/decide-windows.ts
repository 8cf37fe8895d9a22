import { startAutomatic } from '../state/accept-command.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { estimateSteps } from '../progress/durations.ts';
import { describeEnd, renewAtLatest } from '../state/expiring.ts';
import { isStaying, controlPlanesOf } from '../state/machine.ts';
import { openMaintenance } from '../state/maintenance.ts';
import { operationKind } from '../state/operation-kinds.ts';
import { automatic, type Operation } from '../state/operation.ts';
import { operationOfOwner, unfinishedOperations, plannedOperations } from '../state/operations-of.ts';
import { findDesired, machinesOf, ownerOf, ownerOfControlPlane, ownersIn, type Owner } from '../state/owner.ts';
import { machinesToPatch } from '../state/patch.ts';
import { type PlannedStep, isSameWork } from '../state/plan-parts.ts';
import { isRecovering } from '../state/recovery.ts';
import { touchesOwner } from '../state/scope.ts';
import type { StepKind } from '../state/step.ts';
import { withOperation } from '../state/update-state.ts';
import type { Wait, WindowWait } from '../state/wait.ts';
import { closedWindow, isOutsideWindow, isWaitingForWindow, windowWaitOf, clusterStepsWait, rolloutOperation } from '../state/windows.ts';
import { pauseOf } from '../state/pause-cluster.ts';
import { behindTemplate, outdatedControlPlanes, outdatedWorkers } from '../rollout/rollout-turn.ts';
import { planUpgrade } from '../rollout/upgrade-way.ts';
import { isMadeBy, nextImageUpdate } from '../rollout/host-images.ts';
import { disturbsCluster, stepKinds } from '../steps/step-kinds.ts';
import { planLanes } from './lifecycle.ts';
import { replacedPools } from './hand-over.ts';
import { isOlder } from '../version/oldest-version.ts';
import type { WindowWork } from '../holds/hold.ts';
import { waitForWindow } from '../holds/window.ts';

/**
 * Records what may not begin at `now` because of the cluster's MaintenanceSchedule. The planner has no clock and reads this record, so
 * call this right before planning. Returns the same state if nothing changes.
 */
export function recordWindows(state: ClusterState, now: number): ClusterState {
  const { maintenanceSchedule: schedule } = state.desired;
  const waits = schedule === undefined ? [] : findWork(state).flatMap((work) => waitForWindow(schedule, work, now) ?? []);
  const recorded = withWaits(state, waits, now);
  const urgent = renewInTime(recorded, now);
  return urgent === undefined ? withoutCheckAtStart(recorded) : recordWindows(urgent, now);
}

/**
 * Returns the work that is left and that no override has freed from the windows.
 * @param ahead all steps of a preview; otherwise only those count that could start now
 */
export function findWork(state: ClusterState, ahead?: readonly PlannedStep[]): readonly WindowWork[] {
  // A cluster that is being created or deleted has no workloads to protect. An adoption or recovery has the phase of a creation.
  const isTakenOver = unfinishedOperations(state)
    .map(operationKind)
    .some(({ scope, heldRollout }) => scope === 'cluster' && heldRollout !== 'none');
  if (state.phase !== 'Provisioned' && !isTakenOver) return [];
  const rollouts = ownersIn(state.desired).filter((owner) => isToRollOut(state, owner) && !isOutsideWindow(state, owner));
  return [
    ...rollouts.map((owner) => nextOfRollout(state, owner)),
    ...replacedPools(state)
      .filter((owner) => !isOutsideWindow(state, owner))
      .map((owner) => ({ subject: owner.name, role: owner.role, estimate: estimateSteps(state, owner, ['RemoveMachine']) })),
    ...plannedOperations(state).flatMap((operation) => [...nextOwnStep(state, operation), ...nextImage(state, operation)]),
    ...nextClusterSteps(state, ahead),
  ];
}

/** Returns the next step of an operation such as a patch or a renewal, which runs only one kind. */
function nextOwnStep(state: ClusterState, operation: Operation): readonly WindowWork[] {
  const { ownStep: kind, keepsToWindows } = operationKind(operation);
  if (kind === undefined || !keepsToWindows || stepKinds[kind].disturbs === 'nothing') return [];
  if (disturbsCluster({ kind })) return nextStep(state, operation, { kind, owner: ownerOfControlPlane(state.desired) });
  const [next] = machinesToPatch(state, operation);
  return next === undefined ? [] : nextStep(state, operation, { kind, owner: ownerOf(next), machine: next.name });
}

/** Returns the steps towards the specification that disturb the whole cluster. Neither a retry nor a cluster that is down waits. */
function nextClusterSteps(state: ClusterState, ahead: readonly PlannedStep[] | undefined): readonly WindowWork[] {
  const owner = ownerOfControlPlane(state.desired);
  const operation = rolloutOperation(state, owner);
  if (operation === undefined || operation.outsideWindow !== undefined || isRecovering(state)) return [];
  const begun = state.steps.filter((step) => step.state === 'Running' || (step.operation === operation.id && step.state !== 'Done'));
  const kinds = (
    ahead ??
    planLanes(state, operationOfOwner(state, owner) ?? operation).flatMap(({ start }) =>
      start.filter(({ purpose }) => purpose === 'settings' || purpose === 'keys'),
    )
  )
    .filter((step) => disturbsCluster(step) && !begun.some((other) => isSameWork(step, other)))
    .map(({ kind }) => kind);
  return kinds.length === 0
    ? []
    : [{ subject: operation.id, ofClusterSteps: true, estimate: estimateSteps(state, owner, [...new Set(kinds)]) }];
}

/** Returns the operation's next update of a host if it needs a window. A Machine that the operation has created needs none. */
function nextImage(state: ClusterState, operation: Operation): readonly WindowWork[] {
  const { machine, kind = 'UpdateImage' } = nextImageUpdate(state, operation) ?? {};
  if (machine === undefined || isMadeBy(operation, machine) || pauseOf(state, ownerOf(machine)) !== undefined) return [];
  return nextStep(state, operation, { kind, owner: ownerOf(machine), machine: machine.name });
}

function isToRollOut(state: ClusterState, owner: Owner): boolean {
  const wanted = findDesired(state.desired, owner);
  if (wanted === undefined || pauseOf(state, owner) !== undefined) return false;
  // `behindTemplate` ignores leaving Machines. If all control planes are leaving, their upgrade must still wait for a window.
  const machines = owner.role === 'control-plane' ? controlPlanesOf(state.machines) : [];
  if (!machines.some(isStaying) && machines.some(({ version }) => isOlder(version, wanted.version))) return true;
  return !('nodeRegistration' in wanted && wanted.rollout?.strategy === 'OnDelete') && behindTemplate(state, wanted).size > 0;
}

function nextOfRollout(state: ClusterState, owner: Owner): WindowWork {
  const pool = state.desired.machineDeployments.find(({ name }) => owner.role === 'worker' && name === owner.name);
  const { replicas } = pool ?? state.desired.controlPlane;
  const outdated = pool === undefined ? outdatedControlPlanes(state) : outdatedWorkers(state, pool);
  // The unneeded replacement of a Machine that has recovered is no surge Machine, so no outdated Machine is drained for it.
  const staying = machinesOf(state.machines, owner).filter(
    (each) => isStaying(each) && (each.madeInVain !== true || outdated.has(each.name)),
  );
  const hasSurge = staying.length > replicas && staying.some(({ name }) => !outdated.has(name));
  const hasBegun = hasSurge || staying.some(({ upgrading }) => upgrading !== undefined);
  const work = { subject: owner.name, role: owner.role, ...(hasBegun && { finishing: true as const }) };
  const next = staying.find(({ name }) => outdated.has(name));
  const inPlace = next && planUpgrade(state, next);
  if (inPlace !== undefined) return { ...work, estimate: estimateSteps(state, owner, [inPlace.kind]) };
  const join: readonly StepKind[] = pool === undefined ? ['PrepareControlPlane', 'JoinControlPlane'] : ['JoinWorker'];
  const { ms, isMeasured } = estimateSteps(state, owner, ['ProvisionMachine', ...join, 'RemoveMachine']);
  return { ...work, estimate: { ms: ms + (pool?.minReadySeconds ?? 0) * 1000, isMeasured } };
}

/** Returns the next step of a patch or renewal, unless the step has begun: a retry does not wait. */
function nextStep(
  state: ClusterState,
  operation: Operation,
  { kind, owner, machine }: { readonly kind: StepKind; readonly owner: Owner; readonly machine?: string },
): readonly WindowWork[] {
  if (operation.phase !== 'Running' || operation.outsideWindow !== undefined) return [];
  const hasBegun = state.steps.some((step) => step.operation === operation.id && step.kind === kind && step.machine === machine);
  return hasBegun ? [] : [{ subject: operation.id, estimate: estimateSteps(state, owner, [kind]) }];
}

function withWaits(state: ClusterState, waits: readonly WindowWait[], now: number): ClusterState {
  const { waits: before = [] } = state.windows ?? {};
  if (JSON.stringify(before) === JSON.stringify(waits)) return state;
  const hasEnded = ({ subject, role }: Wait): boolean => !waits.some((wait) => wait.subject === subject && wait.role === role);
  return { ...state, windows: { ...state.windows, waits, ...(before.some(hasEnded) && { waitEndedAt: now }) } };
}

/** Overrides the windows for a renewal whose window opens too close to the expiry of a certificate. Undefined: there is no such renewal. */
function renewInTime(state: ClusterState, now: number): ClusterState | undefined {
  const renewal = openMaintenance(state, 'renew');
  const wait = renewal && windowWaitOf(state, renewal);
  const first = state.health?.expiring?.certificates.find(({ kind }) => kind === 'machine');
  if (renewal === undefined || wait === undefined || first === undefined) return undefined;
  if (wait.until !== undefined && wait.until <= renewAtLatest(first, state.desired)) return undefined;
  const reason = `${describeEnd(first)}, and no maintenance window opens early enough`;
  return withOperation(state, { ...renewal, outsideWindow: { actor: automatic, at: now, reason } });
}

/**
 * Drops the comparison of the whole confirmed plan for operations that wait, because a remediation or a change of the windows alters its
 * hash before the window opens. Each step is still compared with the plan.
 */
function withoutCheckAtStart(state: ClusterState): ClusterState {
  return state.operations.reduce((before, operation) => {
    const { plan } = operation;
    if (plan === undefined || plan.checked === true || !isWaitingForWindow(state, operation)) return before;
    return withOperation(before, { ...operation, plan: { ...plan, checked: true } });
  }, state);
}

/** Starts an operation for the rollouts that an operation such as a recovery has left, because it does not wait for a window itself. */
export function continueInWindow(state: ClusterState, ended: Operation, now: number): ClusterState {
  if (state.windows === undefined) return state;
  const hasSteps = clusterStepsWait(state)?.subject === ended.id;
  const isLeft = (owner: Owner): boolean => isToRollOut(state, owner) || (hasSteps && owner.role === 'control-plane');
  const scope = [...ownersIn(state.desired).filter(isLeft), ...replacedPools(state)].filter(
    (owner) => touchesOwner(ended.scope, owner) && operationOfOwner(state, owner) === undefined,
  );
  if (scope.every((owner) => !hasSteps && closedWindow(state, owner) === undefined)) return state;
  return startAutomatic(state, { verb: 'apply', scope, reason: `${ended.id} has left a rollout for the next maintenance window`, now });
}
