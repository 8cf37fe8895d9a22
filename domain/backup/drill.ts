import { describeUnread, type ReadReport } from './objects/api-resource.ts';
import { describeDateTime } from '../../api/validation/dates.ts';
import type { CheckedChanges } from './backup-view.ts';

/** The result of a drill. `reasons` say why it has failed, or what it has read and what not. `at` is in epoch milliseconds. */
export type Drill = { readonly at: number; readonly action: 'pass' | 'fail'; readonly reasons: readonly string[] };

/** A cluster's last drill, and when one last passed. */
export type DrillRecord = { readonly last: Drill; readonly passedAt?: number };

/** An etcd member's hash of its keys, from its last compaction to a revision that is the same for all. */
export type MemberHash = { readonly member: string; readonly hash: number; readonly compactRevision: number };

/** `changes` has the faults of the recorded changes. `isKnown`: the last drill has named them all. */
export type DrillReading = ReadReport & { readonly id: string; readonly changes?: CheckedChanges & { readonly isKnown: boolean } };

type Tried<T> = { readonly value: T } | { readonly problem: string };

/** A failed drill is repeated hourly, so that its alarm ends soon after its cause. */
export function isDrillDue(record: DrillRecord | undefined, everyMs: number, now: number): boolean {
  if (record === undefined) return true;
  const pauseMs = record.last.action === 'pass' ? everyMs : Math.min(everyMs, 3_600_000);
  // A backup that ends a little sooner than the last drill's must not postpone the drill by a whole period.
  // After the clock has gone back, the last drill lies in the future.
  return Math.abs(now - record.last.at) >= 0.99 * pauseMs;
}

export function judgeDrill(read: Tried<DrillReading>, hashes: Tried<readonly MemberHash[]>): Omit<Drill, 'at'> {
  const parts = [judgeReading(read), judgeChanges('value' in read ? read.value.changes : undefined), judgeHashes(hashes)];
  const failed = parts.filter(({ action }) => action === 'fail');
  return { action: failed.length > 0 ? 'fail' : 'pass', reasons: (failed.length > 0 ? failed : parts).flatMap(({ reasons }) => reasons) };
}

function judgeReading(read: Parameters<typeof judgeDrill>[0]): Omit<Drill, 'at'> {
  if ('problem' in read) return { action: 'fail', reasons: [read.problem] };
  const { id, objects, unread } = read.value;
  const reasons = [`${objects} objects of backup ${id} were read`, ...unread.slice(0, 10).map(describeUnread)];
  return { action: unread.every(({ isExpected }) => isExpected) ? 'pass' : 'fail', reasons };
}

/** A lost piece cannot be had again, so it fails only one drill. */
function judgeChanges(checked: DrillReading['changes']): Omit<Drill, 'at'> {
  if (checked === undefined) return { action: 'pass', reasons: [] };
  const { changes, faults, isKnown } = checked;
  if (faults.length > 0 && !isKnown) return { action: 'fail', reasons: faults };
  return { action: 'pass', reasons: [`${changes} recorded changes were read`, ...faults] };
}

function judgeHashes(hashes: Tried<readonly MemberHash[]>): Omit<Drill, 'at'> {
  if ('problem' in hashes) return { action: 'fail', reasons: [`etcd's members could not be compared: ${hashes.problem}`] };
  const { value } = hashes;
  if (new Set(value.map(({ hash }) => hash)).size === 1) {
    return { action: 'pass', reasons: value.length > 1 ? [`${value.length} etcd members have the same hash`] : [] };
  }
  const listed = value.map(({ member, hash }) => `${member} has hash ${hash}`).join(', ');
  return {
    action: 'fail',
    reasons: [`etcd's members have different data: ${listed}. Replace the one that differs with slipway delete machine`],
  };
}

export function describeDrills({ last, passedAt }: DrillRecord): string {
  const passed = passedAt === undefined ? 'no drill has passed' : `a drill last passed at ${describeDateTime(passedAt)}`;
  const reasons = last.reasons.join('; ');
  return last.action === 'pass' ? `${passed}: ${reasons}` : `${passed}; that of ${describeDateTime(last.at)} has failed: ${reasons}`;
}
