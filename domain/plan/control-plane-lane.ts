import { endsWayBack } from '../rollout/point-of-no-return.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { controlPlanesOf, hasJoined, isStaying, type Machine } from '../state/machine.ts';
import type { Operation } from '../state/operation.ts';
import {
  controlPlaneWait,
  hasPrepared,
  isStepRunning,
  readyToBootstrap,
  type LanePlan,
  type PlannedSurge,
  runningSteps,
  type WantedStep,
} from '../state/plan-parts.ts';
import { machineOf, type ControlPlaneView } from '../quorum/control-plane-view.ts';
import type { EtcdMember } from '../quorum/etcd-member.ts';
import { preflight } from '../quorum/preflight.ts';
import {
  controlPlaneRollout,
  planBackup,
  planSurge,
  planUploadConfig,
  targetReplicas,
  type ControlPlaneRollout,
  holdOfUpgrade,
} from './control-plane-rollout.ts';
import { nextVersion } from '../rollout/wanted-templates.ts';
import { controlPlaneDomains } from '../scale/failure-domains.ts';
import { planLostMachines } from '../recovery/plan-recovery.ts';
import type { FreeStep, QuorumStep } from '../scale/control-plane-plan.ts';
import { planControlPlane } from '../scale/plan-control-plane.ts';
import type { Wait } from '../state/wait.ts';
import { allStepKinds, bootstraps, workOf, disturbsCluster } from '../steps/step-kinds.ts';
import { stepWarnings } from './cluster-plan.ts';
import { mustLookFirst, viewControlPlane } from './plan-facts.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { mapObserved } from '../state/observation.ts';
import { interruptsApi } from '../rollout/template-parts.ts';
import { versionToRehearse } from '../rollout/rehearsal.ts';
import { bringUp } from './new-machines.ts';

/**
 * Plans the control plane of a running cluster. At most one membership change runs at a time, and the next starts only when the new etcd
 * member votes.
 */
export function planControlPlaneLane(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): LanePlan {
  const rollout = controlPlaneRollout(state);
  if (rollout.needsFacts === true && facts === undefined) return { start: [], waiting: [], needsFacts: true };
  const isUnseen = rollout.needsFacts === true && facts !== undefined;
  const lane = planLane(state, operation, facts, isUnseen ? { ...rollout, heldUp: unseen(state, facts, rollout) } : rollout);
  return rollout.stuck === undefined ? lane : { ...lane, stuck: [...rollout.stuck, ...(lane.stuck ?? [])] };
}

/**
 * Returns why the control plane's rollout waits. Failed preflight checks take precedence, because they describe an unreachable etcd member
 * in more detail.
 */
function unseen(state: ClusterState, facts: PlanFacts, { heldUp }: ControlPlaneRollout): Wait {
  const result = preflight(viewControlPlane(state, facts), { kind: 'scaleUp' });
  return result.action === 'go' && heldUp !== undefined ? heldUp : controlPlaneWait(state, result);
}

