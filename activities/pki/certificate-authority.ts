// @peculiar/x509 requires this import first, for its side effect.
// oxlint-disable-next-line import/no-unassigned-import
import 'reflect-metadata';
import { createPublicKey, generateKeyPairSync, KeyObject, webcrypto, X509Certificate } from 'node:crypto';
import {
  BasicConstraintsExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  type X509Certificate as GeneratedCertificate,
  X509CertificateGenerator,
} from '@peculiar/x509';
import { AUTHORITY_DAYS } from '../../api/defaults.ts';

/** All keys are ECDSA P-256. `createClusterPki` explains why kubeadm accepts them. */
export const KEY_ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;

/**
 * How far certificates are backdated, for Machines whose clocks are slow. Same value as kubeadm's
 * (constants.CertificateBackdate).
 */
export const BACKDATE_MS = 5 * 60 * 1000;

const DAY_MS = 24 * 60 * 60 * 1000;

/** A certificate with its private key, in the format of the files in kubeadm's certificate directory. */
export type CertificateAndKey = {
  readonly certificatePem: string;
  /** Private key in SEC 1 format ("EC PRIVATE KEY"), as kubeadm writes it. */
  readonly privateKeyPem: string;
};

/**
 * Creates a self-signed CA with the same fields as kubeadm's own (pkiutil.NewSelfSignedCACert, v1.34). The common name
 * is also its DNS name. Valid for 3650 days by default. `now` is in epoch milliseconds.
 */
export async function createCertificateAuthority(request: {
  readonly commonName: string;
  readonly now: number;
  readonly validityDays?: number;
}): Promise<CertificateAndKey> {
  const { validityDays = AUTHORITY_DAYS } = request;
  const keys = await webcrypto.subtle.generateKey(KEY_ALGORITHM, true, ['sign', 'verify']);
  const certificate = await X509CertificateGenerator.createSelfSigned({
    serialNumber: createSerialNumber(),
    name: [{ CN: [request.commonName] }],
    notBefore: new Date(request.now - BACKDATE_MS),
    notAfter: new Date(request.now + validityDays * DAY_MS),
    keys,
    signingAlgorithm: KEY_ALGORITHM,
    extensions: [
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature | KeyUsageFlags.keyEncipherment | KeyUsageFlags.keyCertSign, true),
      new BasicConstraintsExtension(true, undefined, true),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
      new SubjectAlternativeNameExtension([{ type: 'dns', value: request.commonName }]),
    ],
  });
  return { certificatePem: encodeCertificate(certificate), privateKeyPem: encodePrivateKey(KeyObject.from(keys.privateKey)) };
}

/** Returns the key pair that signs service account tokens, by default a new one. The public key has the format of kubeadm's sa.pub. */
export function createServiceAccountKeys(
  privateKeyPem = encodePrivateKey(generateKeyPairSync('ec', { namedCurve: KEY_ALGORITHM.namedCurve }).privateKey),
): { readonly privateKeyPem: string; readonly publicKeyPem: string } {
  return { privateKeyPem, publicKeyPem: createPublicKey(privateKeyPem).export({ format: 'pem', type: 'spki' }) };
}

/** Returns when a certificate expires, in epoch milliseconds. */
export function certificateExpiry(certificatePem: string): number {
  return new X509Certificate(firstCertificate(certificatePem)).validToDate.getTime();
}

/** Returns the first certificate of a file. An intermediate CA's file also contains the certificates of its issuers. */
export function firstCertificate(pem: string): string {
  return /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/.exec(pem)?.[0] ?? pem;
}

export function encodeCertificate(certificate: GeneratedCertificate): string {
  return `${certificate.toString('pem').trim()}\n`;
}

/** Writes a key as PKCS #1 or SEC 1, as kubeadm does. client-go's ParsePublicKeysPEM accepts no other form for EC keys. */
export function encodePrivateKey(key: KeyObject): string {
  return key.export({ format: 'pem', type: key.asymmetricKeyType === 'rsa' ? 'pkcs1' : 'sec1' });
}

/**
 * Returns a random serial number of 16 hexadecimal digits. The first bits are fixed, so that it is positive and always
 * has this length.
 */
export function createSerialNumber(): string {
  const bytes = Buffer.from(webcrypto.getRandomValues(new Uint8Array(8)));
  bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x40;
  return bytes.toString('hex');
}
