import type { BackupSchedule } from '../../api/backup-schedule.ts';

/** A backup schedule set with a command. It applies only while the manifest has none. */
export type CommandedSchedule = {
  readonly schedule: BackupSchedule;
  readonly actor: string;
  /** When the schedule was set (epoch milliseconds, workflow time). */
  readonly at: number;
};

/** When Slipway patches the hosts of a cluster by itself. */
export type PatchSchedule = {
  /** Cron expression with five fields. */
  readonly cron: string;
  /** Name of the time zone in which `cron` counts. Undefined: UTC. */
  readonly timeZone?: string;
  /** Who set the schedule. */
  readonly actor: string;
  /** When the next patch starts (epoch milliseconds). */
  readonly nextAt: number;
};
