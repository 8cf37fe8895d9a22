import { stringify } from 'yaml';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { listScopes, type OidcLogin } from '../../api/oidc-login.ts';
import type { ClientIdentity } from '../../domain/state/client-identity.ts';
import type { CertificateAndKey } from './certificate-authority.ts';

/** `clientSecret` is the plain text of the login's secret. Undefined: the kubeconfig gets none. */
export type OidcUser = { readonly oidc: OidcLogin; readonly clientSecret?: string | undefined };

/**
 * Renders a kubeconfig with embedded certificates, or with a login by OIDC. `server` has the form "https://host:port". `tlsServerName` is the
 * name in the server's certificate if that differs from the address. `contextName` defaults to "user@cluster", as
 * kubeadm names it. `extension` contains facts about the cluster for tools, stored under the name "slipway".
 */
export function renderKubeconfig(
  content: (CertificateAndKey | OidcUser) & {
    readonly clusterName: string;
    readonly server: string;
    readonly caPem: string;
    readonly userName: string;
    readonly tlsServerName?: string;
    readonly proxyUrl?: string | undefined;
    readonly contextName?: string;
    /** The user and groups that each request impersonates. */
    readonly actsAs?: ClientIdentity | undefined;
    readonly extension?: Readonly<Record<string, string>>;
  },
): string {
  const context = content.contextName ?? `${content.userName}@${content.clusterName}`;
  const cluster = {
    'certificate-authority-data': encode(content.caPem),
    server: content.server,
    ...(content.tlsServerName === undefined ? {} : { 'tls-server-name': content.tlsServerName }),
    ...(content.proxyUrl === undefined ? {} : { 'proxy-url': content.proxyUrl }),
    ...(content.extension === undefined ? {} : { extensions: [{ name: 'slipway', extension: content.extension }] }),
  };
  const user =
    'oidc' in content
      ? { exec: loginCommand(content) }
      : { 'client-certificate-data': encode(content.certificatePem), 'client-key-data': encode(content.privateKeyPem) };
  const actsAs = content.actsAs && { as: content.actsAs.user, ...withoutEmpty({ 'as-groups': content.actsAs.groups }) };
  return stringify(
    {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: content.clusterName, cluster }],
      users: [{ name: content.userName, user: { ...user, ...actsAs } }],
      contexts: [{ name: context, context: { cluster: content.clusterName, user: content.userName } }],
      'current-context': context,
      preferences: {},
    },
    // Keeps base64 on one line, as kubectl does. kubectl reads YAML 1.1, in which a name such as "no" needs quotes.
    { lineWidth: 0, compat: 'yaml-1.1' },
  );
}

/** Returns the entry with which kubectl gets a token from its plugin oidc-login (int128/kubelogin). */
function loginCommand({ oidc, clientSecret }: OidcUser) {
  const { issuerURL, clientID, certificateAuthority } = oidc;
  return {
    apiVersion: 'client.authentication.k8s.io/v1',
    interactiveMode: 'IfAvailable',
    command: 'kubectl',
    args: [
      'oidc-login',
      'get-token',
      `--oidc-issuer-url=${issuerURL}`,
      `--oidc-client-id=${clientID}`,
      ...(clientSecret === undefined ? [] : [`--oidc-client-secret=${clientSecret}`]),
      ...listScopes(oidc).map((scope) => `--oidc-extra-scope=${scope}`),
      ...(certificateAuthority === undefined ? [] : [`--certificate-authority-data=${encode(certificateAuthority)}`]),
    ],
  };
}

function encode(pem: string): string {
  return Buffer.from(pem).toString('base64');
}
