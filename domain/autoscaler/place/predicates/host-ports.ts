import type { HostPort } from '../../pod-class.ts';

/** Returns the first host port on which two Pods conflict. A host port without an IP address binds all addresses. */
export function findPortConflict(wanted: readonly HostPort[] = [], taken: readonly HostPort[] = []): HostPort | undefined {
  return wanted.find(({ port, protocol, ip }) =>
    taken.some(
      (other) => other.port === port && other.protocol === protocol && (ip === undefined || other.ip === undefined || ip === other.ip),
    ),
  );
}
