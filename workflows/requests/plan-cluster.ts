import { ActivityFailure, ApplicationFailure, proxyActivities, workflowInfo } from '@temporalio/workflow';
import type { createPlanActivities } from '../../activities/entry/plan-activities.ts';
import { defined } from '../../api/defined.ts';
import { warnOfKeptSchedule } from '../../domain/backup/wanted-schedule.ts';
import { changesOwnEncryption } from '../../domain/commands/check-storage.ts';
import { refuse, type Accepted, type Decision } from '../../domain/commands/command.ts';
import { decide } from '../../domain/commands/commands.ts';
import { warnOfKubeVersions } from '../../domain/helm/plan-releases.ts';
import { hasChanges, type ClusterPlan } from '../../domain/plan/cluster-plan.ts';
import { findDrift, type Drift } from '../../domain/plan/find-drift.ts';
import { nothingObserved } from '../../domain/plan/plan-facts.ts';
import type { PlanFacts } from '../../domain/holds/facts.ts';
import { orderOf } from '../../domain/plan/agreed-plan.ts';
import { plannedDrains, replacedMachines } from '../../domain/plan/planned-drains.ts';
import { projectHolds } from '../../domain/plan/project-holds.ts';
import { warnOfIdleChecks } from '../../domain/holds/check.ts';
import { projectSteps } from '../../domain/plan/project-steps.ts';
import { versionsOnTheWay } from '../../domain/plan/project-step.ts';
import { warnOfLimits } from '../../domain/remediation/warn-of-limits.ts';
import { refusedReasons } from '../../domain/rollout/etcd-versions.ts';
import { type ClusterState, currentOperation, isInitialized } from '../../domain/state/cluster-state.ts';
import { describeEnd } from '../../domain/state/expiring.ts';
import { mapObserved } from '../../domain/state/observation.ts';
import { isOpen } from '../../domain/state/operation.ts';
import { supportWarning } from '../../domain/version/support.ts';
import { interactive, once } from '../contracts/activity-options.ts';
import { factsRequest } from '../contracts/facts-request.ts';
import type { PlanInput } from '../contracts/request-contracts.ts';
import { warnOfContinuedCancels } from '../../domain/rollout/continued-cancels.ts';
import { withReleases } from './preview-releases.ts';
import { warnOfFirewall } from '../../domain/rollout/firewall-change.ts';
import { addonsHash } from '../../domain/rollout/published.ts';
import { warnOfMove } from '../../domain/rollout/endpoint-move.ts';
import type { createRiskActivities } from '../../activities/entry/risk-activities.ts';
import { joinedControlPlanes } from '../../domain/state/machine.ts';
import { versionToRehearse } from '../../domain/rollout/rehearsal.ts';
import { warnOfMirror } from '../../domain/mirror/mirror-object.ts';
import type { createInventoryActivities } from '../../activities/entry/inventory-activities.ts';
import { listHostTurns } from '../../domain/plan/project-hosts.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { listPlannedHosts } from '../../domain/commands/planned-hosts.ts';
import { warnOfArguments } from '../../domain/kubeadm/argument-effects.ts';
import { warnOfLeftParts } from '../../domain/rollout/template-parts.ts';
import { warnOfIgnored } from '../../api/compare/compare-desired.ts';
import { askPools } from './plan-pools.ts';
import { listRequirements, podTrafficOf } from '../../domain/hosts/pod-encryption.ts';
import { collectSecrets } from '../../api/secrets/map-secrets.ts';

const { lookUpCluster, observePlanFacts, findNodeDrift, checkVariableChange } =
  proxyActivities<ReturnType<typeof createPlanActivities>>(interactive);
const { findRisks, previewEndedAccess } = proxyActivities<ReturnType<typeof createRiskActivities>>(interactive);
const { previewHosts, previewRoom } = proxyActivities<ReturnType<typeof createInventoryActivities>>(interactive);
const { previewManifest } = proxyActivities<ReturnType<typeof createPlanActivities>>({ ...interactive, startToCloseTimeout: '5 minutes' });
const { checkEncryptionChange } = proxyActivities<ReturnType<typeof createPlanActivities>>(once);

