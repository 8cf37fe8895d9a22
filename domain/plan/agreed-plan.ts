import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { operationKind } from '../state/operation-kinds.ts';
import { withOperation } from '../state/update-state.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Evidence } from '../state/evidence.ts';
import type { Machine } from '../state/machine.ts';
import { type Operation, type PlanOrder, type AgreedStep, type PlannedHosts } from '../state/operation.ts';
import { ownerOfStep, unfinishedOperations } from '../state/operations-of.ts';
import { ownerOfControlPlane, describeOwner, type Owner } from '../state/owner.ts';
import { includesOwner } from '../state/scope.ts';
import type { PlannedStep } from '../state/plan-parts.ts';
import { stepKinds } from '../steps/step-kinds.ts';
import { projectStep, type ProjectedStep } from './project-step.ts';
import { controlPlaneRollout, templateWhileHeld } from './control-plane-rollout.ts';
import { poolHeldUp } from './plan-pool.ts';
import { etcdReasons, outdatedControlPlanes, outdatedWorkers } from '../rollout/rollout-turn.ts';
import { wantedTemplates } from '../rollout/wanted-templates.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';
import { planUpgrade } from '../rollout/upgrade-way.ts';
import { isPostponed } from '../state/wait.ts';
import { defined } from '../../api/defined.ts';

export type PlanFollowed =
  /** The next steps match the plan that the user confirmed. `state` keeps only the rest of that plan. */
  | { readonly action: 'follow'; readonly state: ClusterState }
  /** The steps deviate from the plan that the user confirmed. `agreedIn` is the ID of the operation with that plan. */
  | { readonly action: 'stop'; readonly agreedIn: string; readonly reasons: readonly string[] };

/**
 * Checks that the steps about to start come next in the plan that the user confirmed. Retries are always allowed, and so are removals of
 * lost Machines and removals that a user requested by name, with `scale` or with `restart`.
 */
export function followPlan(state: ClusterState, id: string, start: readonly PlannedStep[]): PlanFollowed {
  let followed = state;
  for (const step of start) {
    const rule = ruleOf(state, id, step);
    if (rule === 'free') continue;
    const operation = agreedFor(followed, ownerOfStep(state, step));
    const plan = operation?.plan;
    if (operation === undefined || plan === undefined) continue;
    const projected = projectStep(state, step);
    const lane = laneOf(state.desired, projected);
    const left = (plan.lanes[lane] ?? []).filter(({ kind }) => stepKinds[kind].inPlan === 'ordered');
    const now = agreedStep(projected);
    const isSame = plan.scaled === true || rule === 'asked' ? isSameReplacement : isSameStep;
    // A removal that a user requested may run out of order, so it can match any remaining entry of the confirmed plan.
    const found = left.findIndex((each) => isSame(each, now));
    // After a scale, the confirmed plan may list more replacements than are needed, so entries that repeat the last step may be skipped.
    const isNext = found === 0 || (plan.scaled === true && left.slice(0, found).every((each) => isSame(each, plan.begun?.[lane])));
    const takenBack = plan.takenBack === true || hasMachineTakenBack(state, step);
    if (found === -1 || (rule === 'ordered' && !isNext)) {
      const isOneMore = (step.kind !== 'RemoveMachine' || plan.scaled === true || takenBack) && isSame(plan.begun?.[lane], now);
      if (rule === 'asked' || isOneMore) continue;
      return {
        action: 'stop',
        agreedIn: operation.id,
        reasons: [`${lane}: the approved plan has ${describeAgreed(left[0])}; the current plan has ${describeAgreed(now)}`],
      };
    }
    followed = withOperation(followed, {
      ...operation,
      plan: {
        ...plan,
        lanes: { ...plan.lanes, [lane]: rule === 'ordered' ? left.slice(found + 1) : left.toSpliced(found, 1) },
        begun: { ...plan.begun, [lane]: now },
        ...(takenBack && { takenBack }),
      },
    });
  }
  return { action: 'follow', state: followed };
}

