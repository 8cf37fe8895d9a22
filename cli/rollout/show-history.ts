import { NotFoundError } from '../../client/errors.ts';
import { fetchRevisions } from '../../client/read/fetch-revisions.ts';
import type { RevisionSummary } from '../../domain/commands/revision-history.ts';
import { describeOwner } from '../../domain/state/owner.ts';
import type { RolloutTarget } from '../arguments/owner-argument.ts';
import { writeValue, type OutputFlags } from '../output.ts';
import { renderRevision, renderRevisions } from '../render/revisions.ts';
import { colorsFor, writeData, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { findTarget } from './find-target.ts';

export type HistoryFlags = OutputFlags & { readonly revision?: number; readonly cluster?: string };

/**
 * Prints the revisions of a cluster, control plane or MachineDeployment.
 * @throws NotFoundError if the requested revision does not exist or did not change that object
 */
export async function showRevisions(target: RolloutTarget, { revision, cluster: within, output }: HistoryFlags): Promise<void> {
  const { cluster, owner, answer } = await withTemporal(async (session) => {
    const found = await findTarget(session, target, within);
    const { cluster: name, ...scope } = found;
    return { ...found, answer: await fetchRevisions(session, { name, ...scope }) };
  });
  const subject = owner === undefined ? `cluster/${cluster}` : describeOwner(owner);
  const shown = revision === undefined ? answer.revisions : answer.revisions.filter((candidate) => candidate.revision === revision);
  const [only] = shown;
  if (revision !== undefined && only === undefined) {
    throw new NotFoundError({ what: `${subject} has no revision ${revision}`, next: [`slipway rollout history ${subject}`] });
  }
  if (output !== 'table') {
    const items = shown.map(viewRevision);
    return writeValue(
      revision === undefined ? { kind: 'RevisionList', cluster, subject, leftOut: answer.leftOut, items } : items[0],
      output,
    );
  }
  if (revision !== undefined && only !== undefined) return writeData(renderRevision(subject, only, colorsFor(process.stdout)));
  writeData(renderRevisions(shown));
  if (answer.leftOut > 0) writeStory(`${answer.leftOut} earlier revisions are not shown: the list would exceed Temporal's size limit`);
}

/** Returns the value for `rollout history -o json`, with times in ISO 8601. Users' scripts rely on the keys, so do not rename them. */
function viewRevision({ revision, at, actor, reason, changes }: RevisionSummary): object {
  return { kind: 'Revision', revision, at: new Date(at).toISOString(), actor, reason, changes };
}
