import { mayLeaveOutBlocked, waitToCut } from '../../domain/commands/resume.ts';
import { operationServedBy } from '../../domain/state/operations-of.ts';
import type { SkippedPhase, Step } from '../../domain/state/step.ts';
import { ConflictError } from '../../client/errors.ts';
import { fetchProgress, type Progress } from '../../client/follow/progress.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { draining } from '../../domain/steps/step-kinds.ts';

type Asked = { readonly cluster: string; readonly operationId?: string; readonly machine: string | undefined };

/**
 * Fetches the Node drains that are waiting for Pods or volumes, so that `slipway resume --skip` can end their wait.
 * @throws ConflictError if `machine` has no wait that can be skipped
 */
export async function findWaits(session: TemporalSession, asked: Asked): Promise<readonly SkippedPhase[]> {
  return selectWaits(await fetchProgress(session, asked.cluster), asked);
}

/**
 * Selects the Node drains whose wait for Pods or volumes `slipway resume --skip` should end. Selects none if a Blocked operation has a
 * failed step that can be skipped, because that step takes precedence.
 * @throws ConflictError if `machine` has no wait that can be skipped
 */
export function selectWaits(
  { state, steps }: Pick<Progress, 'state' | 'steps'>,
  { cluster, machine, operationId }: Asked,
): readonly SkippedPhase[] {
  const blocked = state.operations.filter(({ id, phase }) => phase === 'Blocked' && (operationId === undefined || id === operationId));
  if (blocked.some((operation) => mayLeaveOutBlocked(state, operation, machine))) return [];
  const isAsked = (step: Step): boolean =>
    (machine === undefined || step.machine === machine) &&
    (operationId === undefined || operationServedBy(state, step)?.id === operationId);
  const running = state.steps.filter((step) => step.state === 'Running' && isAsked(step));
  const waits = running.flatMap(({ id, kind }) => {
    const phase = draining.includes(kind) ? waitToCut({ phases: steps[id]?.phases ?? [] }) : undefined;
    return phase === undefined ? [] : [{ step: id, phase }];
  });
  if (machine === undefined || waits.length > 0) return waits;
  throw new ConflictError({
    what: `Machine ${machine} is not waiting for a drain or for volumes`,
    unchanged: 'nothing was skipped',
    next: [`slipway describe cluster ${cluster}`],
  });
}
