import { execFileSync } from 'node:child_process';
import { createHash, generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { createServer, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { Provider } from 'oidc-provider';
import { z } from 'zod';
import { firstCertificate } from '../../activities/pki/certificate-authority.ts';

/** Where kubectl oidc-login waits for the code. Nothing connects to it here. */
const redirectUri = 'http://localhost:8000';

export const confidential = { clientID: 'desktop', clientSecret: 'secret-of-the-desktop' };

/** Returns a key and a self-signed certificate for an IP address, in one PEM text. */
export function certify(address: string): string {
  const args = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=login -addext subjectAltName=IP:${address}`;
  return execFileSync('openssl', args.split(' '), { encoding: 'utf8', stdio: 'pipe' });
}

/** Starts an OpenID provider on an address of this host. It has the clients "kubernetes" and `confidential`, and these users. */
export async function startIdentityProvider(address: string, users: Readonly<Record<string, readonly string[]>>) {
  const pem = certify(address);
  const server = createServer({ key: pem, cert: pem });
  await once(server.listen(0, address), 'listening');
  const issuerURL = `https://${address}:${z.object({ port: z.number() }).parse(server.address()).port}`;
  const provider = new Provider(issuerURL, {
    clients: [
      { client_id: 'kubernetes', token_endpoint_auth_method: 'none', redirect_uris: [redirectUri] },
      {
        client_id: confidential.clientID,
        client_secret: confidential.clientSecret,
        token_endpoint_auth_method: 'client_secret_post',
        redirect_uris: [redirectUri],
      },
    ],
    claims: { openid: ['sub'], email: ['email'], groups: ['groups'] },
    conformIdTokenClaims: false,
    ttl: { Interaction: 600, Session: 600, Grant: 600, AccessToken: 600, IdToken: 7200 },
    cookies: { keys: [randomUUID()] },
    jwks: { keys: [generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' })] },
    findAccount: (_context, sub) => ({ accountId: sub, claims: () => ({ sub, email: `${sub}@example.com`, groups: users[sub] }) }),
  });
  const answer = provider.callback();
  server.on('request', (asked, response) => void answer(asked, response));
  return {
    issuerURL,
    certificateAuthority: firstCertificate(pem),
    stop() {
      server.close();
      server.closeAllConnections();
    },
  };
}

/** Gets an ID token as `kubectl oidc-login get-token` does with these arguments: by a code with PKCE. Fills in the provider's forms. */
export async function logIn(user: string, args: readonly string[]): Promise<string> {
  const values = (flag: string) => args.flatMap((arg) => (arg.startsWith(`--${flag}=`) ? [arg.slice(flag.length + 3)] : []));
  const [[issuer = ''], [client_id = '']] = [values('oidc-issuer-url'), values('oidc-client-id')];
  const ca = Buffer.from(values('certificate-authority-data').join(), 'base64');
  const cookies = new Map<string, string>();
  const send = async (path: string, form?: Record<string, string>) => {
    const headers = { cookie: [...cookies.values()].join('; '), 'content-type': 'application/x-www-form-urlencoded' };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const sent = request(new URL(path, issuer), { ca, headers, method: form === undefined ? 'GET' : 'POST' }, resolve);
      sent.on('error', reject).end(new URLSearchParams(form).toString());
    });
    for (const [cookie = ''] of (response.headers['set-cookie'] ?? []).map((line) => line.split(';'))) {
      cookies.set(cookie.split('=')[0] ?? '', cookie);
    }
    return { location: response.headers.location ?? '', body: await text(response) };
  };
  const verifier = randomUUID() + randomUUID();
  const query = new URLSearchParams({
    client_id,
    redirect_uri: redirectUri,
    response_type: 'code',
    scope: ['openid', ...values('oidc-extra-scope')].join(' '),
    code_challenge: createHash('sha256').update(verifier).digest('base64url'),
    code_challenge_method: 'S256',
  });
  let { location } = await send(`/auth?${query.toString()}`);
  for (const prompt of ['login', 'consent']) ({ location } = await send((await send(location, { prompt, login: user })).location));
  const code = new URL(location).searchParams.get('code') ?? '';
  const { body } = await send('/token', {
    client_id,
    ...Object.fromEntries(values('oidc-client-secret').map((secret) => ['client_secret', secret])),
    grant_type: 'authorization_code',
    code,
    code_verifier: verifier,
    redirect_uri: redirectUri,
  });
  return z.object({ id_token: z.string() }).parse(JSON.parse(body)).id_token;
}
