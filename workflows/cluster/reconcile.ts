import { beginMaintenance } from '../../domain/commands/maintain.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { withinRoom } from '../../domain/plan/begin-at-once.ts';
import { concludeOperations } from '../../domain/plan/conclude-operation.ts';
import { forgetQuorumLost } from '../../domain/health/record-health.ts';
import { recordHoldUps, withWaits } from '../../domain/plan/hold-ups.ts';
import type { PlanFacts } from '../../domain/holds/facts.ts';
import { withNewMachines } from '../../domain/plan/plan-facts.ts';
import { joinPlans, type ClusterStepPlan, planSteps } from '../../domain/plan/plan-steps.ts';
import type { StepPlan } from '../../domain/plan/step-plan.ts';
import { plannedOperations } from '../../domain/state/operations-of.ts';
import { hasLostQuorum } from '../../domain/quorum/membership.ts';
import { correctDrift } from '../../domain/commands/correct-drift.ts';
import { beginDue } from '../../domain/rollout/decide-due.ts';
import { recordWindows } from '../../domain/plan/decide-windows.ts';
import { stepsToStop } from '../../domain/progress/steps-to-stop.ts';
import type { Wait } from '../../domain/state/wait.ts';
import { ensureMachinesNamed, takeNewHosts } from './allocate-machines.ts';
import { askForHosts, nameReplacements } from './allocate-while-blocked.ts';
import type { ClusterInbox } from './cluster-inbox.ts';
import type { ClusterRecorder } from './cluster-recorder.ts';
import { followAgreed, type Planned } from './follow-agreed.ts';
import type { ShortSteps } from './short-steps.ts';
import { cancelSteps } from './interrupted-steps.ts';
import { type SkipSignaller, startSteps } from './start-steps.ts';
import { sendNewNotices } from './tell-people.ts';
import type { Failures } from './failures.ts';
import type { createPlanActivities } from '../../activities/entry/plan-activities.ts';
import { recordEtcdVersions } from '../../domain/rollout/etcd-versions.ts';
import { recordUpgradeWays } from '../../domain/rollout/upgrade-way.ts';
import { chore } from '../contracts/activity-options.ts';
import { factsRequest } from '../contracts/facts-request.ts';
import { beginRemediations } from '../../domain/commands/remediate.ts';
import { hasBegunAction, recordWatched } from '../../domain/remediation/unwatched.ts';
import type { createUptimeActivities } from '../../activities/entry/uptime-activities.ts';
import { ActivityFailure, proxyActivities } from '@temporalio/workflow';
import { recordOutage } from '../../domain/status/availability.ts';

const { observePlanFacts } = proxyActivities<ReturnType<typeof createPlanActivities>>({ ...chore, summary: 'observe the cluster' });

/**
 * Plans and starts the next steps. Returns the plan, or undefined if there is none, because the cluster could not be
 * observed, new Machines got no addresses, or a command has outdated it.
 */
export async function reconcile(
  inbox: ClusterInbox,
  {
    recorder,
    skips,
    shortSteps,
    failures,
  }: { readonly recorder: ClusterRecorder; readonly skips: SkipSignaller; readonly shortSteps: ShortSteps; readonly failures: Failures },
): Promise<StepPlan | undefined> {
  inbox.update((state) => recordWindows(beginMaintenance(recordOutage(state, Date.now()), Date.now()), Date.now()));
  await remediateWatched(inbox);
  inbox.update((state) => beginDue(correctDrift(state, Date.now()), Date.now()));
  await ifBlocked(inbox, askForHosts);
  await skips.deliver(inbox.current());
  let plan: ClusterStepPlan | undefined;
  let facts: PlanFacts | undefined;
  await failures.attempt('plan', async () => {
    const awaited = [...(await ensureMachinesNamed(inbox)), ...((await ifBlocked(inbox, nameReplacements)) ?? [])];
    await recorder.saveNames();
    const wanted = await planWithFacts(inbox, awaited);
    facts = wanted.facts;
    const next = await followAgreed(inbox, { ...wanted, plan: withinRoom(inbox.current(), wanted.plan) });
    const waits = next.surge === undefined ? awaited : await ensureMachinesNamed(inbox, next.surge);
    await takeNewHosts(inbox, facts);
    // Drops a plan that would block an operation if a gap in watching has restarted its deadline. Only a plan with `facts` has deadlines.
    if (facts !== undefined && wouldBlock(inbox.current(), next) && (await lookForGap(inbox))) return;
    // A command may have come during any of these waits. The plan knows nothing of it, so the next pass plans again.
    if (inbox.commands === wanted.commands) plan = withWaits(next, waits);
  });
  // Saves the cluster's state to the store while the steps start, because a save afterwards would need another workflow task.
  if (plan?.action === 'start') await Promise.all([startSteps(inbox, plan.start, shortSteps), recorder.keepUp()]);
  inbox.update((state) => concludeTurn(state, plan));
  const stopping = stepsToStop(inbox.current());
  if (stopping.length > 0) await failures.attempt('find steps', () => cancelSteps(inbox, stopping, shortSteps));
  inbox.update((state) => forgetWhatIsOver(state, facts));
  await sendNewNotices(inbox);
  return plan;
}

