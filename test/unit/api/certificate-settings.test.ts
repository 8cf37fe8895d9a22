import { describe, expect, test } from 'vitest';
import { compareDesired } from '../../../api/compare/compare-desired.ts';
import { clusterConfiguration } from '../../../domain/kubeadm/cluster-configuration.ts';
import { controlPlaneTemplate } from '../../../domain/rollout/machine-template.ts';
import { checkCoreDns } from '../../../domain/version/check-coredns.ts';
import { adviceOf, clusterOf, parseGood } from './support/parse-good.ts';
import { set, type Setting } from './support/small-manifest.ts';
import { writeV1Beta2 } from './support/to-v1beta2.ts';

const CONFIGURATION = 'spec.kubeadmConfigSpec.clusterConfiguration';

const configured = (settings: object, ...more: readonly Setting[]): string =>
  writeV1Beta2(set('KubeadmControlPlane', CONFIGURATION, settings), ...more);
const clusterWith = (settings: object) => parseGood(configured(settings)).cluster;

describe('certificate settings in v1beta2', () => {
  test("kubeadm's configuration has the certificate validity period and key algorithm of the manifest", () => {
    const cluster = clusterWith({ certificateValidityPeriodDays: 90, encryptionAlgorithm: 'ECDSA-P384' });
    const allocation = {
      host: 'local',
      subnet: '172.30.4.0/24',
      gateway: '172.30.4.1',
      loadBalancerAddress: '172.30.4.2',
      apiServerHostPort: 22_000,
    };
    expect(clusterConfiguration({ desired: cluster, allocation, version: 'v1.34.4' })).toMatchObject({
      certificateValidityPeriod: '2160h0m0s',
      encryptionAlgorithm: 'ECDSA-P384',
    });
  });

  test('the validity of certificate authorities cannot be changed later', () => {
    const after = clusterWith({ caCertificateValidityPeriodDays: 7300 });
    expect(after.pki).toEqual({ validityDays: 7300 });
    expect(compareDesired(clusterOf(), after)).toMatchObject([
      { field: expect.stringContaining(`${CONFIGURATION}.caCertificateValidityPeriodDays`), effect: 'immutable' },
    ]);
  });

  test("writing out kubeadm's default certificate settings does not change the cluster", () => {
    const defaults = { certificateValidityPeriodDays: 365, caCertificateValidityPeriodDays: 3650 };
    expect(clusterWith(defaults)).toEqual(clusterOf());
  });

  test('another encryptionAlgorithm replaces the control planes', () => {
    const clusters = [clusterOf(), ...['RSA-2048', 'RSA-4096'].map((encryptionAlgorithm) => clusterWith({ encryptionAlgorithm }))];
    expect(new Set(clusters.map(({ controlPlane }) => controlPlaneTemplate(controlPlane, controlPlane.version).hash)).size).toBe(3);
  });

  test.for([
    [
      'a validity of more than 1095 days',
      { certificateValidityPeriodDays: 1096 },
      'certificateValidityPeriodDays: must be at most 1095; use a number of days from 1 to 1095',
    ],
    [
      'certificates that would outlast their authority',
      { certificateValidityPeriodDays: 90, caCertificateValidityPeriodDays: 60 },
      'certificateValidityPeriodDays: certificates would outlast their authority, which is valid for 60 days; use at most 60, or raise caCertificateValidityPeriodDays',
    ],
    [
      'the key algorithm ED25519',
      { encryptionAlgorithm: 'ED25519' },
      'encryptionAlgorithm: is not an allowed value; use "RSA-2048", "RSA-3072", "RSA-4096", "ECDSA-P256" or "ECDSA-P384"',
    ],
  ] as const)('refuses certificate settings with %s', ([, settings, problem]) => {
    expect(adviceOf(configured(settings))).toEqual([`${CONFIGURATION}.${problem}`]);
  });

  test('refuses a certificatesExpiryDays that is not shorter than the validity of the certificates', () => {
    const text = configured(
      { certificateValidityPeriodDays: 30 },
      set('KubeadmControlPlane', 'spec.rollout.before.certificatesExpiryDays', 30),
    );
    expect(adviceOf(text)).toEqual([
      'spec.rollout.before.certificatesExpiryDays: certificates are valid for only 30 days, so each new Machine would be replaced at once; use fewer than 30',
    ]);
  });
});

describe('image tag of CoreDNS', () => {
  test.for(['1-7', 'latest', 'v1.12', 'v1.12.1-mine'])(
    'refuses the CoreDNS image tag %s, because kubeadm cannot read a version from it',
    (imageTag) => {
      expect(adviceOf(configured({ dns: { imageTag } }))).toEqual([
        `${CONFIGURATION}.dns.imageTag: is not a CoreDNS release; kubeadm needs the version in the tag for upgrades; write a tag such as "v1.12.1"`,
      ]);
    },
  );

  test('refuses a CoreDNS version that kubeadm does not know yet', () => {
    expect(adviceOf(configured({ dns: { imageTag: 'v1.99.0' } }))).toEqual([
      expect.stringMatching(/dns\.imageTag: kubeadm v1\.\S+ cannot migrate from this version of CoreDNS/),
    ]);
  });

  test('refuses to downgrade CoreDNS in a running cluster', () => {
    const [older, newer, unset] = [
      clusterWith({ dns: { imageTag: 'v1.11.3' } }),
      clusterWith({ dns: { imageTag: '1.12.0' } }),
      clusterOf(),
    ];
    expect(checkCoreDns(older, newer)).toBeUndefined();
    expect(checkCoreDns(newer, newer)).toBeUndefined();
    expect(checkCoreDns(newer, older)).toMatch(
      /dns\.imageTag: kubeadm cannot downgrade CoreDNS from 1\.12\.0 to v1\.11\.3; use 1\.12\.0 or newer$/,
    );
    expect(checkCoreDns(unset, older)).toMatch(/downgrade CoreDNS from v1\.\d+\.\d+ to v1\.11\.3/);
  });
});
