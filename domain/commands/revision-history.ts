import { compareDesired, describeChange } from '../../api/compare/compare-desired.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { touches } from './change-cluster.ts';
import { describeOwner, findDesired, type Owner } from '../state/owner.ts';
import type { UndoTarget } from './undo.ts';
import { withEarlierTemplate } from './undo-template.ts';

/**
 * An accepted specification that `undo` can return to, with who applied it, when (epoch milliseconds, workflow time)
 * and why.
 */
export type Revision = UndoTarget & { readonly actor: string; readonly reason: string; readonly at: number };

export type RevisionSummary = Omit<Revision, 'desired'> & {
  /** Changes since the revision before, one line each. Empty for the first revision. Secrets are hidden. */
  readonly changes: readonly string[];
};

export type UndoTargetChoice =
  | { readonly action: 'found'; readonly target: UndoTarget }
  | { readonly action: 'none'; readonly reasons: readonly string[] };

/** Maximum size of the revision history in one answer, as JSON. It is far below Temporal's limit for one payload. */
const maxBytes = 300_000;
const maxChanges = 40;
const maxLine = 500;

/** Returns the revisions, newest last. With an owner, returns only revisions that changed it, and the first one. */
export function revisionHistory(
  revisions: readonly Revision[],
  owner?: Owner,
): { readonly revisions: readonly RevisionSummary[]; readonly leftOut: number } {
  const all = revisions.flatMap((revision, index) => summarize(revision, revisions[index - 1], owner));
  let bytes = 0;
  const kept: RevisionSummary[] = [];
  for (const summary of all.toReversed()) {
    bytes += JSON.stringify(summary).length;
    if (kept.length > 0 && bytes > maxBytes) break;
    kept.unshift(summary);
  }
  return { revisions: kept, leftOut: all.length - kept.length };
}

function summarize({ desired, ...who }: Revision, before: Revision | undefined, owner: Owner | undefined): readonly RevisionSummary[] {
  const all = before === undefined ? [] : compareDesired(before.desired, desired);
  const own = owner === undefined ? all : all.filter((change) => touches(change, owner));
  if (owner !== undefined && before !== undefined && own.length === 0) return [];
  const lines = own.map((change) => cut(describeChange(change)));
  const more = lines.length > maxChanges ? [`and ${lines.length - maxChanges} more`] : [];
  return [{ ...who, changes: [...lines.slice(0, maxChanges), ...more] }];
}

function cut(line: string): string {
  return line.length <= maxLine ? line : `${line.slice(0, maxLine)} …`;
}

/**
 * Chooses the revision that `undo` returns to, as kubectl does: the one that the user named, or else the newest earlier revision with a
 * different Machine template.
 */
export function chooseUndoTarget(
  revisions: readonly Revision[],
  request: { readonly current: UndoTarget; readonly owner?: Owner; readonly toRevision?: number },
): UndoTargetChoice {
  const { current, owner, toRevision } = request;
  const subject = owner === undefined ? `cluster/${current.desired.name}` : describeOwner(owner);
  if (toRevision !== undefined) {
    const found = revisions.find(({ revision }) => revision === toRevision);
    const known = revisions.map(({ revision }) => revision).join(', ');
    return found === undefined ? { action: 'none', reasons: [`there is no revision ${toRevision}; there are ${known}`] } : choose(found);
  }
  const earlier = revisions.filter(({ revision }) => revision < current.revision);
  const found = earlier.findLast(({ desired }) => isOther(current.desired, desired, owner));
  if (found === undefined) return { action: 'none', reasons: [`${subject} has no earlier revision with another template`] };
  const restart = owner === undefined ? undefined : restartSince(revisions, found.revision, owner);
  if (restart !== undefined) {
    return {
      action: 'none',
      reasons: [
        `revision ${restart} restarted ${subject} with an unchanged template, so there is nothing to undo. The last different template is in revision ${found.revision}: use --to-revision ${found.revision} to go back to it`,
      ],
    };
  }
  return choose(found);
}

/**
 * Returns the newest revision after `since` that was a rolling restart (rollout.after). This keeps a user who wants to undo a restart from
 * accidentally undoing the upgrade before it.
 */
function restartSince(revisions: readonly Revision[], since: number, owner: Owner): number | undefined {
  const afterOf = (revision: Revision | undefined): number | undefined =>
    revision === undefined ? undefined : findDesired(revision.desired, owner)?.rollout?.after;
  return revisions.findLast(
    (revision, index) =>
      revision.revision > since && afterOf(revision) !== undefined && afterOf(revision) !== afterOf(revisions[index - 1]),
  )?.revision;
}

function choose({ revision, desired }: Revision): UndoTargetChoice {
  return { action: 'found', target: { revision, desired } };
}

function isOther(current: DesiredCluster, earlier: DesiredCluster, owner: Owner | undefined): boolean {
  const undone = withEarlierTemplate(current, earlier, owner);
  return undone !== undefined && compareDesired(current, undone).length > 0;
}
