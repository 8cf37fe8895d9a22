import { defined } from '../../api/defined.ts';
import { currentCaller } from '../../client/actor.ts';
import { sendCommand } from '../../client/change/send-command.ts';
import { NotFoundError, adviseOnConflict } from '../../client/errors.ts';
import { fetchRevisions } from '../../client/read/fetch-revisions.ts';
import { fetchCluster, findOwnerCluster } from '../../client/temporal/clusters.ts';
import { describeOwner, type Owner } from '../../domain/state/owner.ts';
import type { RolloutTarget } from '../arguments/owner-argument.ts';
import { changeAfterPlan, type ChangeFlags } from '../change/change-after-plan.ts';
import type { WindowFlags } from '../flags.ts';
import { writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { findTarget } from './find-target.ts';

/**
 * Pauses or resumes the rollout of a control plane or MachineDeployment.
 * @throws ConflictError if a rollout to resume is not paused
 */
export async function pauseRollout(owner: Owner, flags: { readonly paused: boolean; readonly cluster?: string }): Promise<void> {
  const { paused } = flags;
  await withTemporal(async (session) => {
    const cluster = await findOwnerCluster(session, owner, flags.cluster);
    const request = { owner, paused, ...currentCaller() };
    const advise = adviseOnConflict(`slipway rollout status ${describeOwner(owner)}`);
    const { message } = await sendCommand(session, { cluster, command: 'pauseRollout', request }).catch(advise);
    writeStory(message);
  });
}

export async function restartRollout(owner: Owner, flags: ChangeFlags & WindowFlags): Promise<void> {
  await withTemporal(async (session) => {
    const cluster = await findOwnerCluster(session, owner, flags.cluster);
    const request = { owner, ...defined({ outsideWindow: flags.outsideWindow }), ...currentCaller() };
    // A rollout restart is not checked against the confirmed plan, because the plan's hash includes the restart time and would never match.
    return changeAfterPlan(session, { cluster, command: 'restart', request, what: 'a restart' }, flags);
  });
}

/**
 * Returns a cluster, control plane or MachineDeployment to an earlier revision.
 * @throws NotFoundError if there is no such revision
 */
export async function undoRollout(
  target: RolloutTarget,
  flags: ChangeFlags & WindowFlags & { readonly toRevision?: number },
): Promise<void> {
  await withTemporal(async (session) => {
    const { cluster, ...scope } = await findTarget(session, target, flags.cluster);
    const { identity, revision, desired } = await fetchCluster(session, cluster);
    const { toRevision = 0 } = flags;
    const wanted = toRevision === 0 ? {} : { toRevision };
    const answer = await fetchRevisions(session, {
      name: cluster,
      uid: identity.uid,
      ...scope,
      undo: { current: { revision, desired }, ...wanted },
    });
    if (answer.undo === undefined) {
      throw new NotFoundError({
        what: `cluster ${cluster} has no earlier revision to roll back to`,
        next: [`slipway rollout history cluster/${cluster}`],
      });
    }
    writeStory(`rolling back to revision ${answer.undo.revision}:`);
    const request = { ...scope, target: answer.undo, ...defined({ outsideWindow: flags.outsideWindow }), ...currentCaller() };
    return changeAfterPlan(session, { cluster, command: 'undo', request, what: 'the rollback', holdsToPlan: true }, flags);
  });
}