const untried =
  'you may only read, so this plan has compared no password, key or Secret, and has tried no chart, cloud or check; the apply may do more, or refuse';

/** Previews a command without changing anything. Returns whether the cluster would accept it, and the steps that would follow. */
export async function planCluster(given: PlanInput): Promise<ClusterPlan> {
  const input = { fetchId: workflowInfo().runId, ...given };
  const { cluster } = input;
  const { state } = await lookUpCluster({ name: cluster });
  if (state === undefined && input.command !== 'apply') {
    return { cluster, action: 'refuse', refusal: 'NotFound', reasons: [`there is no cluster ${cluster}`], ...nothing };
  }
  const asked = await decideAsAsked(input, state);
  const { isOfReader } = input;
  const rules = isOfReader ? { reasons: [], warnings: [] } : await checkClassRules(input, state, asked);
  const checked = isOfReader ? asked : await refuseUnreadable(input, state, asked);
  const decision = rules.reasons.length > 0 ? refuse('ChangeNotSupported', ...rules.reasons) : checked;
  const ofSteps = await planDecision(input, state, decision);
  const tried = isOfReader ? ofSteps : await withPools(input, state, decision, await withReleases(input, decision, ofSteps));
  const plan = await withHosts(input, decision, tried);
  const { desired } = decision.action === 'accept' ? decision.state : { desired: state?.desired };
  const isNew = state === undefined && input.command === 'apply';
  const unsupported = isNew ? supportWarning(input.request.desired.controlPlane.version, { now: Date.now() }) : undefined;
  const warnings = [
    ...(plan.warnings ?? []),
    ...rules.warnings,
    ...(isOfReader && (hasChanges(plan) || (desired && collectSecrets(desired).length > 0)) ? [untried] : []),
    ...(state !== undefined && decision.action === 'accept' ? await lookForEndedAccess(input, state, decision.state) : []),
    ...(state !== undefined && decision.action === 'accept' ? warnOfChange(state, decision.state) : []),
    ...(decision.action === 'accept' && decision.answer.result === 'started' ? warnOfFirewall(state?.desired, decision.state) : []),
    ...(state?.health?.expiring?.certificates ?? []).map(describeEnd),
    ...(unsupported === undefined ? [] : [unsupported]),
    ...(desired === undefined ? [] : warnOfLimits(desired)),
    ...(input.command === 'apply' ? warnOfKubeVersions(desired?.helmReleases) : []),
    ...(state !== undefined && decision.action === 'accept' ? await lookForRisks(state, decision.state, plan) : []),
    ...(input.command === 'apply' && decision.action === 'accept'
      ? [...warnOfKeptSchedule(state ?? decision.state, decision.state), ...warnOfMirror(decision.state.desired)]
      : []),
  ];
  return warnings.length === 0 ? plan : { ...plan, warnings };
}

/** Refuses a plan that its pools cannot serve, and adds what its servers cost. */
async function withPools(input: PlanInput, before: ClusterState | undefined, decision: Decision, plan: ClusterPlan): Promise<ClusterPlan> {
  if (decision.action !== 'accept' || plan.action === 'refuse') return plan;
  const { conflicts, shortages, warnings, paidFor } = await askPools(input, { before, after: decision.state, steps: plan.steps });
  const reasons = [...conflicts, ...shortages];
  if (reasons.length > 0) {
    return { cluster: plan.cluster, action: 'refuse', refusal: before === undefined ? 'Invalid' : 'Conflict', reasons, ...nothing };
  }
  const makesServers = plan.steps.some(({ kind }) => kind === 'ProvisionMachine');
  return { ...plan, ...(makesServers && defined({ paidFor })), ...withoutEmpty({ warnings: [...(plan.warnings ?? []), ...warnings] }) };
}

