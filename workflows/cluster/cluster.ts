import {
  allHandlersFinished,
  CancellationScope,
  condition,
  continueAsNew,
  log,
  metricMeter,
  proxyActivities,
  setHandler,
  workflowInfo,
} from '@temporalio/workflow';
import type { createBackupScheduleActivities } from '../../activities/entry/backup-schedule-activities.ts';
import { isBackupExpected, wantedSchedule } from '../../domain/backup/wanted-schedule.ts';
import { autoscale } from '../../domain/commands/autoscale.ts';
import { maintenanceRetries } from '../../domain/commands/maintain.ts';
import { beginScheduledPatch } from '../../domain/commands/patch.ts';
import { recordHealth } from '../../domain/health/record-health.ts';
import { recordAlerts } from '../../domain/signals/alerts.ts';
import { askForHostAfterMs } from '../../domain/hosts/wait-for-host.ts';
import { currentOperation, endOf, type ClusterState } from '../../domain/state/cluster-state.ts';
import type { Chore } from '../../domain/state/failure.ts';
import { isForLater } from '../../domain/plan/begin-at-once.ts';
import { recheckAfterMs } from '../../domain/plan/hold-ups.ts';
import { runningSteps } from '../../domain/state/plan-parts.ts';
import { nextRemediation } from '../../domain/remediation/decide-remediation.ts';
import { nextDue } from '../../domain/rollout/decide-due.ts';
import { recordCloudProblems } from '../../domain/hosts/cloud-problems.ts';
import { nextNotice, recordBackupStale, recordDelivery } from '../../domain/notices/decide-notices.ts';
import { isUnderWay, lastAction, type Remediation } from '../../domain/state/remediation.ts';
import { chore } from '../contracts/activity-options.ts';
import type { ClusterWorkflowInput, ClusterWorkflowResult } from '../contracts/contracts.ts';
import { ClusterInbox } from './cluster-inbox.ts';
import { ClusterRecorder } from './cluster-recorder.ts';
import { publishOperations, publishStatus, showDetails, PublishedSummary } from './cluster-status.ts';
import {
  alertsSignal,
  autoscaleSignal,
  backupStaleSignal,
  cloudProblemsSignal,
  clusterQuery,
  deliverySignal,
  fenceSignal,
  healthSignal,
  retriedSignal,
  scheduledPatchSignal,
  stepReportSignal,
  type AnsweredUpdate,
} from '../contracts/messages.ts';
import { handleCommands } from './handle-commands.ts';
import { putLeftWebhooksBack } from './left-webhooks.ts';
import { PatchScheduleKeeper } from './patch-schedule.ts';
import { BusyLoopDetector } from './busy-loop-detector.ts';
import { ShortSteps } from './short-steps.ts';
import { reconcileSteps } from './interrupted-steps.ts';
import { SkipSignaller } from './start-steps.ts';
import { reconcile } from './reconcile.ts';
import { Failures } from './failures.ts';
import { sendNewNotices } from './tell-people.ts';
import { recordFence } from '../../domain/commands/record-fence.ts';

/**
 * Manages one cluster from its creation to its deletion, and is the only writer of its control plane. It accepts
 * commands, plans the next steps from its state, starts them, mostly as child workflows, and continues when they
 * report.
 */
export async function clusterWorkflow(input: ClusterWorkflowInput): Promise<ClusterWorkflowResult> {
  const inbox = new ClusterInbox(input);
  const summary = new PublishedSummary();
  const recorder = new ClusterRecorder(inbox, input);
  const saveCommand = () => {
    summary.withdrawOld(inbox.current());
    return CancellationScope.nonCancellable(() => recorder.save({ again: true }));
  };
  const answered = handleCommands(inbox, saveCommand, input.answered);
  setHandler(stepReportSignal, (report) => inbox.signals.report(report));
  setHandler(deliverySignal, inbox.signals.handler(recordDelivery));
  setHandler(healthSignal, inbox.signals.handler(recordHealth));
  setHandler(fenceSignal, inbox.signals.handler(recordFence));
  setHandler(autoscaleSignal, inbox.signals.handler(autoscale));
  setHandler(alertsSignal, inbox.signals.handler(recordAlerts));
  setHandler(backupStaleSignal, inbox.signals.handler(recordBackupStale));
  setHandler(cloudProblemsSignal, inbox.signals.handler(recordCloudProblems));
  setHandler(scheduledPatchSignal, inbox.signals.handler(beginScheduledPatch));
  const shortSteps = new ShortSteps(inbox.signals);
  setHandler(clusterQuery, () => shortSteps.shownIn(inbox.current()));
  setHandler(retriedSignal, ({ attempt, activityId = '' }) => shortSteps.tried(activityId, attempt));

  // A cancel from Temporal's Web UI cancels only the cluster's operations. The workflow itself continues, because
  // without it nothing would manage the cluster.
  void CancellationScope.current().cancelRequested.catch(() => inbox.cancelFromOutside());
  return CancellationScope.nonCancellable(() => keepCluster(input, { inbox, recorder, answered, shortSteps, summary }));
}

