import { CancellationScope } from '@temporalio/workflow';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { StepKind, StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import type { ClusterSignals } from './signals.ts';
import { performStep, StepProgress, type StepBody, type RunOf } from '../steps/perform-step.ts';
import { SkippedPhases } from '../steps/skipped-phases.ts';
import { makeInfrastructure } from '../steps/ensure-infrastructure.ts';
import { applyAddons } from '../steps/install-addons.ts';
import { provision } from '../steps/provision-machine.ts';

type Work<Kind extends StepKind> = (input: StepInput<Kind>, run: RunOf<Kind>) => ReturnType<StepBody<Kind>>;

/** The function of each kind of step that runs inside the cluster workflow instead of as a child workflow; see `isOneActivity`. */
const shortWork: { readonly [Kind in StepKind]?: Work<Kind> } = {
  EnsureInfrastructure: makeInfrastructure,
  ProvisionMachine: provision,
  InstallAddons: applyAddons,
};

type Running = { readonly scope: CancellationScope; readonly progress: StepProgress };

/**
 * Runs single-activity steps directly in the cluster workflow. A second activity is not allowed, because its scheduling order would depend
 * on timing and could break replay (ADR 12).
 */
export class ShortSteps {
  readonly #signals: Pick<ClusterSignals, 'report' | 'reserve'>;
  readonly #running = new Map<string, Running>();

  constructor(signals: Pick<ClusterSignals, 'report' | 'reserve'>) {
    this.#signals = signals;
  }

  /** Starts a step. Returns false if its kind needs a child workflow. */
  start<Kind extends StepKind>(input: StepInput<Kind>): boolean {
    const kind: Kind = input.kind;
    const work = shortWork[kind];
    if (work !== undefined) void this.#run(input, work);
    return work !== undefined;
  }

  /** Runs a step. Never rejects, because a failure is reported like any other result. */
  async #run<Kind extends StepKind>(input: StepInput<Kind>, work: Work<Kind>): Promise<void> {
    const { stepId } = input;
    const progress = new StepProgress();
    const scope = new CancellationScope();
    this.#running.set(stepId, { scope, progress });
    let tell = (report: StepReport): void => this.#signals.report(report);
    // Results of child workflows arrive one microtask late. This step's result gets the same delay, so that all results are queued in the
    // order in which the steps ended.
    const ended = (): void => void Promise.resolve().then(() => (tell = this.#signals.reserve()));
    const surroundings = {
      progress,
      skips: new SkippedPhases(input.skipped),
      show: () => undefined,
      tell: async () => undefined,
      activityId: stepId,
      ended,
    };
    const report = await scope.run(() => performStep<Kind>(input, (run) => work(input, run), surroundings));
    this.#running.delete(stepId);
    tell(report);
  }

  /** Returns the state with the live progress of the steps that run inside the cluster workflow, for queries. */
  shownIn(state: ClusterState): ClusterState {
    if (!this.isBusy()) return state;
    return { ...state, steps: state.steps.map((step) => ({ ...step, ...this.#running.get(step.id)?.progress.view() })) };
  }

  has(stepId: string): boolean {
    return this.#running.has(stepId);
  }

  isBusy(): boolean {
    return this.#running.size > 0;
  }

  /** Cancels a step that runs inside the cluster workflow. The step reports once its activity has stopped. */
  cancel(stepId: string): void {
    this.#running.get(stepId)?.scope.cancel();
  }

  /** Records that the worker has retried the step's activity. */
  tried(stepId: string, attempt: number): void {
    this.#running.get(stepId)?.progress.tried(attempt);
  }
}
