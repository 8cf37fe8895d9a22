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
