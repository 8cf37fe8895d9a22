import { waitToCut } from '../../domain/commands/resume.ts';
import { currentOperation } from '../../domain/state/cluster-state.ts';
import type { Waiting } from '../../domain/status/waiting.ts';
import { describeWaits } from '../follow/activity-text.ts';
import type { Progress } from '../follow/progress.ts';

/** Milliseconds after which waiting for Pods is reported. Pods have 30 s to stop unless they ask for more. */
const PODS_END_MS = 30_000;
/** Milliseconds after which waiting for a PodDisruptionBudget is reported. During a drain, such waits usually end sooner. */
const BUDGET_MS = 10_000;

/**
 * Returns removals that wait for Pods that cannot be evicted, or for volumes that stay attached. The user can decide to
 * stop waiting.
 */
export function removalWaits(progress: Progress): readonly Waiting[] {
  const { state } = progress;
  const phase = currentOperation(state, progress.operation)?.phase;
  if (state.phase === 'Deleting' || (phase !== 'Running' && phase !== 'Blocked')) return [];
  // Without quorum the removals wait for the API server, and skipping the wait for Pods would not help.
  if (state.health?.quorumLost !== undefined) return [];
  return state.steps.flatMap((step): readonly Waiting[] => {
    const wait = step.kind === 'RemoveMachine' && step.state === 'Running' ? lastingWait(step.id, progress) : undefined;
    if (wait === undefined || step.machine === undefined) return [];
    const { phase: waitsIn, reason, since } = wait;
    const next = `slipway resume cluster ${state.identity.name} --skip --machine ${step.machine}   (goes on without: ${waitsIn})`;
    return [
      { kind: 'Draining', subject: step.machine, what: `the removal of Machine ${step.machine}`, why: [reason], since, next: [next] },
    ];
  });
}

/** Returns what a removal has waited for longer than usual, if the user can skip it; else undefined. */
function lastingWait(
  step: string,
  { steps, at }: Progress,
): { readonly phase: string; readonly reason: string; readonly since: number } | undefined {
  const { phases } = steps[step] ?? { phases: [] };
  const [reason] = describeWaits(steps[step]);
  const phase = waitToCut({ phases });
  const since = phases.findLast(({ name }) => name === phase)?.startedAt;
  if (reason === undefined || phase === undefined || since === undefined) return undefined;
  return at - since >= (reason.includes('PodDisruptionBudget') ? BUDGET_MS : PODS_END_MS) ? { phase, reason, since } : undefined;
}
