export type ComponentStatus = {
  readonly name: string;
  readonly healthy: boolean;
  /** State of the component as a short sentence for users. */
  readonly state: string;
  /** ID of the process; undefined if `slipway up` did not start it on this host. */
  readonly pid?: number;
  readonly address?: string;
  readonly version?: string;
  /** When the component was started, in ISO 8601. */
  readonly startedAt?: string;
  readonly log?: string;
  /** Command that mends the component, where its name alone does not tell. */
  readonly next?: string;
};
