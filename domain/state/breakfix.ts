import type { Machine } from './machine.ts';

/** A Machine that was taken out of service unchanged and waits for a person to examine it. */
export type BreakfixTicket = {
  readonly machine: Machine;
  /** When the Machine was taken out of service (epoch milliseconds, workflow time). */
  readonly since: number;
  readonly actor: string;
  readonly reason: string;
  /** Last lines of the Machine's system journal, oldest first. Undefined: the Machine could not be read. */
  readonly journal?: readonly string[];
  /** True if the Machine has missed a rotation, and so trusts an authority or SSH key that the cluster has dropped. */
  readonly hasOldKeys?: true;
};

type WithTickets = { readonly machines: readonly Machine[]; readonly breakfix?: readonly BreakfixTicket[] };

/**
 * Returns all Machines whose infrastructure exists, including those in breakfix. Their names, addresses and ports are
 * taken.
 */
export function existingMachines({ machines, breakfix = [] }: WithTickets): readonly Machine[] {
  return breakfix.length === 0 ? machines : [...machines, ...breakfix.map(({ machine }) => machine)];
}

/** Returns why a Machine is in breakfix. If a provisioner made its host, adds that the host still costs money. */
export function explainTicket({ machine: { ordered }, reason }: BreakfixTicket): string {
  return ordered === undefined
    ? reason
    : `${reason}; its machine of pool ${ordered.pool} keeps running, and your provider still charges for it`;
}