type Parts = {
  readonly inbox: ClusterInbox;
  readonly recorder: ClusterRecorder;
  readonly answered: () => readonly AnsweredUpdate[];
  readonly shortSteps: ShortSteps;
  readonly summary: PublishedSummary;
};

/**
 * The main loop. Each pass takes at most one signal, plans, starts steps, saves, and sleeps until the state changes or something is due.
 * Whoever changes it has to keep these invariants:
 * 1. Commands change the state during every `await`. Read `inbox.current()` again after one. `reconcile` drops a plan that a command has
 *    outdated.
 * 2. Signals wait until the state has settled, and are taken one at a time, so that a replay sees them in the same order (ADR 12).
 * 3. Every change goes through `inbox.update`, which increases the version and so causes another pass. A function that has no news returns
 *    the state that it got; otherwise the loop would never rest.
 * 4. The store has a Machine's name before the Machine is made, and a command's result before the command is answered (ADR 52).
 * 5. No failed activity ends the workflow. `failures.attempt` shows it and tries again.
 * 6. The state is all that outlasts a continue-as-new or a take-over. Whatever else a pass remembers must be safe to forget.
 */
async function keepCluster(input: ClusterWorkflowInput, parts: Parts): Promise<ClusterWorkflowResult> {
  const { inbox, recorder, answered, shortSteps, summary } = parts;
  // Update-with-start is not atomic. If the first update is refused, this workflow must end, because there is no
  // cluster.
  if (!(await condition(() => inbox.hasState(), '10 seconds'))) return { outcome: 'refused' };

  const skips = new SkipSignaller();
  const backupSchedule = new BackupScheduleKeeper(inbox);
  const patchSchedule = new PatchScheduleKeeper(inbox);
  const failures = new Failures(inbox);
  const remediations = new RemediationCounter(input.state);
  // The store must have the cluster's record before anything is created, because an adoption finds only what is
  // recorded.
  await recorder.save();
  await whileMovedOn(parts);
  let isReconciled = input.state === undefined;
  let untilDue: UntilDue = { seen: -1, rechecks: [], busyLoop: new BusyLoopDetector() };

  for (;;) {
    if (!isReconciled) {
      isReconciled = await failures.attempt('find steps', () =>
        reconcileSteps(
          inbox,
          runningSteps(inbox.current()).filter(({ id }) => !shortSteps.has(id)),
        ),
      );
    }
    const isChanged = inbox.current().version !== untilDue.seen;
    const report = inbox.signals.takeNext({ isChanged });
    if (!isChanged && report !== undefined && isForLater(inbox.current(), report)) {
      untilDue = { ...untilDue, seen: inbox.current().version };
      await untilChanged(inbox, untilDue);
      continue;
    }
    summary.withdrawOld(inbox.current());
    const seen = inbox.current().version;
    // Saves operations that signals have started immediately, in parallel with planning. Reports of steps are saved later, together with
    // the steps that follow from them.
    const early = recorder.hasUnsavedRequest() ? recorder.save() : recorder.whenIdle();
    // Saves a schedule to the store before changing it in Temporal, so that it survives a loss of Temporal's database.
    const keep = (task: Chore, keeper: { sync: () => Promise<void> }) =>
      failures.attempt(task, async () => {
        await early;
        await keeper.sync();
      });
    const scheduled = Promise.all([keep('keep the backup schedule', backupSchedule), keep('keep the patch schedule', patchSchedule)]);
    const webhooks = failures.attempt('put webhooks back', () => putLeftWebhooksBack(inbox));
    const [plan] = await Promise.all([reconcile(inbox, { recorder, skips, shortSteps, failures }), scheduled, webhooks, early]);
    publishOperations(inbox.current());
    await recorder.keepUp();
    untilDue = {
      ...untilDue,
      seen,
      rechecks: [recheckAfterMs(inbox.current(), plan ?? {}, Date.now()), failures.recheckMs(), askForHostAfterMs(inbox.current())],
    };
    publishStatus(inbox.current());
    remediations.count(inbox.current());
    // Skips updating the Web UI while signals are queued, because handling them would change the page again.
    if (!inbox.signals.isWaiting()) showDetails(inbox.current());
    const outcome = endOf(inbox.current());
    if (outcome !== undefined) {
      await recorder.save();
      await condition(allHandlersFinished);
      return { outcome };
    }
    summary.publish(inbox.current());
    // No continue-as-new while a step runs inside this workflow, because the step would be lost with this run.
    const mayContinue = !shortSteps.isBusy() && (input.continueAsNewEveryPass === true || workflowInfo().continueAsNewSuggested);
    if (mayContinue) {
      await recorder.save();
      await untilChanged(inbox, untilDue);
      await condition(allHandlersFinished);
      inbox.signals.takeAll();
      await continueAsNew<typeof clusterWorkflow>({
        ...input,
        ...recorder.forNextRun(),
        state: inbox.current(),
        answered: answered(),
      });
    }
    await untilChanged(inbox, untilDue);
  }
}

