import { execFile, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { definitionOf, encryptionWith, newKey, startBareCluster, type BareCluster } from '../e2e/harness/bare-cluster.ts';
import { findFreePorts } from '../e2e/harness/free-ports.ts';
import { killProcess, requireProcess } from '../e2e/harness/local-processes.ts';
import { untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { toolPath } from '../../config/tool-paths.mjs';
import { webhookKinds } from '../../domain/recovery/webhooks/condition.ts';

const installed = useInstallation('open');
let live: BareCluster;
let backup: readonly string[] = [];

const inHome = (name = ''): string => join(installed().home.root, name);
const named = (apiVersion: string, kind: string, name: string, more: object = {}) => ({ apiVersion, kind, metadata: { name }, ...more });
const open = (...args: readonly string[]) => installed().succeed(['backup', 'open', ...args, '-f', inHome('opened')]);
const kubectl = async (...args: readonly string[]): Promise<string> =>
  (await promisify(execFile)(toolPath('kubectl'), ['--kubeconfig', inHome('opened'), '--cache-dir', inHome('cache'), ...args])).stdout;

const folders = (): readonly string[] => readdirSync(inHome('tmp')).filter((name) => name.startsWith('slipway-backup-'));
const findIds = (program: string, ...args: readonly string[]) =>
  (spawnSync(program, args).stdout.toString().match(/\d+/g) ?? []).map(Number);
const servers = () => findIds('find', '/proc', '-maxdepth', '2', '-name', 'cwd', '-lname', `${inHome('tmp')}/slipway-backup-*`);
const untilClean = () => untilTrue('the end of servers and data', () => folders().length + servers().length === 0, { timeoutMs: 30_000 });

const pieces = [
  'yes',
  'No',
  'y',
  'null',
  '~',
  '0o17',
  '1e3',
  'e3',
  '1:30',
  '2026-01-01',
  '<<',
  '=',
  '---',
  '...',
  '#',
  ': ',
  ' ',
  '\n',
  '\n',
  '\t',
  '\r',
  '\\',
  '"',
  'a',
  '\u0085',
  '\u2028',
  '\u007F',
  '\uFEFF',
  '😀',
];
const texts = [...pieces, ...(await fc.sample(fc.string({ unit: fc.constantFrom(...pieces), maxLength: 5 }), { seed: 1, numRuns: 1500 }))];

beforeAll(async () => {
  live = await startBareCluster();
  await live.apply([definitionOf('Widget'), named('v1', 'Secret', 'db', { stringData: { password: 'hunter2' } })]);
  await live.kubectl('wait', '--for=condition=Established', 'crd', '--all');
  const spec = { texts, keys: Object.fromEntries(pieces.map((key) => [key, 1])), large: 'LARGE', small: 1e-9 };
  await live.apply(JSON.stringify(named('example.test/v1', 'Widget', 'odd', { spec })).replace('"LARGE"', '9007199254740993'));
  await live.kubectl('create', 'job', 'once', '--image=none');
  await live.kubectl('create', 'service', 'nodeport', 'web', '--tcp=80');
  backup = await live.backUp(inHome());
});
afterAll(() => live[Symbol.asyncDispose]());

test("an open backup can be read but not changed, trusts none of its cluster's credentials, and listens on loopback", async () => {
  await open(...backup);
  expect(atob(await kubectl('get', 'secret', 'db', '-o', 'jsonpath={.data.password}'))).toBe('hunter2');
  expect(await kubectl('auth', 'can-i', 'list', 'widgets')).toBe('yes\n');
  await expect(kubectl('delete', 'secret', 'db')).rejects.toThrow('Forbidden');
  await expect(kubectl('get', 'secrets', '--as=system:admin')).rejects.toThrow(/forbidden|unknown/i);
  await kubectl('config', 'set-credentials', 'former', `--token=${live.token}`);
  await expect(kubectl('--user=former', 'get', '--raw', '/api/v1/secrets')).rejects.toThrow('Unauthorized');
  const port = Number((await kubectl('config', 'view', '-o', 'jsonpath={..server}')).split(':').at(-1));
  await expect(fetch(`http://127.0.0.2:${port}`)).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } });
  expect([folders().length, servers().length]).toEqual([1, 2]);
  await installed().succeed(['backup', 'close', 'demo']);
  expect([folders(), servers()]).toEqual([[], []]);
});

test('nothing is left when its time is up, the worker is killed, or everything is', async () => {
  await open(...backup, '--ttl', '1s');
  await untilClean();
  await open(...backup);
  await killProcess(requireProcess(installed().home, 'worker'));
  await untilClean();
  await installed().up();
  await open(...backup);
  const worker = requireProcess(installed().home, 'worker');
  process.kill(worker.pid, 'SIGSTOP');
  for (const pid of findIds('pgrep', '-P', String(worker.pid))) process.kill(pid, 'SIGKILL');
  await killProcess(worker);
  expect(folders()).toHaveLength(1);
  await installed().up();
  expect([folders(), servers()]).toEqual([[], []]);
  await installed().succeed(['backup', 'close', 'demo']);
});

test('kubectl reads from an export exactly what was stored', async () => {
  const before = await live.kubectl('get', 'widget', 'odd', '-o', 'jsonpath={.spec}');
  await live.kubectl('delete', 'widget/odd', 'job/once', 'service/web', 'secret/db');
  const applied = await live.apply(await installed().succeed(['backup', 'export', ...backup]));
  expect(applied.split('\n').filter((line) => !line.startsWith('namespace/'))).toEqual([
    'customresourcedefinition.apiextensions.k8s.io/widgets.example.test configured',
    'secret/db created',
    'service/web created',
    'job.batch/once created',
    'widget.example.test/odd created',
    '',
  ]);
  const after = await live.kubectl('get', 'widget', 'odd', '-o', 'jsonpath={.spec}');
  expect(JSON.parse(after)).toEqual(JSON.parse(before));
  expect(after).toContain('9007199254740993');
});

