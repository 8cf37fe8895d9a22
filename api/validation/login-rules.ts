import { OWN_LOGIN_FLAG } from '../oidc-login.ts';
import { itemsAt, problemsAt, textAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { judgeArguments, parseBoolean, splitItems } from '../read/program-arguments.ts';
import { findResource, type Resource } from '../read/read-resources.ts';
import { CLUSTER_CONFIGURATION } from '../read/secret-sources.ts';
import { notUsed } from './warning.ts';
import type { Wrong } from './wrong.ts';

const ISSUER = ['spec', 'issuerURL'];

const SAME_ISSUER: Wrong = {
  reason: 'Forbidden',
  message: 'kube-apiserver does not start if the ClusterLogin has the issuer of its service accounts',
  expected: "use the identity provider's URL as issuerURL",
};

const switchesOff = (gate: string): boolean => {
  const [name, value = ''] = gate.split('=').map((part) => part.trim());
  return name === 'StructuredAuthenticationConfiguration' && parseBoolean(value) === false;
};

/** Refuses what would keep an API server with the AuthenticationConfiguration of a ClusterLogin from starting. */
export const checkLoginRules = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const document = findResource(resources, 'ClusterLogin')?.document;
  if (document === undefined) return [];
  const issuer = textAt(document, ISSUER) ?? '';
  return [
    ...problemsAt(document, ISSUER, issuer.startsWith('https://kubernetes.default.svc.') ? SAME_ISSUER : undefined),
    ...judgeArguments(resources, ({ name, value }, { program }) => {
      if (program !== 'kube-apiserver') return undefined;
      if (name === 'service-account-issuer' && value === issuer) return SAME_ISSUER;
      if (!OWN_LOGIN_FLAG.test(name) && !(name === 'feature-gates' && splitItems(value).some(switchesOff))) return undefined;
      return {
        reason: 'Forbidden',
        message: `--${name} conflicts with the ClusterLogin, for which Slipway sets --authentication-config`,
        expected: 'keep one of them',
      };
    }),
  ];
};

const NOT_PROXIED: Wrong = {
  reason: 'Not used',
  message: "API servers connect to the ClusterLogin's provider directly, not through this proxy",
  expected: "if they need it, set HTTPS_PROXY and NO_PROXY in the API server's extraEnvs; otherwise add the provider to noProxy",
};

/** Warns if the manifest's proxy would apply to the identity provider, but API servers have none. */
export const findUnproxiedIssuer = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const host = URL.parse(findResource(resources, 'ClusterLogin')?.manifest?.spec.issuerURL ?? '')?.hostname;
  const egress = findResource(resources, 'ClusterEgress');
  const proxy = egress?.manifest?.spec.proxy;
  const controlPlane = findResource(resources, 'KubeadmControlPlane')?.document;
  if (host === undefined || egress === undefined || proxy === undefined || controlPlane === undefined) return [];
  const variables = [...CLUSTER_CONFIGURATION, 'apiServer', 'extraEnvs'];
  const hasProxy = itemsAt(controlPlane, variables).some((_item, index) =>
    /^https_proxy$/i.test(textAt(controlPlane, [...variables, index, 'name']) ?? ''),
  );
  const isDirect = (proxy.noProxy ?? []).some((entry) => `.${host}`.endsWith(`.${entry.toLowerCase().replace(/^\*?\.|:\d+$/g, '')}`));
  return problemsAt(egress.document, ['spec', 'proxy', 'url'], hasProxy || isDirect ? undefined : NOT_PROXIED);
};

/** Matches a path such as realm_access.roles, but no URL, which some providers use as the name of a claim. */
const NESTED_CLAIM = /^[\w$-]+\.[\w.[\]-]+$/;
const NESTED = notUsed(
  'API servers take this as the name of one claim, and do not look inside a claim',
  'let the provider write the value into a claim of its own; in Keycloak, add a mapper to the ID token',
);
const NO_TEXT: Wrong = {
  message: 'API servers refuse every token in which this claim is a list or a boolean, as it usually is',
  expected: 'leave it out; to admit only a group, bind rights only to that group',
};
const ANY_TENANT: Wrong = {
  message: "Microsoft's tokens name their tenant as the issuer, so no login would work",
  expected: 'write "https://login.microsoftonline.com/TENANT-ID/v2.0"',
};

const GOOGLE = 'https://accounts.google.com';
const OF_GOOGLE = {
  issuer: { message: "is not the issuer of Google's tokens, so no login would work", expected: `write "${GOOGLE}"` },
  secret: { reason: 'Not found', message: "Google gives kubectl no token without the client's secret", expected: 'add clientSecret' },
  scope: { message: 'Google refuses a login that asks for the scope groups', expected: 'leave it out' },
  domain: {
    reason: 'Insecure',
    message: 'API servers accept Google accounts of any domain',
    expected: 'add requiredClaims: {hd: YOUR-DOMAIN}',
  },
} as const satisfies Record<string, Wrong>;

/** Warns of a ClusterLogin that API servers accept, but with which logins would fail or admit too many people. */
export const findLoginSlips = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const login = findResource(resources, 'ClusterLogin');
  if (login?.manifest === undefined) return [];
  const { issuerURL, clientSecret, usernameClaim = '', groupsClaim = '', requiredClaims = {}, extraScopes = [] } = login.manifest.spec;
  const warnIf = (applies: boolean, path: Path, wrong: Wrong) => problemsAt(login.document, ['spec', ...path], applies ? wrong : undefined);
  const isGoogle = URL.parse(issuerURL)?.origin === GOOGLE;
  const required = Object.keys(requiredClaims);
  return [
    ...warnIf(NESTED_CLAIM.test(usernameClaim), ['usernameClaim'], NESTED),
    ...warnIf(NESTED_CLAIM.test(groupsClaim), ['groupsClaim'], NESTED),
    ...required.flatMap((claim) => [
      ...warnIf(NESTED_CLAIM.test(claim), ['requiredClaims', claim], NESTED),
      ...warnIf(['email_verified', 'groups', 'roles', 'amr'].includes(claim), ['requiredClaims', claim], NO_TEXT),
    ]),
    ...warnIf(/^https:\/\/login\.microsoftonline\.com\/(common|organizations|consumers)(\/|$)/.test(issuerURL), ['issuerURL'], ANY_TENANT),
    ...warnIf(isGoogle && issuerURL !== GOOGLE, ['issuerURL'], OF_GOOGLE.issuer),
    ...warnIf(isGoogle && clientSecret === undefined, ['clientSecret'], OF_GOOGLE.secret),
    ...warnIf(isGoogle && extraScopes.includes('groups'), ['extraScopes'], OF_GOOGLE.scope),
    ...warnIf(isGoogle && required.length === 0, ['requiredClaims'], OF_GOOGLE.domain),
  ];
};
