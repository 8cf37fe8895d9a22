import {
  allHandlersFinished,
  ApplicationFailure,
  CancellationScope,
  condition,
  continueAsNew,
  executeChild,
  ParentClosePolicy,
  proxyActivities,
  setCurrentDetails,
  sleep,
  startChild,
  TerminatedFailure,
  workflowInfo,
} from '@temporalio/workflow';
import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import type { createFleetActivities } from '../../activities/entry/fleet-activities.ts';
import type { createCommandActivities } from '../../activities/entry/command-activities.ts';
import { defined } from '../../api/defined.ts';
import { decideFleet, type FleetStep } from '../../domain/fleet/decide-fleet.ts';
import { currentWave, toBeSaved, type Member } from '../../domain/fleet/fleet-state.ts';
import { noticeToSend, passWave, recordGap, recordReport, recordSending, recordSent } from '../../domain/fleet/record-progress.ts';
import { viewFleet } from '../../domain/fleet/view-fleet.ts';
import { tellPeople } from '../cluster/tell-people.ts';
import { persistent, quick } from '../contracts/activity-options.ts';
import { fleetWorkflowId } from '../contracts/messages.ts';
import { clusterNameKey } from '../contracts/search-attributes.ts';
import { renderFleetDetails } from '../details/fleet-details.ts';
import { summaryLine } from '../details/markdown.ts';
import { applyCluster } from '../requests/apply-cluster.ts';
import { FleetInbox } from './fleet-inbox.ts';
import { EarlierWaves, watch } from './watch.ts';

const { isClusterStored, loadManifest } = proxyActivities<ReturnType<typeof createFleetActivities>>({
  ...persistent,
  summary: 'look into the store',
});

/** Pause before a command is sent again to a cluster whose workflow is being replaced. */
const againMs = 2000;

/**
 * Changes the clusters of a fleet, wave after wave, and ends when all waves are done. Its state is in the store, so a later command starts
 * it again (ADR 41).
 */
export async function fleetWorkflow(input: { readonly name: string }): Promise<void> {
  const inbox = new FleetInbox(input.name);
  // A cancel in Temporal's Web UI is a person's cancel like any other. The workflow stays, to be resumed.
  void CancellationScope.current().cancelRequested.catch(() => inbox.cancelFromOutside());
  return CancellationScope.nonCancellable(async () => {
    await inbox.open();
    const earlier = new EarlierWaves(inbox);
    for (;;) {
      const state = inbox.state;
      const step = state && decideFleet(state);
      if (state !== undefined) setCurrentDetails(renderFleetDetails(viewFleet(state), workflowInfo().namespace));
      const isOver = step === undefined || step.action === 'finish';
      if (isOver || workflowInfo().continueAsNewSuggested) {
        if (!isOver) inbox.update(toBeSaved);
        const { commands } = inbox;
        await condition(() => inbox.isSaved() && allHandlersFinished());
        if (!isOver) await continueAsNew<typeof fleetWorkflow>(input);
        if (inbox.commands === commands) return;
      } else if (!(await sendNotice(inbox))) await perform(inbox, step, earlier);
    }
  });
}

async function perform(inbox: FleetInbox, step: FleetStep, earlier: EarlierWaves): Promise<void> {
  const { commands } = inbox;
  const isCommanded = (): boolean => inbox.commands !== commands;
  switch (step.action) {
    case 'begin':
      if (!step.members.some(({ isSending }) => isSending) && !(await earlier.areWell())) return;
      inbox.update((state) => recordSending(state, step.members));
      await Promise.all(step.members.map((member) => begin(inbox, member)));
      return;
    case 'cancel':
      await Promise.all(step.members.map((member) => cancel(inbox, member)));
      return;
    case 'watch': {
      const scope = new CancellationScope();
      const seen = scope.run(() => watch(inbox.current(), step));
      const result = await Promise.race([seen, condition(isCommanded)]);
      scope.cancel();
      // What was seen before a command is not recorded, because the command may have changed what it means.
      if (result === undefined || isCommanded()) return;
      const { reports, unwatchedSince } = result;
      if (unwatchedSince !== undefined) return inbox.update((state) => recordGap(state, unwatchedSince, Date.now()));
      inbox.update((state) => (reports.length === 0 ? passWave(state, Date.now()) : reports.reduce(recordReport, state)));
      return;
    }
    case 'pass':
      return inbox.update((state) => passWave(state, Date.now()));
    case 'wait':
    case 'finish':
      return condition(isCommanded);
  }
}