function planLane(state: ClusterState, operation: Operation, facts: PlanFacts | undefined, rollout: ControlPlaneRollout): LanePlan {
  const machines = controlPlanesOf(state.machines);
  const { replicas } = state.desired.controlPlane;
  const isGrowing =
    machines.every(isStaying) && machines.length <= replicas && rollout.outdated.size === 0 && rollout.upgrades === undefined;
  const waitsForWindow = rollout.heldUp?.cause?.type === 'window';
  if (isGrowing && !mustLookFirst(operation) && !waitsForWindow) return joinNewControlPlanes(state, operation);
  // A Machine that has joined and only waits for its Node no longer changes etcd's membership, so no other step waits for it.
  const upload = planUploadConfig(state, rollout);
  const held = upload && holdOfUpgrade(state);
  if (held !== undefined) return { start: [], waiting: [held, controlPlaneWait(state, { reasons: [wouldBeginUpgrade] })] };
  const isSettled = isGrowing && machines.every(hasJoined) && upload === undefined;
  const heldUp = [...(rollout.heldUp === undefined ? [] : [rollout.heldUp]), ...(rollout.stuck === undefined ? versionHeldUp(state) : [])];
  if (isSettled) return { start: [], waiting: heldUp };
  const busy = machines.filter((machine) => isChangingMembership(state, operation, machine));
  const queued = machines.filter((machine) => !busy.includes(machine) && !(hasJoined(machine) && isStaying(machine)));
  const waiting = busy.length === 0 ? heldUp : waitFor(queued, whyFirst(state, busy[0]?.name));
  const lost = planLostMachines(state);
  if (lost.length > 0) return { start: lost, waiting };
  const surge = busy.some(isStaying) ? undefined : planSurge(state, rollout);
  // While a control-plane Machine joins or is removed, the next one may be created and prepared, but may not join.
  const isToPrepare = readyToBootstrap(state, 'control-plane').some((machine) => mustPrepare(state, machine));
  if (busy.length > 0 && surge === undefined && !isToPrepare) return { start: [], waiting };
  if (busy.length > 0 && upload !== undefined) return { start: [], waiting };
  // The backup and the upload of kubeadm's configuration must end before a control plane joins. The first new Machine is created meanwhile,
  // unless a rehearsal may still stop the upgrade.
  const first = [busy.length === 0 ? (planBackup(state, operation, rollout) ?? upload) : undefined].filter((step) => step !== undefined);
  const isRehearsing = first[0]?.kind === 'TakeBackup' && versionToRehearse(state) !== undefined;
  if (isRehearsing || (first.length > 0 && surge === undefined)) return { start: first, waiting };
  if (facts === undefined) return { start: first, waiting, needsFacts: true };
  const view = viewControlPlane(state, facts);
  if (surge !== undefined && (first.length > 0 || busy.length > 0)) {
    const { action } = preflight(withoutLeaving(view), { kind: 'scaleUp' });
    return { start: first, waiting, ...(action === 'go' ? { surge: { ...surge, ahead: true } } : {}) };
  }
  // Machines that no longer exist are removed first, because nothing can join while their etcd members are still
  // listed.
  if (surge !== undefined && !view.machines.some(({ gone }) => gone === true)) return surgeIfSafe(state, view, surge);
  const { free, next } = planControlPlane(view, {
    replicas,
    target: targetReplicas(state, rollout),
    failureDomains: controlPlaneDomains(state.desired),
  });
  const prepare = free.flatMap(({ action, machine, reasons }) =>
    action === 'prepare' ? bringUp(state, 'PrepareControlPlane', machine, reasons) : [],
  );
  if (busy.length > 0) return { start: prepare, waiting };
  const discarded = free.flatMap((step) => discard(state, step));
  const lane = next.action === 'done' ? planControlPlaneUpgrade(state, view, rollout.upgrades ?? []) : takeStep(state, next, facts);
  return { ...lane, start: [...discarded, ...prepare, ...lane.start] };
}

const wouldBeginUpgrade = 'a new control plane would begin the upgrade, because Slipway does not have the settings of the present ones';

function whyFirst({ recovery }: ClusterState, busy = ''): string {
  return recovery?.lost.includes(busy) === true
    ? 'the old control plane is removed first'
    : `${busy} goes first: one membership change at a time`;
}

/** Returns why the control plane cannot move to its next Kubernetes version yet, such as workers that would become too old for it. */
function versionHeldUp(state: ClusterState): LanePlan['waiting'] {
  const { held, reasons } = nextVersion(state);
  return held ? [{ subject: state.desired.controlPlane.name, role: 'control-plane', reasons }] : [];
}

/** Plans an extra control-plane Machine for a rollout, but only if the preflight checks would allow it to join. */
function surgeIfSafe(state: ClusterState, view: ControlPlaneView, surge: PlannedSurge): LanePlan {
  const result = preflight(view, { kind: 'scaleUp' });
  return result.action === 'go' ? { start: [], waiting: [], surge } : { start: [], waiting: [controlPlaneWait(state, result)] };
}

