import { isCancellation, proxyActivities, sleep } from '@temporalio/workflow';
import { defined } from '../../api/defined.ts';
import { jumpHostErrors, type Patience } from '../../domain/progress/outlast-failure.ts';
import { interruptions } from '../../domain/state/own-failures.ts';
import type { PhaseName } from '../../domain/state/phase.ts';
import {
  limitWarnings,
  type Milestone,
  type PhaseRecord,
  type StepOutcome,
  type StepReport,
  type StepView,
  type DoneOutcome,
  type StepKind,
} from '../../domain/state/step.ts';
import type { MachineInput } from '../../domain/steps/machine-inputs.ts';
import type { StepContext } from '../../domain/steps/step-input.ts';
import { bootstraps, type ResultOf, type SkippableOf } from '../../domain/steps/step-kinds.ts';
import { controlTaskQueue } from '../contracts/contracts.ts';
import { summaryLine } from '../details/markdown.ts';
import { toEvidence } from '../details/evidence.ts';
import { findMachine, retryTransientFailures } from './retry-transient-failures.ts';
import { SkippedPhases } from './skipped-phases.ts';
import type { createPlanActivities } from '../../activities/entry/plan-activities.ts';
import type { createRecordActivities } from '../../activities/entry/record-activities.ts';
import { interruptionTypes, notRetrying, persistent, quick } from '../contracts/activity-options.ts';
import { onHost, type ActivityName } from '../contracts/host-activities.ts';

/**
 * The work of one phase of a step. `retries` is how often the workflow has already repeated the phase, and `failures` how many of these
 * runs ended with a transient error and not with an interruption.
 */
type PhaseWork<T> = (activities: StepActivities, retries: number, failures: number) => Promise<T>;

/** Functions that a step's body uses to run its phases and to report to the cluster workflow. */
export type StepRun<Skippable = never> = {
  /** True if the cluster workflow runs the step itself, which allows only one activity (ADR 13). */
  readonly isOneActivity: boolean;
  /**
   * Runs one named phase of a step, such as "drain". While a server that it needs is unavailable, the phase is retried, by default for up
   * to ten minutes.
   */
  readonly phase: <T>(name: PhaseName, work: PhaseWork<T>, patience?: Patience) => Promise<T>;
  /** Runs a phase that a person may skip before or during its run. Returns undefined if it was skipped. */
  readonly skippable: <T>(name: Skippable, work: PhaseWork<T>) => Promise<T | undefined>;
  /** Records what the step's latest phase was still waiting for when it timed out, such as Pods. An empty list records nothing. */
  readonly gaveUp: (left: readonly string[]) => void;
  /** Adds warnings to the step's latest phase. The CLI prints them and the history keeps them; the step still succeeds. */
  readonly warn: (lines: readonly string[]) => void;
  /**
   * Records that the Machine has joined, even if the step fails later. 'at once' notifies the cluster workflow immediately, so that other
   * Machines can continue.
   */
  readonly joined: (tell: 'at once' | 'at the end') => Promise<void>;
  /** Records that the step has begun this attempt of a kubeadm run, counted from 1. */
  readonly tried: (attempt: number) => void;
  /** Returns how often Slipway's own failures have interrupted the step's phases so far. */
  readonly timesInterrupted: () => number;
  /** Reports a milestone to the cluster workflow. The step continues. */
  readonly reached: (milestone: Milestone) => Promise<void>;
};

/** The `StepRun` of a kind of step. It can skip only the phases that its definition lists. */
export type RunOf<Kind extends StepKind> = StepRun<SkippableOf<Kind> & PhaseName>;

/** The fields that a successful step adds to its report to the cluster workflow. */
export type StepResult<Kind extends StepKind> = Pick<DoneOutcome, 'did'> & ResultOf<Kind>;

/**
 * Returned by a step that found that it must not run yet and has changed nothing. The cluster workflow plans it again.
 */
export type PutOff = { readonly putOff: readonly string[]; readonly recovered?: true; readonly drained?: true };

export type StepBody<Kind extends StepKind> = (run: RunOf<Kind>) => Promise<StepResult<Kind> | PutOff | void>;

/** Progress of a step: its phases, and the highest number of attempts. */
export class StepProgress {
  phases: readonly PhaseRecord[] = [];
  attempts = 1;

  view(): Pick<StepView, 'phases' | 'attempts'> {
    return { phases: this.phases, attempts: this.attempts };
  }

  tried(attempt: number): void {
    this.attempts = Math.max(this.attempts, attempt);
  }
}

type Surroundings = {
  readonly progress: StepProgress;
  readonly skips: SkippedPhases;
  /** Called when a phase begins or ends, and when the step ends. */
  readonly show: (outcome?: StepOutcome) => void;
  readonly tell: (report: StepReport) => Promise<void>;
  /** Activity ID for a step that runs exactly one activity; undefined for all other steps. */
  readonly activityId?: string;
  /** Called as soon as the work of a step's phase has ended, before the phase's end is recorded. */
  readonly ended?: () => void;
};

