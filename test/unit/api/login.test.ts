import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { createCertificateAuthority } from '../../../activities/pki/certificate-authority.ts';
import { compareDesired } from '../../../api/compare/compare-desired.ts';
import { listScopes, OIDC_DEFAULTS } from '../../../api/oidc-login.ts';
import { authenticationFile } from '../../../domain/kubeadm/authentication-config.ts';
import { collectSecrets } from '../../../api/secrets/map-secrets.ts';
import { loginHash } from '../../../domain/rollout/published.ts';
import { parseFields, parseGoodFields, problemsOf } from './support/parse-good.ts';
import { makeManifest, set } from './support/small-manifest.ts';

const issuerURL = 'https://login.example.com/staff/';
const authority = await createCertificateAuthority({ commonName: 'login', now: Date.now() });
const own = (kind: string, spec: object) => ({
  apiVersion: 'slipway.dev/v1alpha1',
  kind,
  metadata: { name: 'demo' },
  spec: { clusterName: 'demo', ...spec },
});
const manifestWith = (spec: object, apiServer: object = {}) => [
  ...makeManifest(set('KubeadmControlPlane', 'spec.kubeadmConfigSpec.clusterConfiguration.apiServer', apiServer)),
  own('ClusterLogin', { issuerURL, clientID: 'kubernetes', ...spec }),
];
const clusterWith = (spec: object) => parseGoodFields(manifestWith(spec)).cluster;

test.for<readonly [string, string]>([
  ['issuerURL', 'http://login.example.com'],
  ['issuerURL', 'https://ada@login.example.com'],
  ['issuerURL', 'https://login.example.com?realm=a'],
  ['issuerURL', 'https://login.example.com:70000'],
  ['issuerURL', 'https://kubernetes.default.svc.cluster.local'],
  ['issuerURL', 'https://login.example.com/realms/a/.well-known/openid-configuration'],
  ['issuerURL', 'https://login.example.com/realms/a/protocol/openid-connect/auth'],
  ['issuerURL', 'https://login.example.com/oauth2/v1/authorize'],
  ['clientID', ''],
  ['usernameClaim', ''],
  ['usernamePrefix', ''],
  ['usernamePrefix', '-'],
  ['usernamePrefix', 'slipway:kubeconfig:'],
  ['groupsPrefix', 'sys'],
  ['groupsPrefix', 'system:'],
  ['groupsPrefix', 'kubeadm:'],
  ['certificateAuthority', ''],
  ['certificateAuthority', '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----'],
])('a ClusterLogin with %s %j is refused', ([field, value]) => {
  expect(problemsOf(parseFields(manifestWith({ [field]: value })))).toEqual([expect.stringContaining(`spec.${field}`)]);
});

test("a ClusterLogin's certificateAuthority with a key is refused, and the key is not shown", () => {
  const { certificatePem, privateKeyPem } = authority;
  const problems = problemsOf(parseFields(manifestWith({ certificateAuthority: privateKeyPem + certificatePem })));
  expect(problems).toEqual([expect.stringContaining('without its key')]);
  expect(problems.join()).not.toContain(privateKeyPem.split('\n')[1]?.slice(0, 12));
});

test.for<readonly [Record<string, string>, string]>([
  [{ 'oidc-issuer-url': issuerURL, 'oidc-client-id': 'a' }, '--oidc-client-id conflicts with the ClusterLogin'],
  [{ 'authentication-config': '/etc/kubernetes/pki/own.yaml' }, '--authentication-config conflicts with the ClusterLogin'],
  [{ 'service-account-issuer': issuerURL }, 'the issuer of its service accounts'],
])('the arguments %j are refused beside a ClusterLogin', ([extraArgs, problem]) => {
  expect(problemsOf(parseFields(manifestWith({}, { extraArgs }))).join()).toContain(problem);
});

const warnings = (noProxy: readonly string[], apiServer?: object) =>
  parseGoodFields([...manifestWith({}, apiServer), own('ClusterEgress', { proxy: { url: 'http://proxy.example', noProxy } })]).warnings;

