import { CERTIFICATE_DAYS } from '../../api/defaults.ts';
import { describeDate } from '../../api/validation/dates.ts';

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
const machineWarningDays = 60;

/**
 * Returns the certificates that expire soon enough for a warning, earliest first. If certificatesExpiryDays renews Machines automatically,
 * their certificates are listed only when half of those days are left.
 */
export function findExpiring(
  ends: readonly CertificateEnd[],
  facts: { readonly now: number; readonly certificatesExpiryDays?: number; readonly certificateDays?: number },
): readonly CertificateEnd[] {
  const { now, certificatesExpiryDays: replacedDays, certificateDays = CERTIFICATE_DAYS } = facts;
  // For short-lived certificates, warns only in the last third of their lifetime. The usual 60-day warning would start on the day they are
  // issued.
  const ofMachines = replacedDays === undefined ? Math.min(machineWarningDays, certificateDays / 3) : replacedDays / 2;
  const warning = { authority: authorityWarningDays, machine: ofMachines };
  return ends
    .filter(({ kind, endsAt }) => endsAt - now < warning[kind] * dayMs)
    .toSorted((a, b) => a.endsAt - b.endsAt || (a.name < b.name ? -1 : 1));
}

export function describeEnd({ kind, name, endsAt }: CertificateEnd): string {
  const until = describeDate(endsAt);
  return kind === 'authority'
    ? `the certificate authority "${name}" expires on ${until}, and so do all certificates that it has signed`
    : `the certificates of Machine ${name} expire on ${until}: replace it, or set rollout.before.certificatesExpiryDays`;
}
