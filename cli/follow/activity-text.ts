import type { Step } from '../../domain/state/step.ts';
import { stepVerb } from '../render/step-label.ts';
import type { HeartbeatDetails, Progress, StepProgress } from '../../client/follow/progress.ts';
import { firstLine } from '../../domain/printable.ts';

/** Returns what a running step is doing, as one line: "kubeadm init: waiting for the API server". */
export function describeStepWork(step: Step, progress: StepProgress | undefined): string {
  const open = (progress?.phases ?? step.phases).filter((phase) => phase.endedAt === undefined);
  const phases: readonly string[] = open.map((phase) => phase.name);
  const troubles = open.flatMap(({ trouble }) => (trouble === undefined ? [] : [`tried again: ${trouble}`]));
  const waits = heartbeatsOf(progress).map((heartbeat) => describeWait(heartbeat) ?? heartbeat.detail ?? heartbeat.phase);
  const work = phases.length > 0 ? phases.join(', ') : 'starting';
  const news = waits.map(firstLine).filter((text) => !phases.includes(text));
  return [work, ...news.slice(0, 1), ...[...describeAttempts(progress), ...troubles].slice(0, 1)].join(' · ');
}

/**
 * Returns what running steps are doing with a Machine: "remove: drain · waits for Pod default/web-10:
 * PodDisruptionBudget web …".
 */
export function describeMachineWork(machine: string, { state, steps }: Progress): readonly string[] {
  const running = state.steps.filter((step) => step.machine === machine && step.state === 'Running');
  return running.map((step) => `${stepVerb(step)}: ${describeStepWork(step, steps[step.id])}`);
}

/** Returns a line for each activity of a step that was retried, for example "attempt 3: connection refused". */
export function describeAttempts(progress: StepProgress | undefined): readonly string[] {
  return (progress?.activities ?? [])
    .filter((activity) => activity.attempt > 1)
    .map(({ attempt, lastFailure }) => `attempt ${attempt}${lastFailure === undefined ? '' : `: ${firstLine(lastFailure)}`}`);
}

/**
 * Returns what the activities of a step wait for ("waits for Pod default/web-10: PodDisruptionBudget web allows no disruption now"), or
 * what their programs have printed last.
 */
export function describeWaits(progress: StepProgress | undefined): readonly string[] {
  return heartbeatsOf(progress)
    .flatMap((heartbeat) => describeWait(heartbeat) ?? [])
    .map(firstLine);
}

function heartbeatsOf(progress: StepProgress | undefined): readonly HeartbeatDetails[] {
  return (progress?.activities ?? []).flatMap(({ heartbeat }) => heartbeat ?? []);
}

function describeWait({ waitingFor = '', detail, lastLine }: HeartbeatDetails): string | undefined {
  if (lastLine !== undefined) return `last output: ${lastLine}`;
  return waitingFor === '' ? undefined : `waits for ${waitingFor}${detail === undefined ? '' : ` (${detail})`}`;
}
