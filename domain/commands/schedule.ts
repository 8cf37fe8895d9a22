import { type BackupSchedule, DEFAULT_BACKUP_SCHEDULE, inTimeZone, usualLimits, describeTime } from '../../api/backup-schedule.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { findDifferences } from '../../api/compare/find-differences.ts';
import type { ScheduleRequest } from '../backup/backup-view.ts';
import { needsBackups, wantedSchedule } from '../backup/wanted-schedule.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { accept, refuse, type Caller, type Decision } from './command.ts';

/**
 * Sets, removes or pauses the backup schedule in the cluster's record. The cluster workflow then updates the Temporal schedule. If the
 * manifest defines the schedule, only `apply` can change it, and its paused state is stored only in Temporal.
 */
export function schedule(state: ClusterState, request: Caller & { readonly change: ScheduleRequest }, now: number): Decision {
  const { change, actor } = request;
  const { identity, phase, desired } = state;
  if (phase === 'Deleting') return refuse('Conflict', `cluster ${identity.name} is being deleted`);
  if (change.kind !== 'pause' && desired.backupSchedule !== undefined) {
    return refuse(
      'Conflict',
      `cluster ${identity.name} has its schedule from its manifest (BackupSchedule ${desired.backupSchedule.name}). Nothing was changed. Change it there, and apply.`,
    );
  }
  const current = desired.backupSchedule === undefined ? wantedSchedule(state)?.schedule : undefined;
  // A new schedule starts from the removed one, so that its retention deletes no backup that the removed one has kept.
  const wanted = wantedBy(change, change.kind === 'set' ? (state.backupSchedule?.schedule ?? current) : current);
  const about = { message: describeWanted(identity.name, change, wanted) };
  if (findDifferences(current, wanted).length === 0) return accept(state, 'unchanged', about);
  const { backupSchedule: _before, ...rest } = state;
  const removed = current !== undefined && needsBackups(desired) ? ({ schedule: current, isRemoved: true } as const) : undefined;
  const stored = wanted === undefined ? removed : { schedule: wanted };
  return accept(stored === undefined ? rest : { ...rest, backupSchedule: { ...stored, actor, at: now } }, 'changed', about);
}

function describeWanted(cluster: string, { kind }: ScheduleRequest, wanted: BackupSchedule | undefined): string {
  if (kind === 'remove') return 'the backup schedule is removed; existing backups are kept';
  if (wanted === undefined) return `cluster ${cluster} has no backup schedule that a command has set`;
  return `cluster ${cluster} has the backup schedule ${describeTime(wanted)}${wanted.paused === true ? ', paused' : ''}`;
}

function wantedBy(change: ScheduleRequest, kept: BackupSchedule | undefined): BackupSchedule | undefined {
  if (change.kind === 'set') return completeSchedule(change.schedule, kept);
  if (change.kind === 'remove' || kept === undefined) return undefined;
  const { paused: _paused, ...running } = kept;
  return change.paused ? { ...running, paused: true } : running;
}

/**
 * Merges new settings into the existing backup schedule. Omitted settings and the paused state are kept. If the maximum age and the
 * catch-up window had default values, they are derived again from the new cron expression.
 */
function completeSchedule(given: Partial<BackupSchedule>, kept: BackupSchedule | undefined): BackupSchedule {
  const { timeZone: before, ...former }: Omit<BackupSchedule, 'name'> = kept ?? DEFAULT_BACKUP_SCHEDULE;
  const [usualBefore, usual] = [usualLimits(former.cron), usualLimits(given.cron ?? former.cron)];
  const { timeZone = before, ...rest } = given;
  return {
    ...former,
    name: 'command',
    ...(former.maxAgeMs === usualBefore.maxAgeMs ? { maxAgeMs: usual.maxAgeMs } : {}),
    ...(former.catchupWindowMs === usualBefore.catchupWindowMs ? { catchupWindowMs: usual.catchupWindowMs } : {}),
    ...rest,
    ...inTimeZone(timeZone),
  };
}

/**
 * Returns why an apply of this manifest would silently replace the backup schedule that a command has set. The
 * schedule's name is not compared.
 */
export function scheduleConflicts({ desired, backupSchedule: kept }: ClusterState, manifest: DesiredCluster): readonly string[] {
  const { backupSchedule: wanted } = manifest;
  if (kept === undefined || wanted === undefined || desired.backupSchedule !== undefined) return [];
  if (kept.isRemoved === true || kept.isFromManifest === true) return [];
  const differences = findDifferences(kept.schedule, { ...wanted, name: kept.schedule.name }).map(({ path }) => path.join('.'));
  if (differences.length === 0) return [];
  return [
    `BackupSchedule ${wanted.name}: ${kept.actor} set another schedule of backups since the last apply (${kept.schedule.cron}; they differ in ${differences.join(', ')}); --force overrides that`,
  ];
}

/**
 * Removes the backup schedule that a CLI command has set, once the manifest has a schedule too. The removed schedule does not come back
 * when the manifest drops its own.
 */
export function withoutTakenOver(state: ClusterState): ClusterState {
  if (state.desired.backupSchedule === undefined || state.backupSchedule === undefined) return state;
  const { backupSchedule: _taken, ...rest } = state;
  return rest;
}
