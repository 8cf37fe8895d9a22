import { componentsHealthy, etcdMemberHealthy, etcdMembersKnown, noMachineDeleting } from '../quorum/checks.ts';
import { whyNoPowerCycle } from '../remediation/restart-safety.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { failingReasons } from '../state/conditions.ts';
import { hasJoined, type Machine } from '../state/machine.ts';
import type { Operation } from '../state/operation.ts';
import { machinesToPatch } from '../state/patch.ts';
import { controlPlaneWait, runningSteps, type WantedStep, type LanePlan } from '../state/plan-parts.ts';
import { stepWarnings } from './cluster-plan.ts';
import { viewControlPlane } from './plan-facts.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { startAll } from './step-plan.ts';
import { isMadeBy, nextImageUpdate } from '../rollout/host-images.ts';
import { ownerOf } from '../state/owner.ts';
import { shortCommit } from '../hosts/host.ts';
import { findHold } from '../holds/holds.ts';
import { goesFirst } from '../holds/by-operation.ts';

/** Plans the operating-system update of the next host. Health is also checked after the last, so that no patch ends with a broken control plane. */
export function planPatch(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): readonly LanePlan[] {
  return [planNextHost(state, facts, machinesToPatch(state, operation)[0], { kind: 'PatchMachine', purpose: 'maintenance', reasons: [] })];
}

/** Plans the operation's next update of a host's image or runtime. */
export function planImageUpdate(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): readonly LanePlan[] {
  const update = nextImageUpdate(state, operation);
  if (update === undefined) return [];
  const { machine, kind, brings } = update;
  const held = findHold(state, { purpose: 'image', owner: ownerOf(machine), operation });
  // A scale or a remediation does not wait for the end of a pause.
  if (held !== undefined) return held.cause?.type === 'pause' && isMadeBy(operation, machine) ? [] : [{ start: [], waiting: [held] }];
  const reasons = [
    kind === 'UpdateImage' ? `image ${shortCommit(machine.hostImage)} → ${shortCommit(brings)}` : brings || "Slipway's default runtime",
  ];
  return [planNextHost(state, facts, machine, { kind, purpose: 'image', brings, reasons })];
}

/** A host is updated once no other step runs and the control plane is healthy. */
function planNextHost(state: ClusterState, facts: PlanFacts | undefined, next: Machine | undefined, step: WantedStep): LanePlan {
  const busy = goesFirst(state, runningSteps(state)[0]?.operation);
  if (busy !== undefined) return { start: [], waiting: [busy] };
  if (facts === undefined) return { start: [], waiting: [], needsFacts: true };
  const view = viewControlPlane(state, facts);
  const joined = view.machines.filter(hasJoined);
  const checks = [
    noMachineDeleting(view),
    ...componentsHealthy(joined),
    view.etcd.known ? etcdMemberHealthy(view, joined) : etcdMembersKnown(view),
  ];
  const failing = failingReasons(checks);
  const unsafe = failing.length > 0 || next === undefined ? failing : whyNoPowerCycle(next, facts.etcd);
  if (unsafe.length > 0) return { start: [], waiting: [controlPlaneWait(state, { reasons: unsafe, checks })] };
  const isOnly = next?.role === 'control-plane' && joined.length === 1;
  const reasons = [...step.reasons, 'one host at a time', ...(isOnly ? [stepWarnings.apiInterrupted] : [])];
  return startAll(next === undefined ? [] : [{ ...step, machine: next.name, reasons }]);
}
