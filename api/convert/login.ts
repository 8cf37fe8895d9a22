import { defined } from '../defined.ts';
import { withoutEmpty } from '../generate/without-empty.ts';
import { OIDC_DEFAULTS, type OidcLogin } from '../oidc-login.ts';
import { findResource, type Resource } from '../read/read-resources.ts';

export const convertLogin = (resources: readonly Resource[]): OidcLogin | undefined => {
  const spec = findResource(resources, 'ClusterLogin')?.manifest?.spec;
  if (spec === undefined) return undefined;
  const { clusterName: _name, issuerURL, clientID, clientSecret, requiredClaims, extraScopes, ...optional } = spec;
  return {
    issuerURL,
    clientID,
    ...OIDC_DEFAULTS,
    ...defined(optional),
    ...withoutEmpty({ clientSecret: clientSecret === undefined ? undefined : { plain: clientSecret }, requiredClaims, extraScopes }),
  };
};
