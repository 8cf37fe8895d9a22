import { AUTHORITY_DAYS, CERTIFICATE_DAYS } from '../defaults.ts';
import { numberAt, problemsAt, textAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { ofKind, type Resource } from '../read/read-resources.ts';
import { checkDnsMigration } from './coredns.ts';
import { parseVersion } from './versions.ts';
import type { Wrong } from './wrong.ts';
import { CLUSTER_CONFIGURATION } from '../read/secret-sources.ts';

const VALIDITY: Path = [...CLUSTER_CONFIGURATION, 'certificateValidityPeriodDays'];
export const CA_VALIDITY: Path = [...CLUSTER_CONFIGURATION, 'caCertificateValidityPeriodDays'];
const ALGORITHM: Path = [...CLUSTER_CONFIGURATION, 'encryptionAlgorithm'];
const DNS_TAG: Path = [...CLUSTER_CONFIGURATION, 'dns', 'imageTag'];

/** Paths of a KubeadmControlPlane's field certificatesExpiryDays in v1beta1 and v1beta2. */
const EXPIRY_DAYS: readonly Path[] = [
  ['spec', 'rolloutBefore', 'certificatesExpiryDays'],
  ['spec', 'rollout', 'before', 'certificatesExpiryDays'],
];

/**
 * Checks certificate lifetimes, key algorithm and CoreDNS of a control plane against each other and against the
 * Kubernetes version.
 */
export const checkClusterConfiguration = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  ofKind(resources, 'KubeadmControlPlane').flatMap(({ document }) => {
    const at = (path: Path, wrong: Wrong | undefined) => problemsAt(document, path, wrong);
    const [version, tag] = [textAt(document, ['spec', 'version']) ?? '', textAt(document, DNS_TAG) ?? ''];
    const [days, authorityDays] = [numberAt(document, VALIDITY) ?? CERTIFICATE_DAYS, numberAt(document, CA_VALIDITY) ?? AUTHORITY_DAYS];
    return [
      ...at(VALIDITY, checkValidity(days, authorityDays)),
      ...EXPIRY_DAYS.flatMap((path) => at(path, checkExpiry(numberAt(document, path), days))),
      ...at(ALGORITHM, checkAlgorithm(textAt(document, ALGORITHM), version)),
      ...at(DNS_TAG, checkDnsMigration({ tag, version })),
    ];
  });

/**
 * Refuses certificates that are valid longer than their authority. kubeadm would issue them, but they would stop
 * working when the authority expires.
 */
const checkValidity = (days: number, authorityDays: number): Wrong | undefined =>
  days <= authorityDays
    ? undefined
    : {
        message: `certificates would outlast their authority, which is valid for ${authorityDays} days`,
        expected: `use at most ${authorityDays}, or raise caCertificateValidityPeriodDays`,
      };

const checkExpiry = (before: number | undefined, days: number): Wrong | undefined =>
  // A certificatesExpiryDays of 365 or more is not reported here, because the schema refuses it already.
  before === undefined || before < days || before >= CERTIFICATE_DAYS
    ? undefined
    : {
        message: `certificates are valid for only ${days} days, so each new Machine would be replaced at once`,
        expected: `use fewer than ${days}`,
      };

const checkAlgorithm = (algorithm: string | undefined, version: string): Wrong | undefined => {
  const { minor = 0 } = parseVersion(version) ?? {};
  if (algorithm !== 'ECDSA-P384' || minor >= 34) return undefined;
  return {
    reason: 'Unsupported value',
    message: `kubeadm ${version} does not support this algorithm; it needs v1.34 or later`,
    expected: 'use "ECDSA-P256"',
  };
};