/** Adds the hosts that the plan's new Machines get. */
async function withHosts(
  { command, comingHosts = [], comingPools = [], takenHosts = [] }: PlanInput,
  decision: Decision,
  plan: ClusterPlan,
): Promise<ClusterPlan> {
  const turns = decision.action === 'accept' ? listHostTurns(decision.state.desired, plan.steps) : [];
  if (decision.action !== 'accept' || turns.length === 0) return plan;
  const { identity: cluster, desired } = decision.state;
  const traffic = podTrafficOf(decision.state);
  const isNew = decision.state.allocation === undefined;
  const { hosts, warnings, refusals, podTraffic } = await previewHosts({
    ...(traffic !== undefined && { pods: { traffic, requirements: listRequirements(desired), isNew } }),
    cluster,
    turns,
    comingHosts,
    isRecovery: command === 'recover',
    orderingPools: comingPools.map(({ name }) => name),
    reserved: [...takenHosts, ...(desired.endpoint?.loadBalancer?.hosts ?? [])],
  });
  if (refusals.length > 0) return { cluster: plan.cluster, action: 'refuse', refusal: 'Conflict', reasons: refusals, ...nothing };
  const declined = isNew && desired.podEncryption === 'off' ? 'not encrypted, as the manifest asks' : undefined;
  const steps = plan.steps.map((step) =>
    step.kind === 'ProvisionMachine' ? { ...step, ...defined({ host: hosts[step.machine ?? ''] }) } : step,
  );
  const order = plan.order && orderOf(desired, steps, listPlannedHosts(steps));
  return {
    ...plan,
    steps,
    ...defined({ order, podTraffic: podTraffic ?? declined }),
    ...withoutEmpty({ warnings: [...(plan.warnings ?? []), ...warnings] }),
  };
}

function warnOfChange(before: ClusterState, after: ClusterState): readonly string[] {
  if (!isInitialized(before)) return warnOfContinuedCancels(before, after);
  const ofSettings = [warnOfArguments, warnOfLeftParts, warnOfIgnored].flatMap((warn) => warn(before.desired, after.desired));
  return [...warnOfContinuedCancels(before, after), ...warnOfMove(before, after.desired), ...ofSettings];
}

const nothing = { changes: [], steps: [], waiting: [] } as const;

async function decideAsAsked(input: PlanInput, state: ClusterState | undefined): Promise<Decision> {
  // The preview decides with the current time, because limits on the age of Machines depend on it.
  const now = Date.now();
  // A preview uses a placeholder for the user's name, because another person may execute the plan.
  const actor = 'somebody';
  if (input.command !== 'apply') return decide(input.command, state, { ...input.request, actor }, now);
  const desired = await previewManifest({
    desired: input.request.desired,
    ...defined({ uid: state?.identity.uid, fetchId: input.fetchId, isOfReader: input.isOfReader }),
  });
  const placement = { installation: '', uid: '', host: '' };
  return decide('apply', state, { ...input.request, desired, placement, actor, onFailure: 'block' }, now);
}

/** Checks the transition rules of a manifest's class. Skips an unchanged manifest, which would break a rule like `self > oldSelf`. */
async function checkClassRules(input: PlanInput, state: ClusterState | undefined, decision: Decision) {
  const isChanged = input.command === 'apply' && decision.action === 'accept' && decision.answer.result === 'started';
  const [before, after] = isChanged ? [state?.desired.transitionVariables, input.request.desired.transitionVariables] : [];
  return before === undefined || after === undefined ? { reasons: [], warnings: [] } : checkVariableChange({ before, after });
}

