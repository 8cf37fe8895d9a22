import { type RecoverySurvey, decideRecovery } from '../../../../domain/recovery/decide-recovery.ts';
import type { Restorable } from '../../../../domain/recovery/restorable.ts';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { acceptRecovery } from '../../../../domain/recovery/accept-recovery.ts';
import type { Machine } from '../../../../domain/state/machine.ts';
import { acceptedCluster, desired, now } from '../support/clusters.ts';
import { finish } from '../support/lifecycle.ts';

export const hour = 3_600_000;
/** Time at which the sample recovery begins, after all Machines of the sample cluster were created. */
export const recoveredAt = now + 5 * hour;

export function running(controlPlanes: number, workers: number): ClusterState {
  return finish(
    startOperation(acceptedCluster({ controlPlanes, workers }), { verb: 'create', actor: 'ada@laptop', onFailure: 'block', now }),
  );
}

export function backup(facts: Partial<Restorable> = {}): Restorable {
  return { id: '20261120-130000-abcdef', createdAt: now + hour, kubernetesVersion: 'v1.34.4', desired: desired(3, 2), ...facts };
}

/** Returns a survey in which only these Machines answer, and hosts are free without limit. */
export function surveyOf(answering: readonly Machine[] = [], facts: Partial<RecoverySurvey> = {}): RecoverySurvey {
  return { answering: answering.map(({ name, sshPort }) => ({ name, sshPort })), withOtherKey: [], freeHosts: {}, ...facts };
}

/** Starts a recovery. Without a survey, no Machine answers. */
export function recovering(state: ClusterState, facts: Partial<Restorable> = {}, survey = surveyOf()): ClusterState {
  const decision = decideRecovery(state, backup(facts), survey);
  if (decision.action === 'refuse') throw new Error(decision.reasons.join('; '));
  return acceptRecovery(state, backup(facts), decision, {
    actor: 'ada@laptop',
    reason: 'a bad day',
    changes: ['the quorum is lost'],
    now: recoveredAt,
  });
}
