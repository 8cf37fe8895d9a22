import { once } from 'node:events';
import { defined } from '../../api/defined.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { currentCaller } from '../../client/actor.ts';
import { sendDeletion } from '../../client/change/send-deletion.ts';
import { ConflictError } from '../../client/errors.ts';
import { observeCluster } from '../../client/read/observe-cluster.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { type DeletionAgreement, decideDeletion } from '../../domain/loss/decide-deletion.ts';
import { findLosses } from '../../domain/loss/find-losses.ts';
import { namesOf } from '../../domain/loss/loss.ts';
import { existingMachines } from '../../domain/state/breakfix.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { askToConfirm } from '../confirm.ts';
import type { DataLossFlags, FollowFlags } from '../flags.ts';
import { forgetCluster } from '../kubeconfig/forget-cluster.ts';
import type { PlanOutputFlags } from '../output.ts';
import { renderDeletion, renderRemains } from '../render/deletion.ts';
import { renderPlanNotes } from '../render/plan.ts';
import { counted } from '../render/text.ts';
import { untilDetached } from '../signals.ts';
import { colorsFor, writeStory, writeWarning } from '../terminal.ts';
import { followAnswer } from './carry-out.ts';

export type DeleteClusterFlags = FollowFlags & DataLossFlags & PlanOutputFlags & { readonly yes?: true; readonly skipBackup?: true };

/** Deletes a cluster after confirmation, and says what is left of it. */
export async function deleteCluster(session: TemporalSession, state: ClusterState, flags: DeleteClusterFlags): Promise<void> {
  const { name, uid } = state.identity;
  // The worker checks every deletion. The command looks first only to ask, or to name the data that is given up.
  const agreement = flags.yes === true && flags.allowDataLoss !== true ? {} : await agree(session, state, flags);
  if (agreement === undefined) return writeStory(`cluster ${name} was not deleted`);
  const detached = { what: `detached from the deletion of cluster ${name}`, unchanged: 'its last backup and the deletion continue' };
  const request = { cluster: { name, uid }, ...currentCaller(), ...agreement, ...defined({ skipBackup: flags.skipBackup }) };
  if (flags.skipBackup !== true) writeStory(`cluster ${name}: looking for data, and taking a last backup`);
  const answer = await untilDetached(detached, (signal) =>
    Promise.race([sendDeletion(session, request), once(signal, 'abort').then(() => Promise.reject(signal.reason))]),
  );
  writeStory(answer.message);
  // Removes the cluster from the user's kubeconfig as soon as the deletion is accepted. A deletion cannot be undone, and with
  // --detach the CLI exits before it finishes.
  await forgetCluster(state);
  try {
    await followAnswer(session, { cluster: name, answer }, flags);
  } finally {
    const { warnings, story } = renderRemains(name, answer);
    for (const warning of warnings) writeWarning(warning);
    if (story !== undefined) writeStory(story);
  }
}

/**
 * Shows what the deletion destroys and leaves. Returns what the user gives up; undefined if the user declines.
 * @throws ConflictError if the cluster is protected, or holds data that the flags do not give up
 */
async function agree(session: TemporalSession, state: ClusterState, flags: DeleteClusterFlags): Promise<DeletionAgreement | undefined> {
  const { name } = state.identity;
  const deletion = { state, observation: await observeCluster(session, state, { data: true, volumes: true }) };
  const data = namesOf(findLosses({ action: 'delete cluster', ...deletion }).filter(({ kind }) => kind === 'data'));
  const agreement = withoutEmpty({ mayLose: flags.allowDataLoss && data, skipBackup: flags.skipBackup });
  const { action, reasons, next } = decideDeletion(deletion, agreement);
  if (action === 'refuse') {
    throw new ConflictError({ what: reasons.join('\n'), where: `cluster ${name}`, unchanged: 'nothing was deleted', next });
  }
  const text = renderDeletion({ deletion, data, isBackedUp: action === 'back up first' }, flags);
  writeStory(renderPlanNotes([{ lead: '', text }], colorsFor(process.stderr), flags));
  const question = `Delete cluster ${name} with its ${counted(existingMachines(state).length, 'Machine')}? It cannot be undone.`;
  return flags.yes === true || (await askToConfirm(question)) ? agreement : undefined;
}
