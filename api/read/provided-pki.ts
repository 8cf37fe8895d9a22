import { createPrivateKey, createPublicKey, X509Certificate, type KeyObject } from 'node:crypto';
import type { PkiPurpose } from '../pki-purposes.ts';
import { describeDateTime } from '../validation/dates.ts';
import type { Wrong } from '../validation/wrong.ts';
import { hasStandIn } from '../secrets/stand-in.ts';

export const CERTIFICATE_KEY = 'tls.crt';
export const PRIVATE_KEY_KEY = 'tls.key';

const MIN_RSA_BITS = 2048;
const CURVES = new Set(['prime256v1', 'secp384r1', 'secp521r1']);

/** A problem of a certificate or private key. Its message never quotes their text. */
type Finding = Wrong & { readonly key: typeof CERTIFICATE_KEY | typeof PRIVATE_KEY_KEY };

/**
 * Validates a certificate authority and its private key, or the key pair that signs service account tokens. Returns undefined if the pair
 * is valid. Of several certificates, only the first is checked.
 */
export const checkKeyPair = (purpose: PkiPurpose, certificate: string, privateKey: string): Finding | undefined => {
  if (hasStandIn(certificate + privateKey)) return undefined;
  const key = readPrivateKey(privateKey);
  if (key === undefined) {
    return {
      key: PRIVATE_KEY_KEY,
      message: 'is not an unencrypted private key in PEM',
      expected: 'write the text of the key file, from BEGIN to END',
    };
  }
  const weakness = findWeakness(key);
  if (weakness !== undefined) {
    return { key: PRIVATE_KEY_KEY, message: weakness, expected: 'use RSA of 2048 bits or more, or ECDSA on P-256, P-384 or P-521' };
  }
  return purpose === 'sa' ? checkPublicHalf(certificate, key) : checkAuthority(certificate, key);
};

const checkPublicHalf = (text: string, key: KeyObject): Finding | undefined => {
  const half = readPublicKey(text);
  const what = { key: CERTIFICATE_KEY, expected: 'write the public half of tls.key: "openssl pkey -in sa.key -pubout"' } as const;
  if (half === undefined) return { ...what, message: 'is not a public key in PEM' };
  return createPublicKey(key).equals(half) ? undefined : { ...what, message: 'does not belong to tls.key' };
};

const checkAuthority = (text: string, key: KeyObject): Finding | undefined => {
  const what = { key: CERTIFICATE_KEY, expected: "write a certificate authority's certificate and its own key" } as const;
  const certificate = readCertificate(text);
  if (certificate === undefined) return { ...what, message: 'is not a certificate in PEM' };
  if (!certificate.ca) return { ...what, message: 'is not the certificate of a certificate authority' };
  if (!certificate.checkPrivateKey(key)) return { ...what, message: 'does not belong to tls.key' };
  const [starts, ends] = [Date.parse(certificate.validFrom), Date.parse(certificate.validTo)];
  if (Date.now() < starts) return { ...what, message: `is not valid before ${describeDateTime(starts)}` };
  return Date.now() < ends
    ? undefined
    : { ...what, message: `expired at ${describeDateTime(ends)}`, expected: 'use a certificate that is still valid' };
};

const findWeakness = (key: KeyObject): string | undefined => {
  const { modulusLength = 0, namedCurve = '' } = key.asymmetricKeyDetails ?? {};
  if (key.asymmetricKeyType === 'rsa') return modulusLength < MIN_RSA_BITS ? `is an RSA key of fewer than ${MIN_RSA_BITS} bits` : undefined;
  if (key.asymmetricKeyType === 'ec') return CURVES.has(namedCurve) ? undefined : 'uses an elliptic curve that kubeadm does not support';
  return 'is a key type that kubeadm does not support';
};

/** Returns when a certificate expires, in epoch milliseconds; undefined if the text is no certificate. */
export const readCertificateEnd = (pem: string): number | undefined => {
  const certificate = readCertificate(pem);
  return certificate === undefined ? undefined : Date.parse(certificate.validTo);
};

/** Returns undefined if `read` throws. Drops the library's message, because it may quote a secret. */
const attempt = <T>(read: () => T): T | undefined => {
  try {
    return read();
  } catch {
    return undefined;
  }
};

const readPrivateKey = (pem: string): KeyObject | undefined =>
  pem.includes('PRIVATE KEY-----') ? attempt(() => createPrivateKey(pem)) : undefined;
const readCertificate = (pem: string): X509Certificate | undefined => attempt(() => new X509Certificate(pem));
const readPublicKey = (pem: string): KeyObject | undefined =>
  pem.includes('PRIVATE KEY') ? undefined : attempt(() => createPublicKey(pem));
