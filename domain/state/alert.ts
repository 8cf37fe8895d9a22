import type { Signal } from '../../api/remediation.ts';

/** A firing alert about a Machine, sent by the user's Alertmanager. */
export type MachineAlert = {
  readonly machine: string;
  /** Health signal of the alert: "alert/" followed by the alert's name. */
  readonly signal: Signal;
  /** Distinguishes alerts of the same name on the same Machine, for example for two disks. */
  readonly id: string;
  readonly message: string;
  /** Epoch milliseconds when the alert began to fire, by the clock of the sender. */
  readonly since: number;
  /** Alertmanager group that the alert came with. Undefined: the sender's messages do not list the whole group. */
  readonly group?: string;
};

/** An alert in a cluster's state. `heardAt` is when Alertmanager last sent it (epoch milliseconds, workflow time). */
export type HeardAlert = MachineAlert & { readonly heardAt: number };

/** Changes to a cluster's alerts. Alerts that the report does not name stay as they are. */
export type AlertReport = {
  /** UID of the cluster that the report is about, because a new cluster may have taken over the name. */
  readonly uid: string;
  readonly firing: readonly MachineAlert[];
  readonly resolved: readonly Pick<MachineAlert, 'machine' | 'signal' | 'id'>[];
};

export function alertKey({ machine, signal, id }: Pick<MachineAlert, 'machine' | 'signal' | 'id'>): string {
  return JSON.stringify([machine, signal, id]);
}
