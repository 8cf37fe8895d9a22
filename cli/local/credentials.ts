import { generateKeyPairSync, KeyObject, sign, webcrypto } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LocalHome } from '../../client/local/home.ts';
import { readJsonFields } from '../../client/local/read-files.ts';
import { readOwnerProfile, loadTemporalConfig } from '../../config/temporal-config.mjs';
import { ownerProfilePath } from '../../config/tool-paths.mjs';
import { writePrivateFile } from '../kubeconfig/private-file.ts';

/** Name in the certificate of a closed installation's server. */
export const SERVER_NAME = 'slipway';

/** A user of a closed installation. `role` is the Temporal role in the user's token, and `since` is a time in ISO 8601. */
export type User = { readonly name: string; readonly role: 'admin' | 'write' | 'read'; readonly since: string };

/** Names of the tokens that Slipway issues for itself. */
export const ownUsers = { owner: 'owner', webUi: 'web-ui' } as const;

/** The public key of one token, as a JSON Web Key. Temporal ignores `user`. */
type TokenKey = webcrypto.JsonWebKey & { readonly kid: string; readonly user: User };

export function credentialFiles({ credentials }: Pick<LocalHome, 'credentials'>) {
  const at = (name: string): string => join(credentials, name);
  return { certificate: at('server.crt'), key: at('server.key'), tokenKeys: at('token-keys.json'), webUiToken: at('web-ui.token') };
}

export function listUsers(home: LocalHome): readonly User[] {
  return readTokenKeys(home).map(({ user }) => user);
}

/**
 * Returns a new token, and revokes the user's earlier one. Each token has its own key, whose private half is never saved, so no file
 * can sign another token. The caller must hold the home's lock.
 */
export function issueToken(home: LocalHome, { name, role }: Omit<User, 'since'>, namespace = 'default'): string {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  // Temporal's Web UI lists the namespaces, which needs a role in the whole server.
  const permissions = role === 'admin' ? ['temporal-system:admin'] : [`${namespace}:${role}`, 'temporal-system:read'];
  const parts = [
    { alg: 'ES256', kid: name },
    { sub: name, permissions },
  ];
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const signature = sign('sha256', Buffer.from(signed), { key: privateKey, dsaEncoding: 'ieee-p1363' });
  const user = { name, role, since: new Date().toISOString() };
  replaceTokenKey(home, name, [{ ...publicKey.export({ format: 'jwk' }), kid: name, user }]);
  return `${signed}.${signature.toString('base64url')}`;
}

export function revokeToken(home: LocalHome, name: string): void {
  replaceTokenKey(home, name, []);
}

function readTokenKeys(home: LocalHome): readonly TokenKey[] {
  const { keys } = readJsonFields(credentialFiles(home).tokenKeys);
  return Array.isArray(keys) ? keys : [];
}

function replaceTokenKey(home: LocalHome, name: string, added: readonly TokenKey[]): void {
  const keys = [...readTokenKeys(home).filter(({ kid }) => kid !== name), ...added];
  writePrivateFile(credentialFiles(home).tokenKeys, `${JSON.stringify({ keys }, undefined, 2)}\n`);
}

/** Returns a configuration file for Temporal's clients, which `slipway` and `temporal` both read. */
export function renderProfile(
  home: LocalHome,
  to: { readonly address: string; readonly namespace: string; readonly token: string },
): string {
  return `[profile.default]
address = ${JSON.stringify(to.address)}
namespace = ${JSON.stringify(to.namespace)}
api_key = "${to.token}"

[profile.default.tls]
server_name = "${SERVER_NAME}"
server_ca_cert_data = """
${readFileSync(credentialFiles(home).certificate, 'utf8')}"""
`;
}

/** True if the server's certificate exists, and the owner has a token that is not revoked. */
export function hasCredentials(home: LocalHome): boolean {
  const { certificate, key } = credentialFiles(home);
  return existsSync(certificate) && existsSync(key) && findOwnerToken(home) !== undefined;
}

/** Returns the token with which this user's commands reach a closed installation, as its owner or by `slipway user add`. */
export function findIssuedToken(home: LocalHome): string | undefined {
  const { apiKey, tls } = loadTemporalConfig(readOwnerProfile({ SLIPWAY_HOME: home.root })?.address).connectionOptions;
  return typeof tls === 'object' && tls?.serverNameOverride === SERVER_NAME && typeof apiKey === 'string' ? apiKey : undefined;
}

function findOwnerToken(home: LocalHome): string | undefined {
  const isKnown = listUsers(home).some(({ name }) => name === ownUsers.owner);
  return isKnown ? readOwnerProfile({ SLIPWAY_HOME: home.root })?.apiKey : undefined;
}

/** Creates the server's certificate and the owner's token if they are missing, and writes the owner's profile for this address. */
export async function ensureCredentials(home: LocalHome, at: { readonly address: string; readonly namespace: string }): Promise<void> {
  const files = credentialFiles(home);
  mkdirSync(home.credentials, { recursive: true, mode: 0o700 });
  if (!existsSync(files.certificate) || !existsSync(files.key)) {
    const { certificate, key } = await createCertificate();
    writePrivateFile(files.key, key);
    writePrivateFile(files.certificate, certificate);
  }
  const token = findOwnerToken(home) ?? issueToken(home, { name: ownUsers.owner, role: 'admin' });
  writePrivateFile(ownerProfilePath({ SLIPWAY_HOME: home.root }), renderProfile(home, { ...at, token }));
}

/**
 * Creates the self-signed certificate with which Temporal's services identify themselves to clients and to each other. It is valid
 * whatever the clock says, so that it never locks the owner out.
 */
async function createCertificate(): Promise<{ readonly certificate: string; readonly key: string }> {
  // @peculiar/x509 needs this module's side effect.
  await import('reflect-metadata');
  const { SubjectAlternativeNameExtension, X509CertificateGenerator } = await import('@peculiar/x509');
  const signingAlgorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
  const keys = await webcrypto.subtle.generateKey(signingAlgorithm, true, ['sign', 'verify']);
  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: [{ CN: [SERVER_NAME] }],
    notBefore: new Date(0),
    notAfter: new Date('9999-12-31T23:59:59Z'),
    keys,
    signingAlgorithm,
    extensions: [new SubjectAlternativeNameExtension([{ type: 'dns', value: SERVER_NAME }])],
  });
  const key = KeyObject.from(keys.privateKey).export({ format: 'pem', type: 'pkcs8' });
  return { certificate: `${certificate.toString('pem').trim()}\n`, key };
}