/** Runs a step's body and converts its result or error into the step's outcome. */
export async function performStep<Kind extends StepKind>(
  input: StepContext & Partial<MachineInput> & { readonly kind: Kind },
  body: StepBody<Kind>,
  { progress, skips, show, tell, activityId, ended }: Surroundings,
): Promise<StepReport> {
  let [hasJoined, isProvisioning, timesInterrupted] = [false, false, 0];
  const report = (outcome: StepOutcome): StepReport => ({
    stepId: input.stepId,
    generation: input.generation,
    outcome,
    phases: progress.phases,
    attempts: progress.attempts,
    ...(hasJoined ? { joined: true } : {}),
  });
  const activities = (phase: string): StepActivities => {
    const summary = summaryLine(`${input.machine ?? input.identity.name}: ${phase}`);
    return stepActivities(input.host, { summary, ...defined({ activityId }) });
  };

  const onInterruption = async (): Promise<void> => {
    timesInterrupted += 1;
    // Starts nodeStartupTimeout again, because the delay is not the Machine's fault.
    if (!isProvisioning && bootstraps.includes(input.kind)) await run.reached({ kind: 'provisioned' });
  };

  const run: StepRun<PhaseName> = {
    isOneActivity: activityId !== undefined,
    phase: async <T>(name: PhaseName, work: PhaseWork<T>, patience: Patience = 'full') => {
      const started: PhaseRecord = { name, startedAt: Date.now() };
      let shown = started;
      progress.phases = [...progress.phases, started];
      show();
      const update = (record: PhaseRecord): void => {
        progress.phases = progress.phases.map((phase) => (phase === shown ? record : phase));
        shown = record;
        show();
      };
      const end = (how: Pick<PhaseRecord, 'failed'>): void => update({ ...started, endedAt: Date.now(), ...how });
      const attempt = (retries: number, failures: number): Promise<T> => {
        progress.tried(failures + 1);
        return work(activities(name), retries, failures);
      };
      let isCutOff = false;
      const onPause = async (trouble: string, type: string): Promise<void> => {
        update({ ...started, trouble });
        if (interruptions.includes(type)) return onInterruption();
        if (isCutOff || !jumpHostErrors.includes(type)) return;
        // Suspends nodeStartupTimeout until the phase has ended, because the delay is not the Machine's fault.
        isCutOff = true;
        await run.reached({ kind: 'provisioning' });
      };
      try {
        // If the cluster workflow runs the step itself, it does not wait out an outage (ADR 13). The planner starts the step again.
        const result = await (run.isOneActivity
          ? attempt(0, 0)
          : retryTransientFailures(attempt, {
              patience,
              machine: input.machine,
              lookAtMachine: (machine) => findMachine({ ...input, machine }, activities(`${name}: look at the machine`)),
              pause: (ms, trouble, type) => onPause(trouble, type).then(() => sleep(ms)),
            }));
        ended?.();
        end({});
        if (isCutOff) await run.reached({ kind: 'provisioned' });
        return result;
      } catch (error) {
        ended?.();
        end(isCancellation(error) ? {} : { failed: true });
        throw error;
      }
    },
    skippable: (name, work) => skips.unlessSkipped(name, () => run.phase(name, work)),
    gaveUp: (left) => {
      const last = progress.phases.at(-1);
      if (last === undefined || left.length === 0) return;
      progress.phases = [...progress.phases.slice(0, -1), { ...last, gaveUp: left }];
      show();
    },
    warn: (lines) => {
      const last = progress.phases.at(-1);
      if (last === undefined || lines.length === 0) return;
      progress.phases = [...progress.phases.slice(0, -1), { ...last, warnings: limitWarnings([...(last.warnings ?? []), ...lines]) }];
      show();
    },
    tried: (attempt) => progress.tried(attempt),
    timesInterrupted: () => timesInterrupted,
    reached: (milestone) => {
      if (milestone.kind !== 'waiting') isProvisioning = milestone.kind === 'provisioning';
      return tell(report(milestone));
    },
    joined: async (when) => {
      hasJoined = true;
      if (when === 'at once') await tell(report({ kind: 'joined' }));
    },
  };

  const outcome = await conclude(input, () => body(run), progress);
  show(outcome);
  return report(outcome);
}

async function conclude(
  input: StepContext,
  body: () => Promise<Pick<DoneOutcome, 'did'> | PutOff | void>,
  progress: StepProgress,
): Promise<StepOutcome> {
  try {
    const result = await body();
    return result !== undefined && 'putOff' in result
      ? { kind: 'cancelled', reasons: result.putOff, ...defined({ recovered: result.recovered, drained: result.drained }) }
      : { kind: 'done', ...result };
  } catch (error) {
    if (isCancellation(error)) return { kind: 'cancelled' };
    const phase = progress.phases.findLast((candidate) => candidate.failed === true);
    const evidence = toEvidence(error, { step: input.stepId, ...(phase === undefined ? {} : { phase: phase.name }) });
    progress.tried(evidence.attempts);
    return { kind: 'blocked', evidence: { ...evidence, attempts: progress.attempts } };
  }
}

type PlanActivities = ReturnType<typeof createPlanActivities>;
type RecordActivities = ReturnType<typeof createRecordActivities>;

export type StepActivities = ReturnType<typeof onHost> & { readonly records: RecordActivities; readonly facts: PlanActivities };

/**
 * Returns the activity proxies for one phase of a step. Temporal does not retry SSH errors, because the step first checks whether the
 * Machine still runs, nor interruptions, which must use up no attempt. Only for steps inside the cluster workflow does Temporal retry these too.
 */
function stepActivities(host: string, named: ActivityName): StepActivities {
  const inStore = { taskQueue: controlTaskQueue, ...named };
  return {
    ...onHost(host, named, named.activityId === undefined),
    records: proxyActivities<RecordActivities>({ ...notRetrying(quick, interruptionTypes), ...inStore }),
    facts: proxyActivities<PlanActivities>({ ...persistent, ...inStore }),
  };
}
