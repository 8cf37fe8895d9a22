import { execFile } from 'node:child_process';
import { appendFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { firstCertificate } from '../../activities/pki/certificate-authority.ts';
import { requireServer } from '../../cli/local/temporal-programs.ts';
import { toolPath } from '../../config/tool-paths.mjs';
import { docker, readInside } from '../e2e/harness/docker.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';
import { certify, confidential, logIn, startIdentityProvider } from './identity-provider.ts';

// These tests run in order on one cluster with a single Machine.
beforeAll(requireServer, 40 * 60_000);
const installed = useInstallation('access');
const MINUTE = 60_000;
let cluster = '';
let provider: Awaited<ReturnType<typeof startIdentityProvider>> | undefined;
afterAll(() => provider?.stop());

const slipway = (...args: readonly string[]) => installed().succeed(args);
const fileOf = (name: string) => join(installed().home.root, name);
const machines = async () => (await getMachines(installed(), cluster)).map(({ name }) => name);
const onControlPlane = async (script: string) => readInside((await machines())[0] ?? '', script);
const issue = (name: string, ...flags: readonly string[]) =>
  slipway('get', 'kubeconfig', cluster, '-f', fileOf(name), '--reason', name, ...flags);

/** Runs kubectl with the kubeconfig of this name, and returns its output or its error. */
async function kubectl(name: string, ...args: readonly string[]): Promise<string> {
  const PATH = [fileOf('plugins'), dirname(toolPath('kubectl')), process.env['PATH']].join(delimiter);
  const options = { env: { ...installed().env, PATH, KUBECONFIG: fileOf(name) }, timeout: MINUTE };
  return promisify(execFile)(toolPath('kubectl'), [...args], options).then(({ stdout }) => stdout, String);
}

async function readsSecrets(name: string, namespace = 'kube-system'): Promise<'yes' | 'forbidden' | 'unauthorized'> {
  const output = await kubectl(name, 'get', 'secrets', '-n', namespace, '-o', 'jsonpath={.kind}');
  if (output === 'List') return 'yes';
  if (output.includes('(Forbidden)')) return 'forbidden';
  if (/Unauthorized|provide credentials/.test(output)) return 'unauthorized';
  throw new Error(output);
}

async function listed(name: string) {
  const item = z.looseObject({ id: z.string(), reason: z.string().nullable(), state: z.string() });
  const { items } = z.object({ items: z.array(item) }).parse(JSON.parse(await slipway('access', 'list', cluster, '-o', 'json')));
  return item.parse(items.find(({ reason }) => reason === name));
}

const backUp = async () => (await slipway('backup', 'create', cluster)).trim();
const revoke = async (name: string) => installed().run(['access', 'revoke', cluster, (await listed(name)).id]);

/** Writes the manifest with the tenant "red" and those of `others`, and with a ClusterLogin if `login` is given. */
async function manifest(login?: object, others: readonly (readonly string[])[] = []): Promise<string> {
  const file = await writeManifest(installed(), { cluster, workers: 0 });
  await appendFile(file, await slipway('generate', 'tenant', 'red', '--cluster', cluster, '--admin-group', 'oidc:team-red'));
  for (const tenant of others) await appendFile(file, await slipway('generate', 'tenant', ...tenant, '--cluster', cluster));
  if (login === undefined) return file;
  const { issuerURL, certificateAuthority } = provider ?? {};
  const spec = {
    clusterName: cluster,
    issuerURL,
    certificateAuthority,
    clientID: 'kubernetes',
    extraScopes: ['groups'],
    ...login,
  };
  await appendFile(
    file,
    `---\n${stringify({ apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterLogin', metadata: { name: cluster }, spec })}`,
  );
  return file;
}

/** Logs in with the arguments of the kubeconfig "oidc". A script in place of the plugin oidc-login hands the token to kubectl. */
async function become(user: string): Promise<void> {
  const exec = z.object({ apiVersion: z.string(), args: z.array(z.string()) });
  const { users } = z
    .object({ users: z.tuple([z.object({ user: z.strictObject({ exec }) })]) })
    .parse(parse(await readFile(fileOf('oidc'), 'utf8')));
  const { apiVersion, args } = users[0].user.exec;
  const credential = JSON.stringify({ apiVersion, kind: 'ExecCredential', status: { token: await logIn(user, args) } });
  await mkdir(fileOf('plugins'), { recursive: true });
  await writeFile(fileOf('plugins/kubectl-oidc_login'), `#!/bin/sh\n[ "$1" = get-token ] && echo '${credential}'\n`, { mode: 0o700 });
}

const whoami = (name: string) => kubectl(name, 'auth', 'whoami', '-o', 'jsonpath={.status.userInfo.username} {.status.userInfo.groups}');
const apiServerProcess = () => onControlPlane('pgrep -x kube-apiserver');

test('kubeconfigs that are issued while the cluster is being created work when it is ready', async () => {
  cluster = installed().clusterName('acc');
  const file = await manifest();
  await slipway('apply', '-f', file, '--yes', '--detach');
  await untilTrue('the network', () => issue('admin').then(() => true));
  expect(installed().transcript.at(-1)?.stderr).toContain('gets its rights later');
  await issue('tenant', '--tenant', 'red', '--user', 'ann');
  await slipway('apply', '-f', file, '--yes');
  expect(await readsSecrets('admin')).toBe('yes');
  expect(await whoami('admin')).toBe(`slipway:kubeconfig:${(await listed('admin')).id} ["system:authenticated"]`);
  expect([await readsSecrets('tenant', 'red'), await readsSecrets('tenant')]).toEqual(['yes', 'forbidden']);
});

test("a revoked kubeconfig of an administrator or a tenant's admin loses its rights, and the others keep theirs", async () => {
  await issue('leaver');
  await issue('tenant leaver', '--tenant', 'red');
  expect([await readsSecrets('leaver'), await readsSecrets('tenant leaver', 'red')]).toEqual(['yes', 'yes']);
  expect([(await revoke('leaver')).code, (await revoke('tenant leaver')).code]).toEqual([0, 0]);
  expect([await readsSecrets('leaver'), await readsSecrets('tenant leaver', 'red')]).toEqual(['forbidden', 'forbidden']);
  expect([await readsSecrets('admin'), await readsSecrets('tenant', 'red')]).toEqual(['yes', 'yes']);
  const table = await slipway('access', 'list', cluster);
  note(table);
  expect(table).toMatch(/ tenant red +ann +owner \(\S+@\S+\) .* UTC +Active +tenant\n.* admin .* Revoked +leaver\n/);
});

test('a kubeconfig for a user has the rights that the owner binds to its names, and loses them when it is revoked', async () => {
  await issue('ada', '--user', 'ada', '--group', 'readers');
  await issue('ada again', '--user', 'ada');
  expect([await whoami('ada'), await readsSecrets('ada')]).toEqual(['ada ["readers","system:authenticated"]', 'forbidden']);
  await kubectl('admin', 'create', 'rolebinding', 'ada', '-n', 'kube-system', '--clusterrole=admin', '--user=ada');
  await kubectl('admin', 'create', 'rolebinding', 'readers', '-n', 'default', '--clusterrole=admin', '--group=readers');
  const reads = async (name: string) => [await readsSecrets(name), await readsSecrets(name, 'default')];
  expect([await reads('ada'), await reads('ada again')]).toEqual([
    ['yes', 'yes'],
    ['yes', 'forbidden'],
  ]);
  expect(await kubectl('ada again', 'get', 'secrets', '--as=ada', '--as-group=readers')).toContain('cannot impersonate');
  expect((await revoke('ada')).code).toBe(0);
  expect([await reads('ada'), await reads('ada again')]).toEqual([
    ['forbidden', 'forbidden'],
    ['yes', 'forbidden'],
  ]);
});

test('a user who is removed loses the kubeconfigs that she has fetched, also that of an open backup', async () => {
  await slipway('user', 'add', 'anna', '-f', fileOf('anna.toml'));
  const env = { SLIPWAY_HOME: fileOf('anna'), TEMPORAL_CONFIG_FILE: fileOf('anna.toml') };
  await installed().succeed(['get', 'kubeconfig', cluster, '-f', fileOf('of anna')], { env });
  await backUp();
  await installed().succeed(['backup', 'open', cluster, '-f', fileOf('backup of anna')], { env });
  expect([await readsSecrets('of anna'), await readsSecrets('backup of anna')]).toEqual(['yes', 'yes']);
  note(await slipway('access', 'list', cluster));
  await slipway('user', 'remove', 'anna');
  expect([await readsSecrets('of anna'), await readsSecrets('admin')]).toEqual(['forbidden', 'yes']);
  await expect(readsSecrets('backup of anna')).rejects.toThrow('refused');
});

/** Returns whether members of the groups "one" and "two", and the kubeconfig "blue", can read the Secrets of the tenant "blue". */
async function readersOfBlue(): Promise<readonly boolean[]> {
  const asks = ['oidc:one', 'oidc:two'].map((group) =>
    kubectl('admin', 'auth', 'can-i', 'get', 'secrets', '-n', 'blue', '--as=x', `--as-group=${group}`),
  );
  return [...(await Promise.all(asks)).map((answer) => answer === 'yes\n'), (await readsSecrets('blue', 'blue')) === 'yes'];
}

test('what leaves a tenant or the manifest loses its access and keeps its data, also in a recovery from before that', async () => {
  const apply = async (...others: readonly (readonly string[])[]) =>
    installed().run(['apply', '-f', await manifest(undefined, others), '--yes']);
  await apply(['blue', '--admin-group', 'oidc:one', '--admin-group', 'oidc:two']);
  await issue('blue', '--tenant', 'blue', '--user', 'bea');
  await kubectl('blue', 'create', 'secret', 'generic', 'data', '-n', 'blue');
  expect(await readersOfBlue()).toEqual([true, true, true]);
  const id = await backUp();
  await apply(['blue', '--admin-group', 'oidc:two']);
  expect(await readersOfBlue()).toEqual([false, true, true]);
  const { code, stdout, stderr } = await apply();
  note(stdout + stderr);
  expect([code, stdout + stderr]).toEqual([0, expect.stringContaining('tenant blue leaves')]);
  expect([await readersOfBlue(), (await listed('blue')).state]).toEqual([[false, false, false], 'Revoked']);

  await slipway('recover', `cluster/${cluster}`, '--backup', id, '--yes');
  note(installed().transcript.at(-1)?.stderr ?? '');
  expect(await readersOfBlue()).toEqual([false, false, false]);
  const left = await kubectl('admin', 'get', 'secrets,networkpolicies,resourcequotas', '-n', 'blue', '-o', 'name');
  expect(left).toBe('secret/data\nnetworkpolicy.networking.k8s.io/tenant\nresourcequota/tenant\n');
  await apply(['blue', '--admin-group', 'oidc:one']);
  expect(await readersOfBlue()).toEqual([true, false, false]);
});

test('a revocation while the API server does not answer reports no success, and is completed later', async () => {
  await issue('away');
  const pid = await apiServerProcess();
  await onControlPlane(`kill -STOP ${pid}`);
  const { code, stderr } = await revoke('away');
  const { state } = await listed('away');
  await onControlPlane(`kill -CONT ${pid}`);
  note(stderr);
  expect([code, state]).toEqual([50, 'Revoking']);
  await untilTrue('the revocation', async () => (await listed('away')).state === 'Revoked', { everyMs: 3_000 });
  expect(await readsSecrets('away')).toBe('forbidden');
});

test("a ClusterLogin is added without a new Machine, and the provider's group administers the tenant", async () => {
  const before = await machines();
  const { NetworkSettings } = await docker.getContainer(before[0] ?? '').inspect();
  const gateway = Object.values(NetworkSettings.Networks)[0]?.Gateway ?? '';
  provider = await startIdentityProvider(gateway, { ada: ['team-red'], bob: ['system:masters'] });
  const plan = await installed().run(['plan', '-f', await manifest({})]);
  note(plan.stdout);
  expect(plan.stdout).toContain('API servers that had none restart');
  await slipway('apply', '-f', await manifest({}), '--yes');
  expect(await machines()).toEqual(before);
  await issue('oidc', '--oidc');
  await become('bob');
  expect(await whoami('oidc')).toBe('oidc:bob ["oidc:system:masters","system:authenticated"]');
  expect(await readsSecrets('oidc', 'red')).toBe('forbidden');
  await become('ada');
  expect([await readsSecrets('oidc', 'red'), await readsSecrets('oidc')]).toEqual(['yes', 'forbidden']);
});

const byEmail = { ...confidential, usernameClaim: 'email', usernamePrefix: 'staff:', requiredClaims: { sub: 'ada' } };

test('a client with a secret, a claim that needs a scope and a required claim take effect without a restart of the API server', async () => {
  const pid = await apiServerProcess();
  await slipway('apply', '-f', await manifest(byEmail), '--yes');
  await issue('oidc', '--oidc');
  await become('bob');
  expect(await readsSecrets('oidc')).toBe('unauthorized');
  await become('ada');
  expect(await whoami('oidc')).toMatch(/^staff:ada@example.com /);
  expect(await apiServerProcess()).toBe(pid);
});

test('if the API server cannot trust the provider, the apply fails and the earlier login stays', async () => {
  const wrong = await manifest({ certificateAuthority: firstCertificate(certify('127.0.0.1')) });
  const { code, stderr } = await installed().run(['apply', '-f', wrong, '--yes', '--on-failure', 'block']);
  note(stderr);
  expect([code, stderr]).toEqual([30, expect.stringMatching(/has not accepted the ClusterLogin.*x509/s)]);
  expect(await whoami('oidc')).toMatch(/^staff:ada@example.com /);
  expect(await onControlPlane('cat /etc/kubernetes/pki/authentication.yaml')).toContain('staff:');
  await slipway('apply', '-f', await manifest(byEmail), '--yes');
});

const untilLoggedIn = () =>
  untilTrue('the API server to have fetched the keys of the provider', async () => (await whoami('oidc')).startsWith('staff:ada'), {
    everyMs: 2_000,
    timeoutMs: 2 * MINUTE,
  });

test('a control plane that joins later has the login', async () => {
  const before = await machines();
  await slipway('rollout', 'restart', `kubeadmcontrolplane/${cluster}-control-plane`, '--yes');
  expect(await machines()).not.toContain(before[0]);
  await untilLoggedIn();
});

test('after a recovery from an older backup, revoked kubeconfigs stay revoked, and newer ones and the login work', async () => {
  await issue('older');
  const id = await backUp();
  await issue('newer');
  await issue('newer tenant', '--tenant', 'red');
  expect([(await revoke('older')).code, (await revoke('tenant')).code]).toEqual([0, 0]);
  await slipway('recover', `cluster/${cluster}`, '--backup', id, '--yes');
  expect([await readsSecrets('older'), await readsSecrets('tenant', 'red')]).toEqual(['forbidden', 'forbidden']);
  expect([await readsSecrets('newer'), await readsSecrets('newer tenant', 'red')]).toEqual(['yes', 'yes']);
  await untilLoggedIn();
});

test('without the ClusterLogin, tokens are refused and the Machine stays', async () => {
  const before = await machines();
  await slipway('apply', '-f', await manifest(), '--yes');
  await untilTrue("the API server's cache of tokens to expire", async () => (await readsSecrets('oidc', 'red')) === 'unauthorized');
  expect(await machines()).toEqual(before);
});

test("emptying kubeadm's binding locks out an earlier release's kubeconfig, but Slipway too", async () => {
  // Earlier releases issued certificates with exactly these names.
  await issue('earlier', '--user', 'kubernetes-admin', '--group', 'kubeadm:cluster-admins');
  expect(await readsSecrets('earlier')).toBe('yes');
  const binding = ['clusterrolebinding', 'kubeadm:cluster-admins'];
  await kubectl('admin', 'patch', ...binding, '-p', '{"subjects":null}');
  expect([await readsSecrets('earlier'), await readsSecrets('admin')]).toEqual(['forbidden', 'yes']);
  expect((await revoke('newer')).code).toBe(50);
  await kubectl('admin', 'set', 'subject', ...binding, '--group', 'kubeadm:cluster-admins');
  expect((await revoke('newer')).code).toBe(0);
});

test("renaming a tenant's group locks out its kubeconfigs of earlier releases", async () => {
  await issue('earlier tenant', '--user', 'ann', '--group', 'slipway:tenant:red');
  expect(await readsSecrets('earlier tenant', 'red')).toBe('yes');
  const file = await manifest();
  await writeFile(file, (await readFile(file, 'utf8')).replace('slipway:tenant:red', 'nobody'));
  await slipway('apply', '-f', file, '--yes');
  expect([await readsSecrets('earlier tenant', 'red'), await readsSecrets('newer tenant', 'red')]).toEqual(['forbidden', 'forbidden']);
});

test('a clone of the cluster refuses all its kubeconfigs, and keeps none of their bindings', async () => {
  const old = cluster;
  await slipway('delete', 'cluster', old, '--yes');
  cluster = installed().clusterName('new');
  await slipway('recover', `cluster/${cluster}`, '--from', `cluster/${old}`, '--allow-clone', '--yes');
  await issue('clone');
  const bindings = await kubectl('clone', 'get', 'clusterrolebindings,rolebindings', '-A', '-l', 'slipway.dev/kubeconfig', '-o', 'name');
  expect(bindings).toBe(`clusterrolebinding.rbac.authorization.k8s.io/slipway:kubeconfig:${(await listed('clone')).id}\n`);
  const read = async (name: string) =>
    z.looseObject({ clusters: z.tuple([z.looseObject({})]) }).parse(parse(await readFile(fileOf(name), 'utf8')));
  const clusters = [{ ...(await read('clone')).clusters[0], name: `slipway-${old}` }];
  await writeFile(fileOf('earlier'), stringify({ ...(await read('earlier')), clusters }));
  expect(await readsSecrets('earlier')).toBe('unauthorized');
});
