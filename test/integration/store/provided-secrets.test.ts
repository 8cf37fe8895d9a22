import { createPublicKey, generateKeyPairSync } from 'node:crypto';
import { expect, test } from 'vitest';
import { createCertificateAuthority } from '../../../activities/pki/certificate-authority.ts';
import { openTestStore } from './open-store.ts';

async function openSecrets() {
  const { secrets, identity } = await openTestStore();
  return { secrets, identity, intern: async (plain: string) => ({ ref: await secrets.internSecret('uid-1', plain) }) };
}

test('a cluster uses the certificates that its manifest provides, and gets new ones for the rest', async () => {
  const { secrets, intern, identity } = await openSecrets();
  const ca = await createCertificateAuthority({ commonName: 'mine', now: Date.now() });
  const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const pkcs8 = rsa.privateKey.export({ type: 'pkcs8', format: 'pem' });
  const provided = {
    ca: { certificate: await intern(`\n${ca.certificatePem}\n\n`), privateKey: await intern(ca.privateKeyPem) },
    sa: { certificate: await intern('the public half'), privateKey: await intern(pkcs8) },
  };
  await secrets.ensure(identity, provided);
  const pki = await secrets.loadPki('uid-1');
  expect(pki.ca).toEqual(ca);
  // The store converts a provided private key to the PEM format that kubeadm writes.
  expect(pki.serviceAccount.privateKeyPem).toMatch(/^-----BEGIN RSA PRIVATE KEY-----/);
  expect(createPublicKey(pki.serviceAccount.publicKeyPem).equals(rsa.publicKey)).toBe(true);
  expect(pki.etcdCa.certificatePem).toContain('BEGIN CERTIFICATE');
  expect(pki.etcdCa.certificatePem).not.toBe(ca.certificatePem);
  // A later call that provides no certificates keeps the stored ones.
  await secrets.ensure(identity);
  expect(await secrets.loadPki('uid-1')).toEqual(pki);
});

test('a cluster whose SSH key is created before its certificates still uses the certificate authority from its manifest, and keeps the SSH key', async () => {
  const { secrets, intern, identity } = await openSecrets();
  const line = await secrets.ensureSshKey(identity);
  const ca = await createCertificateAuthority({ commonName: 'mine', now: Date.now() });
  await secrets.ensure(identity, {
    ca: { certificate: await intern(ca.certificatePem), privateKey: await intern(ca.privateKeyPem) },
  });
  expect((await secrets.loadSshKey('uid-1')).publicKey).toBe(line);
  expect((await secrets.loadPki('uid-1')).ca).toEqual(ca);
});

test('the content of a ClusterResourceSet is stored like a secret, but is not redacted from logs', async () => {
  const { secrets } = await openSecrets();
  const ref = await secrets.internSecret('uid-1', 'apiVersion: v1', 'delivered');
  const other = await secrets.internSecret('uid-1', 'a password');
  expect(ref).toBe(secrets.referenceTo('uid-1', 'apiVersion: v1'));
  expect(await secrets.resolveSecret(ref)).toBe('apiVersion: v1');
  expect(await secrets.resolveSecret(other)).toBe('a password');
  expect(await secrets.listInterned('uid-1')).toEqual(['a password']);
});