/** Refuses a change of the manifest's own EncryptionConfiguration after which stored objects could not be read. */
async function refuseUnreadable(input: PlanInput, state: ClusterState | undefined, decision: Decision): Promise<Decision> {
  // A recovery needs no check, because it restores the objects together with their EncryptionConfiguration.
  if (decision.action === 'refuse' || input.command === 'recover' || state?.allocation === undefined) return decision;
  if (!changesOwnEncryption(state, decision.state.desired)) return decision;
  const { identity: cluster, allocation, machines, desired } = state;
  // Takes an apply's file from the request, because the store does not have its secrets yet.
  const { controlPlane: after } = input.command === 'apply' ? input.request.desired : decision.state.desired;
  const reasons = await checkEncryptionChange({ cluster, allocation, machines, before: desired.controlPlane, after });
  return reasons.length === 0 ? decision : refuse('ChangeNotSupported', ...reasons);
}

async function planDecision(input: PlanInput, before: ClusterState | undefined, decision: Decision): Promise<ClusterPlan> {
  const { cluster, command } = input;
  const { reasons } = decision;
  if (before === undefined) {
    if (decision.action === 'refuse') return { cluster, action: 'refuse', refusal: decision.refusal, reasons, ...nothing };
    return {
      cluster,
      action: 'create',
      reasons,
      changes: [],
      ...projectSteps(decision.state, decision.answer.operationId, nothingObserved),
    };
  }
  const seen = { cluster, reasons, revision: before.revision };
  if (decision.action === 'refuse') return { ...seen, action: 'refuse', refusal: decision.refusal, ...nothing };
  const { state, answer } = decision;
  switch (answer.result) {
    case 'attached':
      return { ...seen, action: 'attach', ...nothing, ...(await holdsUnderWay(decision)) };
    case 'unchanged': {
      // Looks for drift although the manifest is unchanged, because the cluster may have changed since it was applied.
      const drift = command === 'apply' ? await lookForDrift(before) : [];
      return { ...seen, action: 'unchanged', ...nothing, ...(await holdsUnderWay(decision)), ...(drift.length === 0 ? {} : { drift }) };
    }
    case 'resumed':
      return { ...seen, action: 'resume', changes: [], ...project(decision, await look(state, input)) };
    case 'started':
    case 'changed':
      // For `rollout undo`, checks that the images and files of the earlier revision still exist.
      if (command === 'undo') await previewManifest({ desired: state.desired, uid: state.identity.uid });
      return { ...seen, changes: reasons, ...(await projectChange(decision, input)) };
  }
}

/**
 * Predicts the steps of an accepted change, in the order that applying this plan will follow. Refuses if no steps reach the desired state.
 */
async function projectChange(
  { state, answer }: Accepted,
  input: PlanInput,
): Promise<
  Pick<ClusterPlan, 'action' | 'order' | 'refusal' | 'steps' | 'waiting'> &
    Partial<Pick<ClusterPlan, 'reasons' | 'changes' | 'waits' | 'gates' | 'data' | 'holds'>>
> {
  const facts = await look(state, input);
  const against = refusedReasons(state, facts);
  if (against.length > 0) return { action: 'refuse', refusal: 'ChangeNotSupported', reasons: against, ...nothing };
  const projected = project({ state, answer }, facts);
  await requireImages(state, versionsOnTheWay(state.desired, projected.steps));
  // If the predicted steps stop at a wait, their order is incomplete. It is then left out, and the apply is not checked against it.
  return { ...projected, action: 'change', ...(projected.waiting.length > 0 ? {} : { order: orderOf(state.desired, projected.steps) }) };
}

function project({ state, answer: { operationId } }: Pick<Accepted, 'state' | 'answer'>, facts: PlanFacts) {
  const projected = projectSteps(state, operationId, facts);
  return { ...projected, ...projectHolds(state, operationId, projected, facts), ...warnOfIdleChecks(state, facts) };
}

/** Returns what holds the running operation that a repeated command refers to, so that the user can still agree to lose its data. */
async function holdsUnderWay(decision: Accepted): Promise<Pick<ClusterPlan, 'data' | 'holds'>> {
  const { state, answer } = decision;
  const operation = currentOperation(state, answer.operationId);
  if (state.phase !== 'Provisioned' || operation === undefined || !isOpen(operation)) return {};
  const { data, holds } = project(decision, await look(state));
  return defined({ data, holds });
}

