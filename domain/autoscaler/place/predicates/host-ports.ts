import type { HostPort } from '../../pod-class.ts';

/** Returns the first port that both Pods want to use. A port without an address is used on all addresses. */
export function findPortConflict(wanted: readonly HostPort[] = [], taken: readonly HostPort[] = []): HostPort | undefined {
  return wanted.find(({ port, protocol, ip }) =>
    taken.some(
      (other) => other.port === port && other.protocol === protocol && (ip === undefined || other.ip === undefined || ip === other.ip),
    ),
  );
}
