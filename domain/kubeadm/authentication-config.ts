import { defined } from '../../api/defined.ts';
import type { OidcLogin } from '../../api/oidc-login.ts';
import { authenticationConfigPath } from './paths.ts';
import { renderDocuments } from './render-documents.ts';

/**
 * Returns the AuthenticationConfiguration for an API server of this Kubernetes version. Without `oidc` it allows no provider. Every control
 * plane has the file, because an earlier kubeadm configuration may still give its API server --authentication-config.
 */
export function authenticationFile(oidc: OidcLogin | undefined, version: string): { readonly path: string; readonly content: string } {
  const jwt = oidc && {
    issuer: { url: oidc.issuerURL, audiences: [oidc.clientID], ...defined({ certificateAuthority: oidc.certificateAuthority }) },
    ...(oidc.requiredClaims && {
      claimValidationRules: Object.entries(oidc.requiredClaims).map(([claim, requiredValue]) => ({ claim, requiredValue })),
    }),
    claimMappings: {
      username: { claim: oidc.usernameClaim, prefix: oidc.usernamePrefix },
      groups: { claim: oidc.groupsClaim, prefix: oidc.groupsPrefix },
    },
  };
  const apiVersion = `apiserver.config.k8s.io/${Number(version.split('.')[1]) < 34 ? 'v1beta1' : 'v1'}`;
  const content = renderDocuments([{ apiVersion, kind: 'AuthenticationConfiguration', jwt: jwt === undefined ? [] : [jwt] }]);
  return { path: authenticationConfigPath, content };
}
