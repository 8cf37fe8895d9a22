import { expect, test, vi } from 'vitest';
import { createCertificateAuthority } from '../../../../activities/pki/certificate-authority.ts';
import { createCertificateEnds } from '../../../../activities/watch/certificate-ends.ts';
import { joinedControlPlanes } from '../../../../domain/state/machine.ts';
import { runningState } from '../../cli/support/sample-cluster.ts';

const signal = AbortSignal.timeout(60_000);
const { identity: cluster, machines } = runningState();

test('a health check reads the expiry dates of certificates in the background, and the next check reports them', async () => {
  const authority = await createCertificateAuthority({ commonName: 'kubernetes', now: 0 });
  const pki = { ca: authority, etcdCa: authority, frontProxyCa: authority, serviceAccount: { privateKeyPem: '', publicKeyPem: '' } };
  const answer = Promise.withResolvers<number>();
  const certificatesExpireAt = vi.fn<() => Promise<number>>(() => answer.promise);
  const ends = createCertificateEnds({
    secrets: { loadPki: () => Promise.resolve(pki) },
    bootstrapper: { certificatesExpireAt },
    now: () => 0,
  });

  expect(ends({ cluster, machines }, signal)).toBeUndefined();
  await expect.poll(() => certificatesExpireAt.mock.calls.length).toBe(joinedControlPlanes(machines).length);
  // A second health check does not read the certificates again while the first read is still running.
  expect(ends({ cluster, machines }, signal)).toBeUndefined();
  answer.resolve(42);
  await expect.poll(() => ends({ cluster, machines }, signal)).toContainEqual({ kind: 'machine', name: expect.any(String), endsAt: 42 });
  expect(certificatesExpireAt).toHaveBeenCalledTimes(joinedControlPlanes(machines).length);
});