/** Returns the control plane as it will be when the Machines in Deleting and their etcd members are gone. */
function withoutLeaving(view: ControlPlaneView): ControlPlaneView {
  const machines = view.machines.filter(isStaying);
  const isLeft = (member: EtcdMember): boolean => {
    const machine = machineOf(view, member);
    return machine === undefined || machines.includes(machine);
  };
  return {
    ...view,
    machines,
    inFlight: view.inFlight.filter(({ machine }) => machines.some(({ name }) => name === machine)),
    etcd: mapObserved(view.etcd, (members) => members.filter(isLeft)),
  };
}

/** True if PrepareControlPlane is neither done nor running for this Machine. */
function mustPrepare(state: ClusterState, machine: Machine): boolean {
  return !isPrepared(state, machine) && !isStepRunning(state, machine, ['PrepareControlPlane']);
}

/**
 * Plans the bootstrap of the next control-plane Machine, unless another one is changing etcd's membership.
 * @param unprepared Machines that another step still prepares for their join
 */
export function bootstrapNext(
  state: ClusterState,
  operation: Operation,
  { unprepared, begin }: { readonly unprepared: readonly Machine[]; readonly begin: (machine: string) => WantedStep },
): LanePlan {
  const candidates = readyToBootstrap(state, 'control-plane');
  const [next, ...rest] = candidates.filter((machine) => !unprepared.includes(machine));
  const busy = state.machines.find((machine) => machine.role === 'control-plane' && isChangingMembership(state, operation, machine));
  if (busy !== undefined && busy.name !== next?.name) {
    const others = candidates.filter((candidate) => candidate.name !== busy.name);
    return { start: [], waiting: waitFor(others, `${busy.name} joins first: one membership change at a time`) };
  }
  if (next === undefined) return { start: [], waiting: [] };
  return {
    start: [begin(next.name)],
    waiting: waitFor([...unprepared, ...rest], `${next.name} goes first: one membership change at a time`),
  };
}

/**
 * Plans the joins of a new cluster's control-plane Machines without examining the cluster first, because each join checks etcd itself and
 * there is no data to lose yet.
 */
function joinNewControlPlanes(state: ClusterState, operation: Operation): LanePlan {
  const unprepared = readyToBootstrap(state, 'control-plane').filter((machine) => !isPrepared(state, machine));
  const prepare = unprepared.map(({ name }) =>
    bringUp(state, 'PrepareControlPlane', name, ['preparing a join does not change etcd, so it need not wait']),
  );
  const join = (name: string) => bringUp(state, 'JoinControlPlane', name, ["no other change of etcd's membership is running"]);
  const { start, waiting } = bootstrapNext(state, operation, { unprepared, begin: join });
  return { start: [...prepare, ...start], waiting };
}

const outOfService = allStepKinds.filter((kind) => workOf(kind).outOfService !== undefined);

/** True while a step on this Machine may change etcd's membership. Only one Machine may do this at a time. */
function isChangingMembership(state: ClusterState, operation: Operation, machine: Machine): boolean {
  if (isStepRunning(state, machine, outOfService)) return true;
  if (mustLookFirst(operation)) return machine.phase === 'Bootstrapping' && isStepRunning(state, machine, bootstraps);
  return machine.phase === 'Bootstrapping' || (machine.phase === 'Provisioned' && isStepRunning(state, machine, bootstraps));
}

/**
 * True if a control-plane Machine needs no PrepareControlPlane step: that step is done, or the join has started and prepares the Machine
 * itself.
 */
function isPrepared(state: ClusterState, machine: Machine): boolean {
  return machine.phase === 'Bootstrapping' || isStepRunning(state, machine, ['JoinControlPlane']) || hasPrepared(state, machine.name);
}

export function waitFor(machines: readonly Machine[], reason: string): readonly Wait[] {
  return machines.map(({ name }) => ({ subject: name, reasons: [reason] }));
}

