import { createHash, createPublicKey, sign } from 'node:crypto';
import { request } from 'node:https';
import { createBackupCatalog } from '../../activities/backup/backup-catalog.ts';
import { createBackupKeys } from '../../activities/backup/backup-keys.ts';
import { createDirectoryDestination } from '../../activities/backup/directory-destination.ts';
import { readBackup } from '../../activities/backup/read-backup.ts';
import { join } from 'node:path';
import type { BackupSecrets } from '../../domain/backup/backup-manifest.ts';
import { openInstallationStore } from '../e2e/harness/store.ts';
import type { CertificateAndKey } from '../../activities/pki/certificate-authority.ts';
import { signClientCertificate } from '../../activities/pki/client-certificate.ts';
import type { Installation } from '../e2e/harness/installation.ts';
import type { Kubectl } from '../e2e/harness/kubectl.ts';

/** Takes the keys out of a backup, as whoever has stolen it and the backup key would. */
export async function stealKeys(installation: Installation, name: string, id: string): Promise<BackupSecrets> {
  const { store, box } = await openInstallationStore(installation);
  const catalog = createBackupCatalog(createDirectoryDestination({ path: join(installation.home.root, 'backups'), create: false }));
  const keys = await createBackupKeys({ store, box, now: Date.now }).list();
  return (await readBackup(await catalog.open({ name, id }, keys, AbortSignal.timeout(60_000)))).secrets;
}

/** Returns a client certificate from the first of an authority's certificates. */
export async function forgeCertificate(
  ca: CertificateAndKey,
  commonName: string,
): Promise<{ readonly cert: string; readonly key: string }> {
  const [now, organizations] = [Date.now(), ['system:masters']];
  const { certificatePem, privateKeyPem } = await signClientCertificate({ ca, commonName, organizations, now, notAfter: now + 3_600_000 });
  return { cert: certificatePem, key: privateKeyPem };
}

/** Returns a token with the claims of a real one, signed with the stolen key. */
function forgeToken(real: string, { privateKeyPem }: BackupSecrets['pki']['serviceAccount']): string {
  const kid = createHash('sha256')
    .update(createPublicKey(privateKeyPem).export({ format: 'der', type: 'spki' }))
    .digest('base64url');
  const signed = `${Buffer.from(JSON.stringify({ alg: 'ES256', kid })).toString('base64url')}.${real.split('.')[1]}`;
  return `${signed}.${sign('sha256', Buffer.from(signed), { key: privateKeyPem, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
}

export function opens(url: string, options: object): Promise<boolean> {
  return new Promise((resolve) => {
    const sent = request(url, { rejectUnauthorized: false, agent: false, ...options }, (answer) =>
      resolve(answer.resume().statusCode === 200),
    );
    sent.on('error', () => resolve(false)).end();
  });
}

/** Tries the stolen keys at an API server, and returns the names of those that it accepts. */
export async function tryAtApi({ pki }: BackupSecrets, server: string, kubectl: Kubectl): Promise<readonly string[]> {
  const token = forgeToken((await kubectl('create', 'token', 'default')).trim(), pki.serviceAccount);
  const tries = {
    ca: await forgeCertificate(pki.ca, 'thief'),
    frontProxyCa: { ...(await forgeCertificate(pki.frontProxyCa, 'front-proxy-client')), headers: { 'X-Remote-User': 'thief' } },
    serviceAccount: { headers: { authorization: `Bearer ${token}` } },
  };
  const results = await Promise.all(
    Object.entries(tries).map(async ([name, options]) => ((await opens(`${server}/api`, options)) ? name : [])),
  );
  return results.flat();
}
