import { createPrivateKey } from 'node:crypto';
import { defined } from '../../api/defined.ts';
import type { ProvidedKeyPair, ProvidedPki } from '../../api/desired-cluster.ts';
import { createServiceAccountKeys, encodePrivateKey, type CertificateAndKey } from './certificate-authority.ts';
import type { ClusterPki } from './cluster-pki.ts';

/**
 * Returns the authorities and keys that the manifest provides, as plain PEM. Admission has checked that certificates
 * and keys match.
 */
export async function resolvePki(provided: ProvidedPki, resolve: (ref: string) => Promise<string>): Promise<Partial<ClusterPki>> {
  const [ca, etcdCa, frontProxyCa, serviceAccount] = await Promise.all(
    [provided.ca, provided.etcd, provided.proxy, provided.sa].map((pair) => readPair(pair, resolve)),
  );
  return {
    ...defined({ ca, etcdCa, frontProxyCa }),
    ...(serviceAccount === undefined ? {} : { serviceAccount: createServiceAccountKeys(serviceAccount.privateKeyPem) }),
  };
}

async function readPair(
  pair: ProvidedKeyPair | undefined,
  resolve: (ref: string) => Promise<string>,
): Promise<CertificateAndKey | undefined> {
  if (pair === undefined) return undefined;
  const read = async (value: ProvidedKeyPair['certificate']): Promise<string> => {
    if ('ref' in value) return `${(await resolve(value.ref)).trim()}\n`;
    throw new Error('a certificate of the manifest is not a reference to a stored secret');
  };
  return { certificatePem: await read(pair.certificate), privateKeyPem: encodePrivateKey(createPrivateKey(await read(pair.privateKey))) };
}