/** Sends a cluster its change. A refusal stops the fleet like any other failure. */
async function begin(inbox: FleetInbox, { identity: { name, uid }, change, mayResume }: Member): Promise<void> {
  if (change === undefined) return;
  const state = inbox.current();
  const { hash, isIdle: _isIdle, desired: given, ...manifest } = change;
  const send = async () =>
    executeChild(applyCluster, {
      workflowId: `${fleetWorkflowId(state.name)}/apply/${name}`,
      args: [
        {
          ...state.options,
          ...manifest,
          desired: 'id' in given ? await loadManifest({ uid, id: given.id }) : given,
          ...(mayResume !== true && { keepsStopped: true as const }),
        },
      ],
      typedSearchAttributes: [{ key: clusterNameKey, value: name }],
      staticSummary: `wave ${currentWave(state)?.name}: apply ${name}`,
    });
  const outcome = await send().then(
    ({ operationId, specification }) =>
      ({ phase: 'Changing', operation: operationId, reasons: [], ...defined({ specification }) }) as const,
    async (error: unknown) =>
      (await isInterrupted(error, name)) ? undefined : ({ phase: 'Failed', reasons: [reasonOf(error)], needsApply: true } as const),
  );
  if (outcome === undefined) return sleep(againMs);
  inbox.update((now) => recordSent(now, hash, { name, since: Date.now(), ...outcome }));
}

/** True if an apply has failed only because a workflow was terminated or is being replaced, so that the fleet must send it again. */
async function isInterrupted(error: unknown, name: string): Promise<boolean> {
  const cause = causeOf(error);
  if (cause instanceof WorkflowExecutionAlreadyStartedError || cause instanceof TerminatedFailure) return true;
  return cause instanceof ApplicationFailure && cause.type === 'NotFound' && isClusterStored({ name });
}

async function cancel(inbox: FleetInbox, member: Member): Promise<void> {
  const { hold, options } = inbox.current();
  const { identity, operation: operationId = '', since, reasons } = member;
  const { sendCommand } = proxyActivities<ReturnType<typeof createCommandActivities>>({ ...quick, summary: `cancel ${operationId}` });
  const request = { operationId, actor: (hold ?? options).actor, ...defined({ reason: hold?.reason }) };
  // The cluster refuses if the operation has just ended, which the watch then finds.
  const failure = await sendCommand({ cluster: identity.name, command: 'cancel', request }).then(() => undefined, causeOf);
  const isAnswered = failure === undefined || (failure instanceof ApplicationFailure && failure.nonRetryable === true);
  if (!isAnswered && (await isClusterStored(identity))) return sleep(againMs);
  const refused = failure === undefined ? undefined : reasonOf(failure);
  const report = { name: identity.name, phase: 'Changing', since, reasons: refused === undefined ? reasons : [refused] } as const;
  inbox.update((state) => toBeSaved(recordReport(state, { ...report, hasStopped: true })));
}

/** Tells people that the fleet has stopped or waits for approval. Returns false if they know already. */
async function sendNotice(inbox: FleetInbox): Promise<boolean> {
  const due = noticeToSend(inbox.current(), Date.now());
  if (due === undefined) return false;
  const { state, ...input } = due;
  inbox.update(() => state);
  await startChild(tellPeople, {
    workflowId: `${fleetWorkflowId(state.name)}/notice/${input.notice.kind}-${state.version}`,
    args: [input],
    parentClosePolicy: ParentClosePolicy.ABANDON,
    staticSummary: summaryLine(`tell people: ${input.notice.reasons.join('; ')}`),
  }).catch((error: unknown) => {
    // An earlier run of this workflow has started the same notice, and ended before the store knew that.
    if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
  });
  return true;
}

/** Returns the ApplicationFailure that has made an activity or a child workflow fail, or else the innermost cause. */
function causeOf(error: unknown): unknown {
  return !(error instanceof Error) || error instanceof ApplicationFailure || error.cause === undefined ? error : causeOf(error.cause);
}

function reasonOf(error: unknown): string {
  const cause = causeOf(error);
  return cause instanceof Error ? cause.message : String(cause);
}
