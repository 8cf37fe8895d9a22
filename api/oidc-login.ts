import type { SecretValue } from './secrets/secret-value.ts';

/** How people log in to a cluster through an OpenID Connect provider. */
export type OidcLogin = {
  readonly issuerURL: string;
  readonly clientID: string;
  /** Secret that kubectl sends to the provider. API servers do not use it. */
  readonly clientSecret?: SecretValue;
  /** PEM certificates that the provider's certificate is checked with. Undefined: those of the system. */
  readonly certificateAuthority?: string;
  readonly usernameClaim: string;
  readonly usernamePrefix: string;
  readonly groupsClaim: string;
  readonly groupsPrefix: string;
  /** Claims that a token must have, with their values. */
  readonly requiredClaims?: Readonly<Record<string, string>>;
  /** Scopes that kubectl asks for besides "openid". API servers do not use them. */
  readonly extraScopes?: readonly string[];
};

export const OIDC_DEFAULTS = { usernameClaim: 'sub', usernamePrefix: 'oidc:', groupsClaim: 'groups', groupsPrefix: 'oidc:' } as const;

/** Matches the API server's flags that cannot be combined with Slipway's AuthenticationConfiguration. */
export const OWN_LOGIN_FLAG = /^(oidc-|authentication-config$)/;

/** Standard claims that a provider puts into a token only if the client asks for their scope (OpenID Connect Core, 5.4). */
const CLAIMS_BY_SCOPE = {
  email: ['email', 'email_verified'],
  profile: ['name', 'preferred_username', 'nickname', 'given_name', 'family_name'],
  phone: ['phone_number'],
};

/** Returns the scopes that kubectl asks for besides "openid": the manifest's, and those of the claims that API servers read. */
export function listScopes({ extraScopes = [], usernameClaim, groupsClaim, requiredClaims = {} }: OidcLogin): readonly string[] {
  const read = new Set([usernameClaim, groupsClaim, ...Object.keys(requiredClaims)]);
  const needed = Object.entries(CLAIMS_BY_SCOPE).filter(([, claims]) => claims.some((claim) => read.has(claim)));
  return [...new Set([...extraScopes, ...needed.map(([scope]) => scope)])];
}
