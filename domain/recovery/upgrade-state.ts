import { APPROVAL_GATES } from '../../api/approval-gates.ts';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { describeOwner, findDesired, type Owner } from '../state/owner.ts';
import { isUnfinished, type Operation, type AgreedStep, type PlanOrder } from '../state/operation.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';
import type { RolloutPause, RolloutControl } from '../state/rollout-control.ts';
import { lastAction, phaseDuring, type Remediation, type RemediationOutcome } from '../state/remediation.ts';
import type { Standing } from '../state/standing.ts';
import type { DatedWait } from '../state/wait.ts';
import { isStepKind } from '../steps/step-kinds.ts';

/** A rollout pause as older versions of Slipway stored it: it names a control plane or MachineDeployment, but not which of the two. */
type StoredPause = Omit<RolloutPause, 'role'> & Partial<Pick<RolloutPause, 'role'>>;
/** A confirmed plan as older Slipway versions stored it, with each step as text such as "RemoveMachine v1.33.13/4f0c… → none". */
type StoredLanes = Readonly<Record<string, readonly (AgreedStep | string)[]>>;

/** Converts a cluster state that an older Slipway version has stored to the current format. Returns the same object if it is current. */
export function upgradeState(stored: ClusterState): ClusterState {
  const state = upgradeWaits(upgradeHealth(upgradeFailures(stored)));
  const operations = state.operations.map((operation, index) =>
    upgradeOperation(withSuccessor(operation, state.operations[index + 1]), state.desired),
  );
  const isSame = operations.every((operation, index) => operation === state.operations[index]);
  const standing = upgradeStanding(state, state.desired);
  return isSame && standing === state ? state : { ...state, ...standing, operations };
}

/**
 * Fills in `supersededBy` for operations stored by older Slipway versions, in which each new operation implicitly superseded the previous
 * one, even if that was cancelled.
 */
function withSuccessor(operation: Operation, next: Operation | undefined): Operation {
  return next === undefined || next.scope !== undefined || !isUnfinished(operation) ? operation : { ...operation, supersededBy: next.id };
}

function upgradeFailures(stored: ClusterState & { readonly troubles?: ClusterState['failures'] }): ClusterState {
  if (stored.troubles === undefined) return stored;
  const { troubles: failures, ...state } = stored;
  return { ...state, failures };
}

/**
 * Converts the waits that older Slipway versions stored without a cause. A gate's wait has the gate only in its text. A step's long wait is
 * dropped, because the step starts again and then reports it anew.
 */
function upgradeWaits(state: ClusterState): ClusterState {
  const holdUps = state.holdUps?.map((wait): DatedWait => {
    const gate = APPROVAL_GATES.find((each) => wait.reasons.some((reason) => reason.endsWith(` --gate ${each} --reason …`)));
    if (wait.cause !== undefined || (gate === undefined && wait.recheck === true)) return wait;
    if (gate !== undefined) return { ...wait, cause: { type: 'gate', gate } };
    return { ...wait, cause: { type: state.rollouts?.paused?.some(({ owner }) => owner === wait.subject) === true ? 'pause' : 'cancel' } };
  });
  const steps = state.steps.map((step) => {
    const { longWait, ...rest } = step;
    return longWait === undefined || longWait.cause !== undefined ? step : rest;
  });
  const isSame =
    steps.every((step, index) => step === state.steps[index]) && (holdUps ?? []).every((wait) => state.holdUps?.includes(wait));
  return isSame ? state : { ...state, steps, ...defined({ holdUps }) };
}

/** Drops the 'missing nodes' drift that older Slipway versions stored. Missing Nodes are now reported as health signals. */
function upgradeHealth(state: ClusterState): ClusterState {
  const { health } = state;
  const drift: readonly { readonly part: string }[] = health?.drift ?? [];
  if (health === undefined || drift.every(({ part }) => part !== 'missing nodes')) return state;
  const { drift: _stored, ...rest } = health;
  return { ...state, health: rest };
}

/** Converts rollout pauses and remediations that an older version of Slipway has stored to the current format. */
export function upgradeStanding<Kept extends Pick<Standing, 'rollouts' | 'remediations'>>(standing: Kept, desired: DesiredCluster): Kept {
  const stored: readonly StoredRemediation[] = standing.remediations ?? [];
  const hasPhases = stored.every(({ phase }) => phase !== undefined);
  return upgradePauses(hasPhases ? standing : { ...standing, remediations: stored.map(withPhase) }, desired);
}

/** A remediation as older versions stored it: without a phase, and with an outcome once it had ended. */
type StoredRemediation = Omit<Remediation, 'phase'> & Partial<Pick<Remediation, 'phase'>> & { readonly outcome?: RemediationOutcome };

function withPhase({ outcome, ...stored }: StoredRemediation): Remediation {
  const underWay = stored.tried.at(-1)?.endedAt === undefined ? phaseDuring(lastAction(stored)) : 'Waiting';
  return { phase: outcome ?? underWay, ...stored };
}

function upgradePauses<Kept extends Pick<Standing, 'rollouts'>>(standing: Kept, desired: DesiredCluster): Kept {
  const { rollouts } = standing;
  const paused: readonly StoredPause[] = rollouts?.paused ?? [];
  if (rollouts === undefined || paused.every(({ role }) => role !== undefined)) return standing;
  const upgraded: RolloutControl = {
    ...rollouts,
    paused: paused.flatMap((pause) => (pause.role === undefined ? pausesOf(pause, desired) : [{ ...pause, role: pause.role }])),
  };
  return { ...standing, rollouts: upgraded };
}

/** Converts an old rollout pause without a role to one pause for each control plane or MachineDeployment of that name. */
function pausesOf(pause: StoredPause, desired: DesiredCluster): readonly RolloutPause[] {
  return ownersOf(pause.owner, desired).map(({ role }) => ({ ...pause, role }));
}

function ownersOf(name: string, desired: DesiredCluster): readonly Owner[] {
  return (['control-plane', 'worker'] as const)
    .map((role): Owner => ({ role, name }))
    .filter((owner) => findDesired(desired, owner) !== undefined);
}

/** Converts a confirmed plan that an older Slipway version stored as text, and recomputes the plan's hash from the converted steps. */
function upgradeOperation(operation: Operation, desired: DesiredCluster): Operation {
  const { plan } = operation;
  const stored: StoredLanes = plan?.lanes ?? {};
  const hasTexts = Object.values(stored).some((steps) => steps.some((step) => typeof step === 'string'));
  if (plan === undefined || !hasTexts) return operation;
  const lanes: Record<string, readonly AgreedStep[]> = {};
  for (const [name, steps] of Object.entries(stored)) {
    const [owner = { role: 'worker' as const, name }] = ownersOf(name, desired);
    lanes[name.includes('/') ? name : describeOwner(owner)] = steps.flatMap(agreedStepOf);
  }
  const order: PlanOrder = { hash: canonicalHash({ desired, lanes }), lanes };
  return { ...operation, plan: { ...plan, ...order } };
}

function agreedStepOf(step: AgreedStep | string): readonly AgreedStep[] {
  if (typeof step !== 'string') return [step];
  const [, kind = '', change = ''] = /^(\w+),? ?(.*)$/.exec(step) ?? [];
  return isStepKind(kind) ? [{ kind, change }] : [];
}
