// @peculiar/x509 requires this import first, for its side effect.
// oxlint-disable-next-line import/no-unassigned-import
import 'reflect-metadata';
import { createPrivateKey, KeyObject, webcrypto } from 'node:crypto';
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  Name,
  X509Certificate,
  X509CertificateGenerator,
} from '@peculiar/x509';
import {
  BACKDATE_MS,
  type CertificateAndKey,
  createSerialNumber,
  encodeCertificate,
  encodePrivateKey,
  firstCertificate,
  KEY_ALGORITHM,
} from './certificate-authority.ts';
import { describeDateTime } from '../../api/validation/dates.ts';
import { FinalError } from '../runtime/final-error.ts';

/** The requested lifetime is not positive, or ends after the CA. No certificate was issued. */
export class CertificateLifetimeError extends FinalError {
  override readonly name = 'CertificateLifetimeError';
}

/**
 * Creates a key and a client certificate. Kubernetes uses the common name as the user, and the organizations as the
 * user's groups. `now` and `notAfter` are in epoch milliseconds.
 * @throws CertificateLifetimeError
 */
export async function signClientCertificate(request: {
  readonly ca: CertificateAndKey;
  readonly commonName: string;
  readonly organizations: readonly string[];
  readonly now: number;
  readonly notAfter: number;
}): Promise<CertificateAndKey> {
  const issuer = new X509Certificate(firstCertificate(request.ca.certificatePem));
  assertLifetime(request, issuer.notAfter.getTime());
  const keys = await webcrypto.subtle.generateKey(KEY_ALGORITHM, true, ['sign', 'verify']);
  const certificate = await X509CertificateGenerator.create({
    serialNumber: createSerialNumber(),
    issuer: issuer.subjectName,
    // Passes the subject's parts as typed values, because @peculiar/x509 interprets quotes and a leading # in plain strings.
    subject: new Name([
      ...request.organizations.map((organization) => ({ O: [{ utf8String: organization }] })),
      { CN: [{ utf8String: request.commonName }] },
    ]),
    notBefore: new Date(request.now - BACKDATE_MS),
    notAfter: new Date(request.notAfter),
    publicKey: keys.publicKey,
    ...(await readSigningKey(request.ca.privateKeyPem)),
    extensions: [
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature | KeyUsageFlags.keyEncipherment, true),
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.clientAuth]),
      new BasicConstraintsExtension(false, undefined, true),
      await AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  });
  return { certificatePem: encodeCertificate(certificate), privateKeyPem: encodePrivateKey(KeyObject.from(keys.privateKey)) };
}

/** Returns the certificate of the authority `subject` as `issuer` would have issued it. */
export async function crossSign(subject: CertificateAndKey, issuer: CertificateAndKey): Promise<string> {
  const [own, signer] = [new X509Certificate(subject.certificatePem), new X509Certificate(firstCertificate(issuer.certificatePem))];
  const certificate = await X509CertificateGenerator.create({
    serialNumber: createSerialNumber(),
    issuer: signer.subjectName,
    subject: own.subjectName,
    notBefore: own.notBefore,
    notAfter: own.notAfter,
    publicKey: own.publicKey,
    ...(await readSigningKey(issuer.privateKeyPem)),
    extensions: own.extensions,
  });
  return encodeCertificate(certificate);
}

function assertLifetime(request: { readonly now: number; readonly notAfter: number }, caEnds: number): void {
  if (!Number.isFinite(request.notAfter) || request.notAfter <= request.now) {
    throw new CertificateLifetimeError('a client certificate must expire in the future; give a lifetime greater than zero');
  }
  if (request.notAfter <= caEnds) return;
  throw new CertificateLifetimeError(
    `a client certificate until ${describeDateTime(request.notAfter)} would outlast its CA, ` +
      `which ends at ${describeDateTime(caEnds)}; ask for a shorter lifetime`,
  );
}

/** Reads the CA's private key. A CA from a manifest may use RSA or another curve. */
async function readSigningKey(pem: string) {
  const key = createPrivateKey(pem);
  const signingAlgorithm = signatureOf(key);
  const pkcs8 = key.export({ format: 'der', type: 'pkcs8' });
  return { signingKey: await webcrypto.subtle.importKey('pkcs8', pkcs8, signingAlgorithm, false, ['sign']), signingAlgorithm };
}

const CURVES: Readonly<Record<string, { readonly namedCurve: string; readonly hash: string }>> = {
  secp384r1: { namedCurve: 'P-384', hash: 'SHA-384' },
  secp521r1: { namedCurve: 'P-521', hash: 'SHA-512' },
};

function signatureOf({ asymmetricKeyType, asymmetricKeyDetails }: KeyObject) {
  if (asymmetricKeyType === 'rsa') return { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' };
  const curve = CURVES[asymmetricKeyDetails?.namedCurve ?? ''];
  return curve === undefined ? KEY_ALGORITHM : { name: 'ECDSA', ...curve };
}
