import { createPrivateKey, createPublicKey } from 'node:crypto';
import { defined } from '../../api/defined.ts';
import type { ProvidedKeyPair, ProvidedPki } from '../../api/desired-cluster.ts';
import type { CertificateAndKey } from './certificate-authority.ts';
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
    ...(serviceAccount === undefined ? {} : { serviceAccount: serviceAccountKeys(serviceAccount.privateKeyPem) }),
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
  return { certificatePem: await read(pair.certificate), privateKeyPem: traditionalKey(await read(pair.privateKey)) };
}

function serviceAccountKeys(privateKeyPem: string): ClusterPki['serviceAccount'] {
  return { privateKeyPem, publicKeyPem: createPublicKey(privateKeyPem).export({ format: 'pem', type: 'spki' }).toString() };
}

/**
 * Converts a key to PKCS #1 or SEC 1, as kubeadm writes them. client-go cannot read the public half of an EC key in any
 * other form.
 */
function traditionalKey(pem: string): string {
  const key = createPrivateKey(pem);
  return key.export({ format: 'pem', type: key.asymmetricKeyType === 'rsa' ? 'pkcs1' : 'sec1' }).toString();
}
