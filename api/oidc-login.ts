/** How people log in to a cluster through an OpenID Connect provider. It holds no secret. */
export type OidcLogin = {
  readonly issuerURL: string;
  readonly clientID: string;
  /** PEM certificates that the provider's certificate is checked with. Undefined: those of the system. */
  readonly certificateAuthority?: string;
  readonly usernameClaim: string;
  readonly usernamePrefix: string;
  readonly groupsClaim: string;
  readonly groupsPrefix: string;
  /** Scopes that kubectl asks for besides "openid". API servers do not use them. */
  readonly extraScopes?: readonly string[];
};

export const OIDC_DEFAULTS = { usernameClaim: 'sub', usernamePrefix: 'oidc:', groupsClaim: 'groups', groupsPrefix: 'oidc:' } as const;

/** Matches the API server's flags that cannot be combined with Slipway's AuthenticationConfiguration. */
export const OWN_LOGIN_FLAG = /^(oidc-|authentication-config$)/;