test.for([
  ['another key', newKey(), /secrets cannot be read/],
  [
    'a key in a KMS',
    { kms: { apiVersion: 'v2', name: 'vault', endpoint: 'unix://none' } },
    /secrets cannot be read: their key is in a KMS/,
  ],
] as const)('with %s, Secrets are named as unreadable, and the rest is exported', async ([, provider, words]) => {
  const exported = await installed().run(['backup', 'export', ...(await live.backUp(inHome(), { encryption: encryptionWith(provider) }))]);
  expect(exported).toMatchObject({ code: 50, stdout: expect.stringContaining('kind: Widget'), stderr: expect.stringMatching(words) });
});

test('a wrong key, a missing version, an unknown kind and a cluster that is gone are refused', async () => {
  const older = await live.backUp(inHome(), { kubernetesVersion: 'v1.35.0' });
  for (const [args, code, words] of [
    [['open', ...backup.slice(0, 2)], 60, 'encrypted with backup key'],
    [['open', ...older], 22, 'setup --only kube-apiserver --kubernetes-version v1.35.0'],
    [['export', ...backup, '--kind', 'svc,gadget'], 11, 'no kind gadget'],
    [['export', ...backup, '-n', 'shpo'], 11, 'no such object'],
    [['export', ...backup, '-n', ''], 2, 'with a value'],
    [['diff', ...backup], 11, 'is gone'],
  ] as const) {
    expect(await installed().run(['backup', ...args])).toMatchObject({ code, stdout: '', stderr: expect.stringContaining(words) });
  }
  expect(folders()).toEqual([]);
});

test('large objects are exported up to the limit, also from an etcd that is full', async () => {
  await live.fill('some', 12, () => randomBytes(600_000).toString('base64'));
  await live.fill('more', 20, () => randomBytes(600_000).toString('base64'));
  expect((await live.raiseAlarm()).ok).toBe(true);
  const large = ['backup', 'export', ...(await live.backUp(inHome())), '--kind', 'cm'];
  expect((await installed().succeed([...large, '-n', 'some'])).match(/^kind: ConfigMap$/gm)).toHaveLength(12);
  expect(await installed().run(large)).toMatchObject({ code: 13, stdout: '', stderr: expect.stringContaining('more than 16 MiB') });
});

test('the server calls no webhook, aggregated API, identity provider or kubelet', async () => {
  const [port = 0] = await findFreePorts(1);
  const url = `https://127.0.0.1:${port}`;
  let calls = 0;
  await using listener = createServer((socket) => void (socket.destroy() && (calls += 1))).listen(port, '127.0.0.1');
  await once(listener, 'listening');
  const calling = await backUpCallers(url, port);
  // The cluster's own API server has called, so the listener would notice the backup's.
  expect(calls).toBeGreaterThan(0);
  await delay(500);
  calls = 0;
  await open(...calling);
  for (const path of ['/apis/metrics.example.test/v1', '/apis/example.test/v2/widgets', '/api/v1/nodes/near/proxy/logs']) {
    await expect(kubectl('get', '--raw', path)).rejects.toThrow('Error from server');
  }
  const { code, stderr } = await installed().run(['backup', 'export', ...calling]);
  expect([code, stderr]).toEqual([
    50,
    expect.stringMatching(/aggregated APIs: metrics[^]*widgets.example.test cannot be read: they need their/),
  ]);
  // An API server asks its identity provider every ten seconds.
  await delay(11_000);
  expect(calls).toBe(0);
});

async function backUpCallers(url: string, port: number): Promise<readonly string[]> {
  await using cluster = await startBareCluster();
  await cluster.apply([definitionOf('Widget')]);
  await cluster.kubectl('wait', '--for=condition=Established', 'crd', '--all');
  const rules = [{ apiGroups: ['*'], apiVersions: ['*'], operations: ['*'], resources: ['*/*'] }];
  const webhooks = [{ name: 'all.example.test', clientConfig: { url }, rules, sideEffects: 'None', admissionReviewVersions: ['v1'] }];
  const api = { group: 'metrics.example.test', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1, insecureSkipTLSVerify: true };
  const status = { addresses: [{ type: 'Hostname', address: 'localhost' }], daemonEndpoints: { kubeletEndpoint: { Port: port } } };
  const conversion = { strategy: 'Webhook', webhook: { clientConfig: { url }, conversionReviewVersions: ['v1'] } };
  await cluster.apply([
    named('example.test/v1', 'Widget', 'old'),
    definitionOf('Widget', { served: ['v1', 'v2'], conversion }),
    named('v1', 'Node', 'near', { status }),
    named('v1', 'Service', 'metrics', { spec: { type: 'ExternalName', externalName: 'localhost' } }),
    named('apiregistration.k8s.io/v1', 'APIService', `v1.${api.group}`, {
      spec: { ...api, service: { namespace: 'default', name: 'metrics', port } },
    }),
    ...webhookKinds.map((kind) => named('admissionregistration.k8s.io/v1', kind, 'all', { webhooks })),
  ]);
  return await cluster.backUp(inHome(), { flags: [`--oidc-issuer-url=${url}`, '--oidc-client-id=a'] });
}
