import { OWN_LOGIN_FLAG } from '../oidc-login.ts';
import { itemsAt, problemsAt, textAt } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { judgeArguments, parseBoolean, splitItems } from '../read/program-arguments.ts';
import { findResource, type Resource } from '../read/read-resources.ts';
import { CLUSTER_CONFIGURATION } from '../read/secret-sources.ts';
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
