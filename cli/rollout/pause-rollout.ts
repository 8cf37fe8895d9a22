import { describeOwner, type Owner } from '../../domain/state/owner.ts';
import { currentCaller } from '../actor.ts';
import { ConflictError } from '../errors.ts';
import { sendCommand } from '../change/send-command.ts';
import { findOwnerCluster } from '../temporal/clusters.ts';
import { withTemporal } from '../temporal/session.ts';
import { writeStory } from '../terminal.ts';

/**
 * Pauses or resumes the rollout of a control plane or MachineDeployment.
 * @throws ConflictError if a rollout to resume is not paused
 */
export async function sayPause(owner: Owner, changeRequest: { readonly paused: boolean; readonly cluster?: string }): Promise<void> {
  const { paused } = changeRequest;
  await withTemporal(async (session) => {
    const cluster = await findOwnerCluster(session, owner, changeRequest.cluster);
    const request = { owner, paused, ...currentCaller() };
    const { result, message } = await sendCommand(session, { cluster, command: 'pauseRollout', request });
    if (paused || result !== 'unchanged') return writeStory(message);
    throw new ConflictError({
      what: message,
      unchanged: 'nothing was changed',
      next: [`slipway rollout status ${describeOwner(owner)}`],
    });
  });
}