/**
 * Returns the running operation whose user-confirmed plan covers this control plane or MachineDeployment. Other operations that change the
 * same Machines must follow that plan too.
 */
function agreedFor(state: ClusterState, owner: Owner): Operation | undefined {
  return unfinishedOperations(state).findLast(
    ({ plan, phase, scope }) => plan !== undefined && phase === 'Running' && includesOwner(scope, owner),
  );
}

/** Returns the error that tells the user how the plan has changed since they confirmed it, and how to continue. */
export function planChanged(cluster: string, reasons: readonly string[]): Evidence {
  const message = [
    `cluster ${cluster}: the plan has changed since you approved it.`,
    ...reasons,
    `Finished steps stay. slipway resume cluster ${cluster} --retry continues with the new plan.`,
  ].join('\n');
  return { at: `cluster/${cluster}: plan`, error: planChangedError, message, attempts: 1 };
}

export const planChangedError = 'PlanChangedError';

/**
 * How strictly a step must follow the plan that the user confirmed.
 * `free`: the step is always allowed.
 * `asked`: a Machine removal that a user requested; it may run out of order, and uses up a matching removal in the plan.
 * `ordered`: the step must come next in the plan of its control plane or MachineDeployment.
 */
type Rule = 'free' | 'asked' | 'ordered';

function ruleOf(state: ClusterState, operation: string, step: PlannedStep): Rule {
  if (stepKinds[step.kind].inPlan !== 'ordered') return 'free';
  // A repair corrects drift while the operation with the confirmed plan waits for a maintenance window.
  const isRepair =
    step.kind === 'UpdateNodes' && state.operations.some((each) => each.id === operation && operationKind(each).goal === 'cure');
  if (step.kind !== 'RemoveMachine') return isRepair || hasBegun(state, operation, step) ? 'free' : 'ordered';
  const machine = state.machines.find(({ name }) => name === step.machine);
  if (machine === undefined || machine.phase === 'Deleting') return 'free';
  const deployment = state.desired.machineDeployments.find(({ name }) => name === machine.owner);
  const { deletion, ...kept } = machine;
  const asIfKept = { ...state, machines: state.machines.map((each) => (each.name === machine.name ? kept : each)) };
  const outdated = machine.role === 'control-plane' ? outdatedControlPlanes(asIfKept) : outdatedWorkers(asIfKept, deployment);
  const like = comesBack(state, machine);
  // The confirmed plan does not cover the removal of an up-to-date Machine, or of a Machine whose replacement will be outdated too.
  // In the second case, the plan's entry is kept for the removal of that replacement.
  if (!outdated.has(machine.name) || like === 'for now') return 'free';
  // The plan upgrades this Machine in place, so a removal of it can only come from a scale-down or a remediation.
  if (planUpgrade(state, machine) !== undefined) return 'free';
  // While its rollout is held, the removal of a Machine is a scale-down.
  const isHeld = machine.role === 'worker' ? deployment && poolHeldUp(state, deployment) : isPostponed(controlPlaneRollout(state).heldUp);
  return deletion !== undefined || isHeld || like === 'for good' ? 'asked' : 'ordered';
}

/**
 * True if the removal of a Machine in the same control plane or MachineDeployment was reverted. The confirmed plan has already counted that
 * removal, so this step may remove a Machine instead.
 */
function hasMachineTakenBack({ machines }: ClusterState, { machine: name }: PlannedStep): boolean {
  const leaving = machines.find((machine) => machine.name === name);
  return machines.some(({ takenBack, role, owner }) => takenBack === true && role === leaving?.role && owner === leaving.owner);
}

/**
 * Tells whether a Machine's replacement would get the same template, as after `slipway restart`. Returns 'for good' if that template is
 * final, 'for now' if the rollout changes it later, and undefined if the template would differ.
 */
