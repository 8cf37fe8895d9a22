import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { createCertificateAuthority } from '../../../activities/pki/certificate-authority.ts';
import { compareDesired } from '../../../api/compare/compare-desired.ts';
import { OIDC_DEFAULTS } from '../../../api/oidc-login.ts';
import { authenticationFile } from '../../../domain/kubeadm/authentication-config.ts';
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
