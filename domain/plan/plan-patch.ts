import { componentsHealthy, etcdMemberHealthy, etcdMembersKnown, noMachineDeleting } from '../quorum/checks.ts';
import { whyNoPowerCycle } from '../remediation/restart-safety.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { failingReasons } from '../state/conditions.ts';
import { hasJoined, joinedControlPlanes, type Machine } from '../state/machine.ts';
import type { Operation } from '../state/operation.ts';
import { machinesToPatch } from '../state/patch.ts';
import { controlPlaneWait, runningSteps, type WantedStep } from '../state/plan-parts.ts';
import type { Wait } from '../state/wait.ts';
import { stepWarnings } from './cluster-plan.ts';
import { viewControlPlane } from './plan-facts.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { waitingPlan, finished, waitForRunning, type StepPlan, startAll, toStepPlan } from './step-plan.ts';
import { isMadeBy, nextImageUpdate } from '../rollout/host-images.ts';
import { ownerOf } from '../state/owner.ts';
import { shortCommit } from '../hosts/host.ts';
import { findHold } from '../holds/holds.ts';

/**
 * Plans the operating-system update of the next host, once nothing else runs and the control plane is healthy. Health is also checked after
 * the last host, so that a patch never succeeds with a broken control plane.
 */
export function planPatch(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): StepPlan {
  if (runningSteps(state).length > 0) return waitingPlan(waitForRunning(state), 'steps are under way');
  const [machine] = machinesToPatch(state, operation);
  return planNextHost(state, operation, facts, machine && { machine, step: { kind: 'PatchMachine', purpose: 'maintenance', reasons: [] } });
}

/** Plans the operation's next UpdateImage step, once its other steps are done. Undefined: it has no host left to update. */
export function planImageUpdate(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): StepPlan | undefined {
  const update = nextImageUpdate(state, operation);
  if (update === undefined) return undefined;
  const { machine, commit } = update;
  if (runningSteps(state).length > 0) return waitingPlan(waitForRunning(state), 'steps are under way');
  const held = findHold(state, { purpose: 'image', owner: ownerOf(machine), operation });
  // A scale or a remediation does not wait for the end of a pause.
  if (held !== undefined)
    return held.cause?.type === 'pause' && isMadeBy(operation, machine) ? undefined : waitingPlan([held], 'the next host is held');
  const reasons = [`image ${shortCommit(machine.hostImage)} → ${shortCommit(commit)}`];
  return planNextHost(state, operation, facts, { machine, step: { kind: 'UpdateImage', purpose: 'image', brings: commit, reasons } });
}

function planNextHost(
  state: ClusterState,
  operation: Operation,
  facts: PlanFacts | undefined,
  update: { readonly machine: Machine; readonly step: WantedStep } | undefined,
): StepPlan {
  if (facts === undefined) {
    return { action: 'observe', start: [], waiting: [], reasons: ["the control plane's health must be checked first"] };
  }
  const held = waitForControlPlane(state, update?.machine, facts);
  if (held !== undefined) return waitingPlan([held], 'the control plane is not healthy');
  if (update === undefined) return finished('no host is left to patch');
  const { machine: next, step } = update;
  const isOnly = next.role === 'control-plane' && joinedControlPlanes(state.machines).length === 1;
  const reasons = [...step.reasons, 'one host at a time', ...(isOnly ? [stepWarnings.apiInterrupted] : [])];
  return toStepPlan(state, operation, [startAll([{ ...step, machine: next.name, reasons }])], facts);
}

function waitForControlPlane(state: ClusterState, next: Machine | undefined, facts: PlanFacts): Wait | undefined {
  const view = viewControlPlane(state, facts);
  const joined = view.machines.filter(hasJoined);
  const checks = [
    noMachineDeleting(view),
    ...componentsHealthy(joined),
    view.etcd.known ? etcdMemberHealthy(view, joined) : etcdMembersKnown(view),
  ];
  const failing = failingReasons(checks);
  const reasons = failing.length > 0 || next === undefined ? failing : whyNoPowerCycle(next, facts.etcd);
  return reasons.length === 0 ? undefined : controlPlaneWait(state, { reasons, checks });
}