test('a proxy that API servers would not use for the provider is warned of', () => {
  expect(warnings(['ample.com'])).toEqual([expect.stringContaining('not through this proxy')]);
  expect(warnings(['*.example.com'])).toEqual([]);
  expect(warnings([], { extraEnvs: [{ name: 'HTTPS_PROXY', value: 'http://proxy.example' }] })).toEqual([]);
});

test('adding, changing or removing a ClusterLogin replaces no Machine, and its defaults may be written out', () => {
  const { oidc: _oidc, ...without } = clusterWith({});
  const changed = clusterWith({ groupsClaim: 'roles', certificateAuthority: authority.certificatePem });
  const changes = [compareDesired(without, changed), compareDesired(changed, clusterWith({})), compareDesired(changed, without)];
  expect(changes.map((each) => [...new Set(each.map(({ effect }) => effect))])).toEqual([['nodes'], ['nodes'], ['nodes']]);
  expect(clusterWith({ ...OIDC_DEFAULTS, extraScopes: [] })).toEqual(clusterWith({}));
});

test.for([
  ['v1.33.13', 'v1beta1'],
  ['v1.34.4', 'v1'],
])('Kubernetes %s gets an AuthenticationConfiguration of %s', ([version = '', api]) => {
  const claimMappings = { username: { claim: 'sub', prefix: 'oidc:' }, groups: { claim: 'groups', prefix: 'oidc:' } };
  expect(parse(authenticationFile(clusterWith({}).oidc, version).content)).toEqual({
    apiVersion: `apiserver.config.k8s.io/${api}`,
    kind: 'AuthenticationConfiguration',
    jwt: [{ issuer: { url: issuerURL, audiences: ['kubernetes'] }, claimMappings }],
  });
});

const google = { issuerURL: 'https://accounts.google.com', clientSecret: 'hush', requiredClaims: { hd: 'example.com' } };

test.for<readonly [object, RegExp]>([
  [{ groupsClaim: 'realm_access.roles' }, /do not look inside/],
  [{ usernameClaim: 'user.name' }, /do not look inside/],
  [{ groupsClaim: 'https://example.com/groups' }, /^$/],
  [{ requiredClaims: { email_verified: 'true' } }, /a list or a boolean/],
  [{ issuerURL: 'https://login.microsoftonline.com/common/v2.0' }, /TENANT-ID/],
  [google, /^$/],
  [{ issuerURL: google.issuerURL }, /add clientSecret.*add requiredClaims/],
  [{ ...google, issuerURL: `${google.issuerURL}/`, extraScopes: ['groups'] }, /the scope groups.*not the issuer/],
])('a ClusterLogin with %j gets the warnings %s', ([spec, expected]) => {
  expect(parseGoodFields(manifestWith(spec)).warnings.join()).toMatch(expected);
});

test.for<readonly [object, readonly string[]]>([
  [{}, []],
  [{ usernameClaim: 'email' }, ['email']],
  [{ usernameClaim: 'email', extraScopes: ['email', 'groups'] }, ['email', 'groups']],
  [{ usernameClaim: 'preferred_username', requiredClaims: { email: 'a@example.com' } }, ['email', 'profile']],
])('with %j kubectl asks for the scopes %j', ([spec, scopes]) => {
  const { oidc } = clusterWith(spec);
  expect(oidc && listScopes(oidc)).toEqual(scopes);
});

test("API servers get the required claims, and neither they nor a message get the client's secret", () => {
  const [before, after] = [clusterWith(google), clusterWith({ ...google, clientSecret: 'other' })];
  const { content } = authenticationFile(before.oidc, 'v1.34.4');
  expect(parse(content)).toMatchObject({ jwt: [{ claimValidationRules: [{ claim: 'hd', requiredValue: 'example.com' }] }] });
  expect(content).not.toContain('hush');
  expect(collectSecrets(before)).toEqual([{ path: 'oidc.clientSecret', value: { plain: 'hush' } }]);
  expect(compareDesired(before, after)).toMatchObject([{ from: '(hidden)', to: '(hidden)', effect: 'record' }]);
  expect(loginHash(after.oidc)).toBe(loginHash(before.oidc));
  expect(problemsOf(parseFields(manifestWith({ clientSecret: 471_147 })))).toEqual([expect.not.stringContaining('471147')]);
});
