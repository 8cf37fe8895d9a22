import { workflowInfo, getExternalWorkflowHandle, isCancellation, log } from '@temporalio/workflow';
import { defined } from '../../api/defined.ts';
import { findRelease } from '../../domain/helm/plan-releases.ts';
import { excludedPhases } from '../../domain/state/machine-annotations.ts';
import { drainRulesOf } from '../../domain/drain/drain-rules.ts';
import { deletionPolicy } from '../../domain/state/deletion-policy.ts';
import { isOneActivity } from '../../domain/plan/one-activity.ts';
import { addonImageSources } from '../../domain/rollout/control-plane-rollout.ts';
import { recordStarted } from '../../domain/progress/record-started.ts';
import { probesToCure } from '../../domain/remediation/signals.ts';
import { staysIfReady } from '../../domain/remediation/well-again.ts';
import { hasPrepared, plannedId, type PlannedStep, runningSteps } from '../../domain/state/plan-parts.ts';
import { draining, type Step, type StepKind } from '../../domain/state/step.ts';
import type { ClusterInbox } from './cluster-inbox.ts';
import type { StepInput } from '../contracts/contracts.ts';
import { stepMetadata } from '../details/static-details.ts';
import { reportBlocked } from './interrupted-steps.ts';
import { shortWork, type ShortSteps } from './short-steps.ts';
import { startWhenFree, type StepHandle } from './start-when-free.ts';
import type { Machine } from '../../domain/state/machine.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { skipSignal } from '../contracts/messages.ts';
import { servingHost } from '../../domain/state/serving-host.ts';
import { decideHostFate } from '../../domain/remediation/host-fate.ts';

/** Starts steps in parallel. Waits until Temporal has created each child workflow, so that none is lost in a continue-as-new. */
export async function startSteps(inbox: ClusterInbox, steps: readonly PlannedStep[], shortSteps: ShortSteps): Promise<void> {
  const stopped = inbox
    .current()
    .steps.filter(({ state }) => state === 'Blocked' || state === 'Cancelled')
    .map(({ id }) => id);
  const planned = steps.map((step) => (isOneActivity(inbox.current(), step) ? { ...step, runsIn: 'cluster' as const } : step));
  for (const step of planned) inbox.update((state) => recordStarted(state, step, Date.now()));
  await Promise.all(planned.map((step) => startStep(inbox, step, { shortSteps, stopped })));
}

type Beside = { readonly shortSteps: ShortSteps; /** IDs of blocked or cancelled steps. */ readonly stopped: readonly string[] };

async function startStep(inbox: ClusterInbox, planned: PlannedStep, { shortSteps, stopped }: Beside): Promise<void> {
  const state = inbox.current();
  const id = plannedId(state.identity.name, planned);
  const step = state.steps.find((candidate) => candidate.id === id);
  if (step === undefined) return;
  const drained = draining.includes(planned.kind) ? state.machines.find(({ name }) => name === planned.machine) : undefined;
  const skipped = [
    ...(state.skipped ?? []).filter((skip) => skip.step === id).map(({ phase }) => phase),
    ...(drained === undefined ? [] : excludedPhases(state, drained)),
  ];
  const imagesFrom = addonImageSources(state, planned.machine);
  const probes = planned.kind === 'RestartMachine' ? probesToCure(state, planned.machine) : [];
  const input: StepInput = {
    stepId: id,
    generation: step.generation,
    identity: state.identity,
    host: servingHost(state),
    desired: state.desired,
    machines: machinesFor(state.machines, planned),
    ...defined({ allocation: state.allocation, machine: planned.machine }),
    ...(drained === undefined ? {} : { limits: deletionPolicy(state, drained), staysIfReady: staysIfReady(state, drained.name) }),
    ...(drained === undefined || state.desired.drainRules === undefined ? {} : { drainRules: drainRulesOf(state, drained) }),
    ...defined({ member: planned.member, expectedMembers: planned.expectedMembers, release: planned.release }),
    ...defined({ installed: planned.kind === 'UninstallRelease' ? findRelease(state.helmReleases, planned.release) : undefined }),
    ...(planned.kind === 'JoinControlPlane' && hasPrepared(state, planned.machine) ? { prepared: true } : {}),
    ...defined({
      recovery: state.recovery,
      data: planned.data,
      hostFate: decideHostFate(state, planned, Date.now()),
      endsAfterDrain: planned.endsAfterDrain,
      beforeCharts: planned.beforeCharts,
    }),
    ...(stopped.includes(id) ? { again: true } : {}),
    ...(imagesFrom.length === 0 ? {} : { imagesFrom }),
    ...(probes.length === 0 ? {} : { probes }),
    ...(skipped.length === 0 ? {} : { skipped }),
  };
  const { kind } = planned;
  const work = planned.runsIn === 'cluster' ? shortWork[kind] : undefined;
  if (work !== undefined) {
    void shortSteps.run(input, work);
    return;
  }
  const { namespace } = workflowInfo();
  const metadata = stepMetadata({
    cluster: state.identity.name,
    planned,
    operation: state.operations.find(({ id: of }) => of === step.operation),
    namespace,
  });
  const child = await startWhenFree(kind, { input, metadata });
  if (child === undefined) {
    const what = 'an earlier run of this step is still under way and was asked to stop; this one was not started.';
    reportBlocked(inbox, step, 'StepUnderWayError', what);
    return;
  }
  void watchForItsEnd(inbox, step, child);
}

/**
 * Waits for a step's result. A terminated step has none and is reported as blocked, because the cluster workflow would
 * otherwise wait for ever.
 */
async function watchForItsEnd(inbox: ClusterInbox, step: Step, child: StepHandle): Promise<void> {
  try {
    inbox.signals.report(await child.result());
  } catch {
    const what = "the step's workflow was terminated without a report, so its work may be half done.";
    reportBlocked(inbox, step, 'StepTerminatedError', what);
  }
}

/** Kinds of steps whose input lists all Machines, because they work on every Node. */
const ofAll: readonly StepKind[] = [
  'UpgradeAddons',
  'UpdateNodes',
  'ConfigureDetector',
  'ConfigureEgress',
  'RotateSecretsKey',
  'RenewCertificates',
  'RestoreControlPlane',
];

/**
 * Returns the Machines that a step needs: usually its own and the control planes. A list of hundreds of Machines in
 * each input would be too large.
 */
export function machinesFor(
  machines: readonly Machine[],
  step: { readonly kind: StepKind; readonly machine?: string },
): readonly Machine[] {
  if (ofAll.includes(step.kind)) return machines;
  return machines.filter((machine) => machine.name === step.machine || machine.role === 'control-plane');
}

/** Signals to running steps which of their phases a user wants to skip. A repeated signal does no harm. */
export class SkipSignaller {
  readonly #told = new Set<string>();

  async deliver(state: ClusterState): Promise<void> {
    // Steps inside the cluster workflow get no signal: they learn the skipped phases when they start, and cannot be interrupted.
    const generations = new Map(
      runningSteps(state)
        .filter(({ runsIn }) => runsIn === undefined)
        .map(({ id, generation }) => [id, generation]),
    );
    for (const { step, phase } of state.skipped ?? []) {
      const key = `${step} ${generations.get(step)} ${phase}`;
      if (!generations.has(step) || this.#told.has(key)) continue;
      this.#told.add(key);
      try {
        await getExternalWorkflowHandle(step).signal(skipSignal, { phase });
      } catch (error) {
        if (isCancellation(error)) throw error;
        log.info('the step ended before the signal reached it', { step, phase });
      }
    }
  }
}