function wouldBlock({ operations }: ClusterState, plan: ClusterStepPlan): boolean {
  return operations.some(({ id, phase }) => phase === 'Running' && plan.operations.get(id)?.action === 'stuck');
}

/** Runs `work` only if an operation is Blocked and the cluster is not paused. */
function ifBlocked<T>(inbox: ClusterInbox, work: (inbox: ClusterInbox) => Promise<T>): Promise<T | undefined> {
  const { paused, operations } = inbox.current();
  return paused === undefined && operations.some(({ phase }) => phase === 'Blocked') ? work(inbox) : Promise.resolve(undefined);
}

/** Updates the phases of the operations. If there is no plan, the recorded reasons for waiting stay unchanged. */
function concludeTurn(state: ClusterState, plan: ClusterStepPlan | undefined): ClusterState {
  if (plan !== undefined) return concludeOperations(recordHoldUps(state, plan, Date.now()), plan, Date.now());
  return concludeOperations(state, joinPlans(new Map(plannedOperations(state).map(({ id }) => [id, undecided])), state), Date.now());
}

const undecided: StepPlan = { action: 'wait', start: [], waiting: [], reasons: ["the cluster's current state could not be read"] };

function forgetWhatIsOver(state: ClusterState, facts: PlanFacts | undefined): ClusterState {
  return facts?.etcd.known === true && !hasLostQuorum(facts.etcd.value) ? forgetQuorumLost(state) : state;
}

/** Plans the cluster's next steps. If the planner needs the live state of Nodes, etcd and infrastructure, reads it and returns it too. */
async function planWithFacts(inbox: ClusterInbox, awaited: readonly Wait[]): Promise<Planned> {
  const plan = planNow(inbox, undefined, awaited);
  const { allocation } = inbox.current();
  if (plan.action !== 'observe' || allocation === undefined) return { plan, commands: inbox.commands };
  const { machines } = inbox.current();
  const seen = await observePlanFacts(factsRequest(inbox.current(), allocation));
  const facts = withNewMachines(seen, machines, inbox.current().machines);
  inbox.update((state) => recordUpgradeWays(recordEtcdVersions(state, facts.etcd), facts));
  // A command may have changed the cluster's state while Nodes and etcd were being read. The observations are still valid, so the planner
  // combines them with the newest state.
  return { plan: planNow(inbox, facts, awaited), facts, commands: inbox.commands };
}

/** Looks at the maintenance windows before it plans, because one may have closed while an activity ran. */
function planNow(inbox: ClusterInbox, facts: PlanFacts | undefined, awaited: readonly Wait[]): ClusterStepPlan {
  inbox.update((state) => recordWindows(state, Date.now()));
  return planSteps(inbox.current(), facts, awaited);
}

const { findWatchedTime } = proxyActivities<ReturnType<typeof createUptimeActivities>>({ ...chore, summary: 'look for gaps in watching' });

/** Starts the remediations that are due. Before it restarts or replaces a Machine, `lookForGap` may start their delays anew. */
async function remediateWatched(inbox: ClusterInbox): Promise<void> {
  const before = inbox.current();
  const after = beginRemediations(before, Date.now());
  if (!hasBegunAction(before, after)) return inbox.update(() => after);
  await lookForGap(inbox);
  inbox.update((state) => beginRemediations(state, Date.now()));
}

/**
 * Asks the cluster's worker whether it has been watching, because this workflow's timers also run while the worker is stopped or asleep.
 * @returns true if the state's `watchedSince` has moved
 */
async function lookForGap(inbox: ClusterInbox): Promise<boolean> {
  const { identity: cluster, allocation, watchedSince } = inbox.current();
  if (allocation === undefined) return false;
  const watched = await findWatchedTime({ cluster, allocation }).catch((error: unknown) => {
    if (!(error instanceof ActivityFailure)) throw error;
    return undefined;
  });
  inbox.update((state) => recordWatched(state, watched, Date.now()));
  return inbox.current().watchedSince !== watchedSince;
}