/** Converts the control plane's next action (join, remove a Machine or etcd member, wait, stop) into steps to start or reasons to wait. */
function takeStep(state: ClusterState, next: QuorumStep, facts: PlanFacts): LanePlan {
  const expectedMembers = facts.etcd.known ? facts.etcd.value.map(({ id }) => id) : [];
  switch (next.action) {
    case 'join':
      return { start: [bringUp(state, 'JoinControlPlane', next.machine, next.reasons)], waiting: [] };
    case 'removeMachine':
      // Waits for a running join before removing its Machine. The join may still be waiting for the Node after the etcd member votes.
      if (isStepRunning(state, { name: next.machine }, bootstraps)) {
        return { start: [], waiting: [{ subject: next.machine, reasons: ['the Machine will be removed once its join has ended'] }] };
      }
      return { start: [{ ...remove(state, next), expectedMembers }], waiting: [] };
    case 'removeMember':
      return {
        start: [{ kind: 'RemoveEtcdMember', purpose: 'replacement', member: next.memberId, expectedMembers, reasons: next.reasons }],
        waiting: [],
      };
    case 'wait':
      return { start: [], waiting: [controlPlaneWait(state, next)] };
    case 'stop':
      return { start: [], waiting: [], stuck: next.reasons };
    case 'done':
      return { start: [], waiting: [] };
  }
}

function remove(state: ClusterState, { machine, reasons }: { readonly machine: string; readonly reasons: readonly string[] }): WantedStep {
  const staying = controlPlanesOf(state.machines).filter(isStaying);
  const isSurplus = staying.length > state.desired.controlPlane.replicas && staying.some(({ name }) => name === machine);
  const purpose = controlPlaneRollout(state).outdated.has(machine) ? 'rollout' : isSurplus ? 'scale' : 'replacement';
  return { kind: 'RemoveMachine', purpose, machine, reasons };
}

/** Plans the removal of a control-plane Machine whose join has not started, once no step runs on it. It needs no quorum check. */
function discard(state: ClusterState, step: FreeStep): readonly WantedStep[] {
  if (step.action !== 'discard') return [];
  const isBusy = runningSteps(state).some(({ kind, machine }) => machine === step.machine && workOf(kind).adds === 'ahead');
  return isBusy ? [] : [remove(state, step)];
}

/**
 * Plans the in-place upgrade of the next control-plane Machine, if the cluster can tolerate the restart of its etcd member and API server.
 * @param upgrades upgrades that are left, in their order
 */
function planControlPlaneUpgrade(state: ClusterState, view: ControlPlaneView, upgrades: readonly WantedStep[]): LanePlan {
  const cure = upgrades.find((step) => mayCure(view, step));
  const next = cure ?? upgrades[0];
  const machine = view.machines.find(({ name }) => name === next?.machine);
  if (next?.upgrade === undefined || machine === undefined) return { start: [], waiting: [] };
  const busy = runningSteps(state).find((step) => step.machine === machine.name || disturbsCluster(step));
  if (busy !== undefined) return { start: [], waiting: [{ subject: machine.name, reasons: [`${busy.id} ends first`] }] };
  const result = preflight(view, { kind: 'upgrade', machine });
  if (result.action !== 'go' && cure === undefined) return { start: [], waiting: [controlPlaneWait(state, result)] };
  const { version, settings } = next.upgrade;
  const stopsApi = view.machines.length === 1 && interruptsApi(settings?.changed ?? []);
  const warnings = [
    ...(settings === undefined && endsWayBack(state, machine.name, version) ? [stepWarnings.noReturn] : []),
    ...(stopsApi ? [stepWarnings.apiRestarted] : []),
  ];
  return { start: [{ ...next, reasons: [...next.reasons, ...warnings] }], waiting: [] };
}

const conditionOfPod = {
  'kube-apiserver': 'APIServerPodHealthy',
  'kube-controller-manager': 'ControllerManagerPodHealthy',
  'kube-scheduler': 'SchedulerPodHealthy',
} as const;

/** True if the step gives new settings to a component that is down, and leaves a healthy etcd alone. Waiting for its health would not end. */
function mayCure({ machines, etcd }: ControlPlaneView, { machine, upgrade }: WantedStep): boolean {
  const { changed = [] } = upgrade?.settings ?? {};
  if (changed.includes('etcd') || !etcd.known || !etcd.value.every(({ healthy }) => healthy)) return false;
  const down = machines.find(({ name }) => name === machine)?.conditions.filter(({ status }) => status === 'False') ?? [];
  return Object.entries(conditionOfPod).some(([pod, type]) => changed.includes(pod) && down.some((each) => each.type === type));
}
