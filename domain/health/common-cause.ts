import { nodeRegistered, wellAgain, type HealthReport } from '../state/control-plane-health.ts';

/**
 * If more than this share of the installation's clusters are unhealthy at once, and more than three, the cause is
 * probably not in the single clusters.
 */
const share = 0.4;
const few = 3;

/**
 * Returns the probable common cause if an unhealthy cluster is one of too many at once, else undefined. The cause is
 * then a host's network, disk or load, which no remediation of a Machine solves.
 */
export function findCommonCause(of: HealthReport, reports: readonly HealthReport[]): string | undefined {
  if (!isSick(of)) return undefined;
  const sick = reports.filter(isSick).length;
  return sick <= Math.max(few, reports.length * share)
    ? undefined
    : `${sick} of ${reports.length} clusters of this installation are unhealthy at the same time`;
}

function isSick({ lost, nodes = [] }: HealthReport): boolean {
  return lost.length > 0 || nodes.some(({ signal }) => signal !== nodeRegistered && signal !== wellAgain);
}
