import type { ClusterState } from '../state/cluster-state.ts';
import { type LanePlan, runningSteps, type WantedStep, type PlannedStep } from '../state/plan-parts.ts';
import type { StepKind } from '../state/step.ts';
import type { Wait } from '../state/wait.ts';
import { describeAddress } from '../network/reach.ts';
import { endpointOf, isSameEndpoint, wantedEndpoint } from '../rollout/endpoint-move.ts';
import { isRecovering } from '../state/recovery.ts';
import { operationOfStep, ownerOfStep } from '../state/operations-of.ts';
import { pendingReleases } from '../helm/plan-releases.ts';
import { ownerOfControlPlane } from '../state/owner.ts';
import { findHold } from '../holds/holds.ts';

/** Steps beside which no other may start, because it would give a Machine the former endpoint, or restart a second API server. */
const exclusive: readonly StepKind[] = ['OpenEndpoint', 'MoveClients'];
const isExclusive = ({ kind }: Pick<WantedStep, 'kind'>): boolean => exclusive.includes(kind);

/** Plans the next step towards the manifest's endpoint. */
export function planEndpoint(state: ClusterState): readonly WantedStep[] {
  const { allocation } = state;
  if (allocation?.move === undefined || isRecovering(state) || runningSteps(state).some(isExclusive)) return [];
  const [present, wanted] = [endpointOf(allocation), wantedEndpoint(state)];
  if (wanted !== undefined && !isSameEndpoint(wanted, present)) {
    const reasons = [`${describeAddress(present)} → ${describeAddress(wanted)}`, 'if it is in use or does not answer, no client moves'];
    return [{ kind: 'OpenEndpoint', purpose: 'settings', reasons }];
  }
  if (allocation.move.hasOldClients === true) {
    return [{ kind: 'MoveClients', purpose: 'settings', reasons: ['these programs restart, and other Pods keep running'] }];
  }
  if (wanted === undefined || pendingReleases(state).coming.length > 0) return [];
  return [{ kind: 'CloseEndpoints', purpose: 'settings', reasons: ['all clients in the cluster have moved'] }];
}

/** Returns the control plane's wait while clients use the address of its only Machine, which can then neither leave nor get peers. */
export function waitForEndpoint(state: ClusterState): Wait | undefined {
  const { allocation, machines, desired } = state;
  if (allocation?.move === undefined || desired.endpoint === undefined || !planEndpoint(state).some(isExclusive)) return undefined;
  const used = [endpointOf(allocation), ...(allocation.move.hasOldClients === true ? allocation.move.others : [])];
  const isAtMachine = machines.some(({ address }) => used.some(({ host }) => host === address));
  const owner = ownerOfControlPlane(desired);
  return isAtMachine
    ? (findHold(state, { purpose: 'settings', owner }) ?? { subject: owner.name, role: owner.role, reasons: [firstReason] })
    : undefined;
}

const firstReason = 'the cluster moves to its new endpoint first';

/** Lets a step of the endpoint run alone. Only restarts and the removal of workers go on, because these may take or be needed for long. */
export function endpointFirst(state: ClusterState, lanes: readonly LanePlan[]): readonly LanePlan[] {
  if (state.allocation?.move === undefined) return lanes;
  const isDue = (step: WantedStep): boolean =>
    isExclusive(step) &&
    operationOfStep(state, step)?.phase === 'Running' &&
    findHold(state, { purpose: step.purpose, owner: ownerOfStep(state, step), step }) === undefined;
  if (!runningSteps(state).some(isExclusive) && !lanes.some(({ start }) => start.some(isDue))) return lanes;
  const goesOn = (step: PlannedStep): boolean =>
    step.kind === 'RestartMachine' || (step.kind === 'RemoveMachine' && ownerOfStep(state, step).role === 'worker');
  const busy = runningSteps(state).find((step) => !goesOn(step));
  const reasons = [busy === undefined || isExclusive(busy) ? firstReason : `the endpoint changes once ${busy.id} has ended`];
  return lanes.map(({ surge, ...lane }) => {
    const start = lane.start.filter((step) => goesOn(step) || (isExclusive(step) && busy === undefined));
    const held = lane.start.filter((step) => !start.includes(step)).map((step) => ownerOfStep(state, step));
    const owners = [...held, ...(surge === undefined ? [] : [{ role: surge.role, name: surge.owner }])];
    return { ...lane, start, waiting: [...lane.waiting, ...owners.map(({ name: subject, role }) => ({ subject, role, reasons }))] };
  });
}