/**
 * Checks that images exist for the intermediate versions of an upgrade over several minor versions, which the manifest does not name.
 * @throws if a version has no image; for several such versions, one error with all their messages
 */
async function requireImages(state: ClusterState, versions: readonly string[]): Promise<void> {
  const asked = await Promise.allSettled(
    versions.map((version) =>
      previewManifest({
        desired: { ...state.desired, controlPlane: { ...state.desired.controlPlane, version } },
        uid: state.identity.uid,
      }),
    ),
  );
  const failures = asked.flatMap((answer) => (answer.status === 'rejected' ? [answer.reason as unknown] : []));
  const causes = failures.map((failure) => (failure instanceof ActivityFailure ? failure.cause : undefined));
  const messages = causes.flatMap((cause) => (cause instanceof ApplicationFailure ? [cause.message] : []));
  const [first] = causes;
  if (failures.length > 1 && messages.length === failures.length && first instanceof ApplicationFailure) {
    throw ApplicationFailure.nonRetryable(messages.join('\n'), first.type);
  }
  if (failures.length > 0) throw failures[0];
}

async function lookForDrift(state: ClusterState): Promise<readonly Drift[]> {
  const { identity: cluster, allocation, desired, machines } = state;
  if (allocation === undefined) return [];
  const [facts, ofNodes] = await Promise.all([look(state), findNodeDrift({ cluster, allocation, desired, machines })]);
  return [...findDrift(state, facts), ...ofNodes];
}

async function lookForEndedAccess(input: PlanInput, { desired: current }: ClusterState, state: ClusterState): Promise<readonly string[]> {
  const { resourceSets: before } = current;
  // A recovery keeps what workloads need, and its backup says what it withdraws.
  if (before === undefined || input.command === 'recover' || addonsHash(current) === addonsHash(state.desired)) return [];
  // Takes an apply's sets from the request, because the store does not have their objects yet.
  const { resourceSets: after = [] } = input.command === 'apply' ? input.request.desired : state.desired;
  return previewEndedAccess({ before, after });
}

async function lookForRisks(before: ClusterState, state: ClusterState, { steps }: ClusterPlan): Promise<readonly string[]> {
  const { identity: cluster, allocation, desired } = state;
  const drains = plannedDrains(state, steps);
  const rehearse = steps.length === 0 || state.phase === 'Deleting' ? undefined : versionToRehearse(state);
  if (allocation === undefined || (drains.length === 0 && rehearse === undefined)) return [];
  const machines = replacedMachines(state, steps);
  const { version } = desired.controlPlane;
  return findRisks({
    cluster,
    allocation,
    drains,
    ...(machines.length > 0 && { replaced: { machines, manifests: [before.desired, desired] } }),
    ...(rehearse !== undefined && { upgrade: { version, rehearse, controlPlanes: joinedControlPlanes(state.machines) } }),
  });
}

async function look(
  state: ClusterState,
  { comingPools = [], isOfReader }: Pick<PlanInput, 'comingPools' | 'isOfReader'> = {},
): Promise<PlanFacts> {
  const { allocation } = state;
  if (allocation === undefined) return nothingObserved;
  const { checks, ...others } = factsRequest(state, allocation);
  const request = { ...others, ...(!isOfReader && defined({ checks })) };
  const facts = await observePlanFacts(request);
  if (comingPools.length === 0) return facts;
  // The steps will meet the manifest's pools. Their room decides whether a rollout makes or removes a Machine first, and their location
  // whether a volume is left behind.
  const { room, moved } = await previewRoom({ cluster: request.cluster, hosts: request.hosts ?? {}, comingPools });
  const freeHosts = facts.freeHosts && mapObserved(facts.freeHosts, () => room);
  const data =
    facts.data &&
    mapObserved(facts.data, (all) => all.map((held) => (held.placed ? { ...held, placed: { ...held.placed, moved } } : held)));
  return { ...facts, ...defined({ freeHosts, data }) };
}
