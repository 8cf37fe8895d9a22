import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { compareDesired } from '../../../api/compare/compare-desired.ts';
import { parseLogin } from '../../../api/read/repository-login.ts';
import { collectSecrets } from '../../../api/secrets/map-secrets.ts';
import type { SecretValue } from '../../../api/secrets/secret-value.ts';
import { listOwnPlaces, proxyVariables } from '../../../domain/hosts/system/proxy.ts';
import { renderForRuntime, renderForSystem } from '../../../domain/hosts/render-egress.ts';
import { parseFields, parseGoodFields, problemsOf } from './support/parse-good.ts';
import { makeManifest } from './support/small-manifest.ts';

const login = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login' }, stringData: { username: 'ada', password: 'hush' } };
const credentialsSecret = { name: 'login' };
const url = 'http://proxy.example:3128';

const manifestWith = (spec: object) => [
  ...makeManifest(),
  { apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterEgress', metadata: { name: 'demo' }, spec: { clusterName: 'demo', ...spec } },
  login,
];
const clusterWith = (spec: object) => parseGoodFields(manifestWith(spec)).cluster;
const text = (value: SecretValue): string => ('plain' in value ? value.plain : '');
const revealed = { text, login: (value: SecretValue) => parseLogin(text(value)) };

test.for<readonly [object, RegExp]>([
  [{ proxy: { url: 'proxy.example:3128' } }, /proxy\.url: .*not a valid address/],
  [{ proxy: { url: 'http://ada:hush@proxy.example' } }, /must not hold a login/],
  [{ proxy: { url: 'ada:hush@proxy.example:3128' } }, /credentialsSecret/],
  [{ proxy: { url: 'http://ada:hush/ #@proxy.example' } }, /credentialsSecret/],
  [{ proxy: 'ada:hush@proxy.example' }, /must be a map/],
  [{ registries: [{ host: 'hush@a.example' }] }, /credentialsSecret/],
  [{ registries: [{ host: 'a.example', mirrors: ['https://m.example?key=hush'] }] }, /not a valid address/],
  [{ proxy: { url, noProxy: ['a.example,b.example'] } }, /noProxy\[0\]/],
  [{ caSecret: credentialsSecret }, /no certificate in its key ca\.crt/],
  [{ caSecret: { name: 'absent' } }, /no Secret of this name/],
  [{ registries: [{ host: 'https://a.example' }] }, /not the host of a registry/],
  [{ registries: [{ host: '../a' }] }, /not the host of a registry/],
  [{ registries: [{ host: 'a.example' }, { host: 'A.example' }] }, /registries\[1\]/],
  [{ registries: [{ host: '*', credentialsSecret }] }, /would apply to every registry/],
])('a ClusterEgress with %j is refused', ([spec, problem]) => {
  const problems = problemsOf(parseFields(manifestWith(spec)));
  expect(problems).toEqual([expect.stringMatching(problem)]);
  expect(problems.join()).not.toContain('hush');
});

test('another spelling or order of a ClusterEgress is the same', () => {
  const registries = [{ host: 'a.example', mirrors: ['https://m.example'] }, { host: 'b.example' }];
  const other = [{ host: 'B.example' }, { host: 'a.example', mirrors: ['https://M.example:443/'] }];
  expect(clusterWith({ proxy: { url: `${url}/`, noProxy: ['z.example', '*.Example.com'] }, registries: other })).toEqual(
    clusterWith({ proxy: { url, noProxy: ['.example.com', 'z.example'] }, registries }),
  );
});

test('logins are secrets, and a change of them replaces no Machine', () => {
  const cluster = clusterWith({ proxy: { url, credentialsSecret }, registries: [{ host: 'a.example', credentialsSecret }] });
  expect(collectSecrets(cluster).map(({ path }) => path)).toEqual(['egress.proxy.credentials', 'egress.registries[a.example].credentials']);
  const changes = compareDesired(clusterWith({}), cluster);
  expect(new Set(changes.map(({ effect }) => effect))).toEqual(new Set(['nodes']));
  expect(JSON.stringify(changes)).not.toContain('hush');
});

test("NO_PROXY has the cluster's networks, domain, endpoint and Machines", () => {
  const own = listOwnPlaces(clusterWith({}).network, { loadBalancerAddress: 'api.example' }, [{ address: '10.0.0.5' }]);
  expect(proxyVariables({ url, noProxy: ['.example.com'] }, undefined, own)['NO_PROXY']).toBe(
    'localhost,127.0.0.1,10.244.0.0/16,10.96.0.0/12,.svc,.cluster.local,api.example,10.0.0.5,.example.com',
  );
});

test("a shell reads any password from the proxy's variables as it was written", async () => {
  const egress = { proxy: { url, noProxy: [], credentials: { plain: '' } }, registries: [] };
  const property = fc.property(fc.string({ minLength: 1 }), (password) => {
    const [file] = renderForSystem(egress, { text, login: () => ({ username: 'ada', password }) }, []);
    const read = execFileSync('sh', ['-c', `${file?.content}printf %s "$HTTPS_PROXY"`], { encoding: 'utf8' });
    expect(decodeURIComponent(new URL(read).password)).toBe(password);
  });
  await fc.assert(property, { numRuns: 30, examples: [[`'"$(id)\n\\`]] });
});

test('a mirror gets the settings of the entry for its own host, and only root reads logins', () => {
  const { egress = { registries: [] } } = clusterWith({
    registries: [
      { host: '*', mirrors: ['https://m.example/v2/cache', 'http://plain.example'] },
      { host: 'm.example', credentialsSecret, insecureSkipVerify: true },
    ],
  });
  const files = renderForRuntime(egress, revealed);
  expect(files.filter(({ content }) => content.includes('hush')).map(({ mode }) => mode)).toEqual(['0600']);
  expect(files.find(({ path }) => path.endsWith('/_default'))?.content).toBe(`[host]
[host."https://m.example/v2/cache"]
capabilities = ["pull", "resolve"]
override_path = true
skip_verify = true
[host."http://plain.example"]
capabilities = ["pull", "resolve"]
`);
});

test("Docker Hub's names count as docker.io, also in several entries", () => {
  const mirrors = ['https://m.example'];
  const plain = clusterWith({ registries: [{ host: 'docker.io', mirrors, credentialsSecret }] });
  expect(clusterWith({ registries: [{ host: 'index.docker.io', mirrors, credentialsSecret }] })).toEqual(plain);
  expect(
    clusterWith({
      registries: [
        { host: 'registry-1.docker.io', credentialsSecret },
        { host: 'docker.io', mirrors },
      ],
    }),
  ).toEqual(plain);
});

test.for<readonly [object, RegExp]>([
  [{ host: '*', mirrors: ['https://m.example/hub/'] }, /"https:..m.example.v2.hub"/],
  [{ host: '*', mirrors: ['https://m.example/v2/hub', 'https://m.example/hub/v2', 'https://m.example/'] }, /^$/],
  [{ host: '*', mirrors: ['https://m.example:5000'] }, /write "m.example:5000"/],
  [{ host: 'quay.io', mirrors: ['https://other.example'], insecureSkipVerify: true }, /not to its mirror/],
  [{ host: 'hub.docker.com', credentialsSecret }, /write "docker.io"/],
  [{ host: 'dockerhub', credentialsSecret }, /a dot or a port/],
])('the registry %j gets the warnings %s', ([entry, expected]) => {
  expect(parseGoodFields(manifestWith({ registries: [entry, { host: 'm.example', credentialsSecret }] })).warnings.join()).toMatch(
    expected,
  );
});
