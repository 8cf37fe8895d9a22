import type { BackupSchedule } from '../../api/backup-schedule.ts';

/** A backup schedule that is stored with the cluster, mostly set by a command. It applies only while the manifest has none. */
export type CommandedSchedule = {
  readonly schedule: BackupSchedule;
  readonly actor: string;
  /** When the schedule was set (epoch milliseconds, workflow time). */
  readonly at: number;
  /** True if the owner has removed the schedule of a cluster that would otherwise get the default. */
  readonly isRemoved?: true;
  /** True if the schedule stood in an earlier manifest, so a later manifest may replace it without --force. */
  readonly isFromManifest?: true;
};

/** When Slipway patches the hosts of a cluster by itself. */
export type PatchSchedule = {
  /** Cron expression with five fields. */
  readonly cron: string;
  /** Name of the time zone in which `cron` counts. Undefined: UTC. */
  readonly timeZone?: string;
  /** Who set the schedule. */
  readonly actor: string;
};

export type PatchTimes = Pick<PatchSchedule, 'cron' | 'timeZone'>;

export function hasSameTimes(a: PatchTimes | undefined, b: PatchTimes | undefined): boolean {
  return a?.cron === b?.cron && a?.timeZone === b?.timeZone;
}

/** Input of the workflow that a cluster's Temporal schedule for patches starts. */
export type ScheduledPatch = { readonly cluster: string; readonly uid: string; readonly times: PatchTimes };

/** How late a scheduled patch may still start. If it started later, hosts could reboot in the hours that the schedule avoids. */
export const patchCatchUpMs = 60 * 60_000;