/** Only shows the cluster and tells people, until a command ends the wait. Only a new workflow can begin with this wait (ADR 52). */
async function whileMovedOn({ inbox, recorder, summary }: Parts): Promise<void> {
  const isOver = (): boolean => inbox.current().movedOn === undefined;
  while (!isOver()) {
    publishStatus(inbox.current());
    showDetails(inbox.current());
    await sendNewNotices(inbox);
    await recorder.save();
    summary.publish(inbox.current());
    await condition(() => isOver() || inbox.signals.isWaiting());
    inbox.signals.takeNext({ isChanged: false });
  }
}

type UntilDue = {
  /** Version of the cluster's state when the main loop's last pass began. */ readonly seen: number;
  readonly rechecks: readonly (number | undefined)[];
  readonly busyLoop: BusyLoopDetector;
};

const restMs = 10_000;

/** Suspends the main loop until a signal arrives, the cluster's state changes, or it is time for a poll or a scheduled action. */
async function untilChanged(inbox: ClusterInbox, { seen, rechecks, busyLoop }: UntilDue): Promise<void> {
  const isChanged = (): boolean => inbox.signals.isWaiting() || inbox.current().version !== seen;
  const now = Date.now();
  if (isChanged()) {
    if (inbox.signals.isWaiting() || !busyLoop.isEndless(now)) return;
    log.error("a cluster's reconcile loop does not settle, so it is paused briefly", {
      cluster: inbox.current().identity.name,
      version: seen,
    });
    await condition(() => inbox.signals.isWaiting(), restMs);
    return;
  }
  const state = inbox.current();
  const dates = [
    nextDue(state, now)?.at,
    nextRemediation(state, now),
    nextNotice(state, now),
    ...maintenanceRetries(state, now),
    ...(state.windows?.waits ?? []).map(({ until }) => until),
  ];
  const waits = [...rechecks, ...dates.map((at) => (at === undefined ? undefined : Math.max(1, at - now)))].filter(
    (wait) => wait !== undefined,
  );
  if (waits.length === 0) await condition(isChanged);
  else await condition(isChanged, Math.min(...waits));
}

/** Metric `slipway_remediations`: counts ended remediations by the last action that was tried and by their result. */
class RemediationCounter {
  readonly #counter = metricMeter.createCounter('slipway_remediations', 'repairs', 'ended remediations of Machines, by action and outcome');
  /** Names of the ended remediations in the state that the metric has already counted. */
  #counted: ReadonlySet<string>;

  /** @param state state from the previous run of the workflow, which has counted its ended remediations */
  constructor(state: ClusterState | undefined) {
    this.#counted = new Set(endedRemediations(state).map(remediationName));
  }

  count(state: ClusterState): void {
    const ended = endedRemediations(state);
    for (const remediation of ended.filter((each) => !this.#counted.has(remediationName(each)))) {
      this.#counter.add(1, { action: lastAction(remediation), outcome: remediation.phase });
    }
    this.#counted = new Set(ended.map(remediationName));
  }
}

function endedRemediations(state: ClusterState | undefined): readonly Remediation[] {
  return (state?.remediations ?? []).filter((remediation) => !isUnderWay(remediation));
}

function remediationName({ machine, operation }: Remediation): string {
  return `${machine} ${operation}`;
}

const { syncBackupSchedule } = proxyActivities<ReturnType<typeof createBackupScheduleActivities>>({
  ...chore,
  summary: 'the schedule of backups',
});

/**
 * Keeps Temporal's backup schedule equal to the wanted one, and restores it if Temporal has lost it. Has the first backup taken as soon as
 * the cluster serves.
 */
class BackupScheduleKeeper {
  readonly #inbox: ClusterInbox;
  /** The backup schedule that this workflow run last wrote to Temporal, as JSON. */
  #known: string | undefined;

  constructor(inbox: ClusterInbox) {
    this.#inbox = inbox;
  }

  async sync(): Promise<void> {
    const state = this.#inbox.current();
    const wanted = wantedSchedule(state);
    const expected = isBackupExpected(state) ? { isBackupExpected: true } : {};
    const text = wanted === undefined ? undefined : JSON.stringify([wanted.source, wanted.schedule, expected]);
    if (text === this.#known || state.phase === 'Deleting') return;
    const actor = wanted?.actor ?? currentOperation(state)?.actor ?? '';
    await syncBackupSchedule({
      cluster: state.identity,
      actor,
      ...(wanted === undefined ? {} : { schedule: wanted.schedule, source: wanted.source, ...expected }),
    });
    this.#known = text;
  }
}
