import { defined } from '../../api/defined.ts';
import type { ClusterIdentity } from '../state/identity.ts';
import { inPhase, isDue, type Member, type MemberChange } from './fleet-state.ts';

/** A cluster as a fleet's apply names it. It has a `change` if it differs from its manifest, and else its `specification`. */
export type AppliedMember = Pick<Member, 'manifest' | 'specification'> & {
  readonly identity: ClusterIdentity;
  readonly change?: MemberChange;
};

/** Returns what a fleet knows of a cluster after an apply. It forgets no running operation, and a failure only for a changed manifest. */
export function mergeMember(before: Member | undefined, applied: AppliedMember, now: number): Member {
  const fresh: Member = { ...applied, phase: applied.change === undefined ? 'Done' : 'Pending', since: now, reasons: [] };
  if (before === undefined || before.phase === 'Done') return fresh;
  const { isOvertaken: _overtaken, isDropped: _dropped, needsApply: _needed, isSending: _sending, ...old } = before;
  const isSame = before.manifest === applied.manifest;
  const { change, ...seen } = applied;
  if (change !== undefined && (change.isIdle !== true || old.phase === 'Pending')) {
    return withChange(before, { ...fresh, change: { ...(isSame && defined({ mayLose: old.change?.mayLose })), ...change } }, isSame);
  }
  // Somebody has applied the manifest by hand, or the change was taken out of it.
  if (old.phase === 'Pending' && old.operation === undefined) return fresh;
  const isToCheck = !isSame && (old.phase === 'Failed' || old.phase === 'Pending');
  return isToCheck ? inPhase({ ...old, ...seen }, 'Checking', now) : { ...old, ...seen };
}

function withChange(old: Member, fresh: Member, isSame: boolean): Member {
  const { phase, since, reasons, operation, hasStopped, isApproved, goesFirst, mayResume, isSending } = old;
  const member = { ...fresh, ...defined({ hasStopped, goesFirst }), ...(isSame && defined({ isApproved, mayResume, isSending })) };
  if (phase === 'Failed') return isSame ? { ...member, phase, since, reasons } : { ...member, goesFirst: true };
  if (phase !== 'Changing') return member;
  // If the same change was sent already, the apply has compared the cluster just before.
  return isSame && !isDue(old) ? old : { ...member, phase, since, reasons, isOvertaken: true, ...defined({ operation }) };
}