function comesBack(state: ClusterState, machine: Machine): 'for now' | 'for good' | undefined {
  const { desired, machines } = state;
  if (machine.role === 'control-plane' && machine.deletion !== undefined && templateWhileHeld(state) !== undefined) return 'for now';
  const [now, inTheEnd] = [machines, []].map((of) => {
    const { controlPlane, workers } = wantedTemplates({ desired, machines: of });
    return machine.role === 'control-plane' ? controlPlane : workers.get(machine.owner);
  });
  if (now === undefined || machine.template !== now.hash || etcdReasons(machine, now).length > 0) return undefined;
  return now.hash === inTheEnd?.hash ? 'for good' : 'for now';
}

/** True if the operation has already started this step and it has not succeeded. */
function hasBegun(state: ClusterState, operation: string, { kind, brings }: PlannedStep): boolean {
  return state.steps.some((step) => step.kind === kind && step.operation === operation && step.brings === brings && step.state !== 'Done');
}

/**
 * Returns the order of steps that the user confirms, for each control plane and MachineDeployment. Machine names, times and reasons are
 * left out, so that choosing a different but identical Machine does not change the plan.
 */
export function orderOf(desired: DesiredCluster, steps: readonly ProjectedStep[], hosts?: PlannedHosts): PlanOrder {
  const lanes: Record<string, AgreedStep[]> = {};
  for (const step of steps.filter(({ kind }) => stepKinds[kind].inPlan !== 'unlisted')) {
    (lanes[laneOf(desired, step)] ??= []).push(agreedStep(step));
  }
  return { hash: canonicalHash({ desired, lanes, ...defined({ hosts }) }), lanes, ...defined({ hosts }) };
}

/**
 * Returns a step's lane: the control plane or MachineDeployment whose sequence of steps it belongs to. Steps for the whole
 * cluster belong to the control plane.
 */
function laneOf(desired: DesiredCluster, { owner, role }: Pick<ProjectedStep, 'owner' | 'role'>): string {
  return describeOwner(owner === undefined || role === undefined ? ownerOfControlPlane(desired) : { role, name: owner });
}

function agreedStep({ kind, from, to, quorum }: Omit<ProjectedStep, 'round' | 'reasons'>): AgreedStep {
  const templates = from === undefined && to === undefined ? [] : [`${from ?? 'none'} → ${to ?? 'none'}`];
  const voters = quorum === undefined ? [] : [`voters ${quorum.before.voters} → ${quorum.after.voters}`];
  return { kind, change: [...templates, ...voters].join(', ') };
}

function isSameStep(a: AgreedStep | undefined, b: AgreedStep | undefined): boolean {
  return a?.kind === b?.kind && a?.change === b?.change;
}

/** Compares two steps of a confirmed plan, ignoring their counts of etcd voters, which a later scale of the control plane changes. */
function isSameReplacement(a: AgreedStep | undefined, b: AgreedStep | undefined): boolean {
  return a?.kind === b?.kind && withoutVoters(a) === withoutVoters(b);
}

function withoutVoters(step: AgreedStep | undefined): string | undefined {
  return step?.change.replace(/(, |^)voters .*$/, '');
}

/** Describes a step of an agreed plan, for example "RemoveMachine v1.33.13/4f0c… → none, voters 4 → 3". */
export function describeAgreed(step: AgreedStep | undefined): string {
  return step === undefined ? 'no further step' : `${step.kind} ${step.change}`.trim();
}

/** Describes, for each control plane or MachineDeployment, where two plans first differ. Empty: they are equal. */
export function compareOrders(agreed: PlanOrder['lanes'], now: PlanOrder['lanes']): readonly string[] {
  const lanes = [...new Set([...Object.keys(agreed), ...Object.keys(now)])].toSorted();
  return lanes.flatMap((lane) => {
    const [before = [], after = []] = [agreed[lane], now[lane]];
    const length = Math.max(before.length, after.length);
    const index = Array.from({ length }, (_, at) => at).find((at) => !isSameStep(before[at], after[at]));
    if (index === undefined) return [];
    return [
      `${lane}, step ${index + 1}: the approved plan has ${describeAgreed(before[index])}; the current plan has ${describeAgreed(after[index])}`,
    ];
  });
}
