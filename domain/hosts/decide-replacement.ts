import type { Host } from './host.ts';

/** Milliseconds for which a load balancer's host must have been down before it is replaced. A reboot takes less. */
const downMs = 5 * 60_000;

/** A host of a load balancer that a provisioner made. */
export type SeenCarrier = {
  readonly host: Pick<Host, 'name' | 'outage' | 'cordoned'>;
  /** True if the provisioner no longer lists its machine. */
  readonly isGone: boolean;
  /**
   * `serving`: it runs the load balancer. `dead`: neither the worker nor the cluster's other hosts reach it. `unclear`: anything else,
   * such as a jump host that is down.
   */
  readonly state: 'serving' | 'dead' | 'unclear';
};

/** True if the store's records of a host are reason enough to examine it over SSH. */
export function isSuspect({ host: { outage, cordoned }, isGone }: Omit<SeenCarrier, 'state'>, now: number): boolean {
  return cordoned === undefined && (isGone || (outage !== undefined && outage.isUnknown !== true && now - outage.at >= downMs));
}

export type ReplacementDecision = { readonly reasons: readonly string[] } & (
  | { readonly action: 'keep' }
  | { readonly action: 'replace'; readonly host: string }
);

/**
 * Decides which host of a load balancer to replace, at most one. Every other host must serve or be gone, because hosts that fail together
 * probably have a common cause, and return together.
 */
export function decideReplacement(carriers: readonly SeenCarrier[], now: number): ReplacementDecision {
  const blocks = ({ state, isGone }: SeenCarrier): boolean => state !== 'serving' && !(state === 'dead' && isGone);
  const failed = carriers.find(
    (carrier) => carrier.state === 'dead' && isSuspect(carrier, now) && !carriers.some((other) => other !== carrier && blocks(other)),
  );
  if (failed === undefined) return { action: 'keep', reasons: [] };
  const { name } = failed.host;
  return { action: 'replace', host: name, reasons: [`host ${name} of the load balancer ${failed.isGone ? 'is gone' : 'stays down'}`] };
}
