import { CERTIFICATE_DAYS } from '../../api/defaults.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { describeDate } from '../../api/validation/dates.ts';
import { whyIrreplaceable } from '../network/only-address.ts';

const dayMs = 24 * 60 * 60 * 1000;

/** A certificate of the control plane. `endsAt` is its expiry in epoch milliseconds. */
export type CertificateEnd = {
  readonly kind: 'authority' | 'machine';
  /** Name of the certificate authority as in its certificate, or name of the Machine. */
  readonly name: string;
  readonly endsAt: number;
};

/**
 * Warn a year before an authority expires: replacing it and everything that it has signed is manual work that needs
 * planning.
 */
const authorityWarningDays = 365;
const renewalDays = 60;

/** Returns the certificates that expire soon, earliest first. Slipway renews those of Machines, and warns of authorities. */
export function findExpiring(ends: readonly CertificateEnd[], desired: Wanted, now: number): readonly CertificateEnd[] {
  const days = { authority: authorityWarningDays, machine: renewalDaysOf(desired) };
  return ends
    .filter(({ kind, endsAt }) => endsAt - now < days[kind] * dayMs)
    .toSorted((a, b) => a.endsAt - b.endsAt || (a.name < b.name ? -1 : 1));
}

type Wanted = Pick<DesiredCluster, 'controlPlane' | 'endpoint'>;

/** Returns how many days before their expiry a Machine's certificates are renewed in place. */
function renewalDaysOf(desired: Wanted): number {
  const { rollout, clusterConfiguration } = desired.controlPlane;
  const days = rollout?.certificatesExpiryDays;
  // Short-lived certificates are renewed in the last third of their lifetime. With 60 days they would be due on the day they are issued.
  if (days === undefined) return Math.min(renewalDays, (clusterConfiguration.certificateValidityPeriodDays ?? CERTIFICATE_DAYS) / 3);
  // Leaves half of the time to the rollout that certificatesExpiryDays starts.
  return whyIrreplaceable(desired, { role: 'control-plane' }) === undefined ? days / 2 : days;
}

/** Number of days before their expiry from which certificates no longer wait for a maintenance window. */
const urgentDays = 14;

/** Returns the latest time (epoch milliseconds) for which a renewal waits. Short-lived certificates may wait for half of their last days. */
export function renewAtLatest({ endsAt }: CertificateEnd, desired: Wanted): number {
  return endsAt - Math.min(urgentDays, renewalDaysOf(desired) / 2) * dayMs;
}

export function describeEnd({ kind, name, endsAt }: CertificateEnd): string {
  const until = describeDate(endsAt);
  return kind === 'authority'
    ? `the certificate authority "${name}" expires on ${until}, and so do all certificates that it has signed`
    : `the certificates of Machine ${name} expire on ${until}`;
}
