import { once } from 'node:events';
import { appendFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { etcdctl } from '../../activities/etcd/etcdctl.ts';
import { versions } from '../../api/versions.mjs';
import { definitionOf } from '../e2e/harness/bare-cluster.ts';
import { readInside } from '../e2e/harness/docker.ts';
import { findFreePorts } from '../e2e/harness/free-ports.ts';
import { kubectlFor, type Kubectl } from '../e2e/harness/kubectl.ts';
import { ofVersion, writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { until, untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';
import { deprecatedUseScript } from '../../domain/kubeadm/upgrade-scripts.ts';
import { releaseBefore } from '../../api/kubernetes-releases.mjs';

const [metricsPort, noticePort] = await findFreePorts(2);
const installed = useInstallation('look', {
  SLIPWAY_METRICS_ADDRESS: `127.0.0.1:${metricsPort}`,
  SLIPWAY_WEBHOOK_URL: `http://127.0.0.1:${noticePort}`,
});
const cluster = 'e2e-look';
const [older, newer] = [releaseBefore, versions.kubernetes];
let kubectl: Kubectl;
let [machine, backup] = ['', ''];

const inShop = (apiVersion: string, kind: string, name: string, more: object) => ({
  apiVersion,
  kind,
  metadata: { name, namespace: 'shop' },
  ...more,
});
const asList = (...items: readonly object[]): string => JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
const metrics = async () => (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
const describe = async (): Promise<string> => installed().succeed(['describe', 'cluster', cluster, '-o', 'json']);

async function apply(manifest: string): Promise<string> {
  const file = join(installed().home.root, 'objects.yaml');
  await writeFile(file, manifest);
  return kubectl('apply', '-f', file);
}

async function write(version: string, extraArgs: Readonly<Record<string, string>> = {}): Promise<string> {
  const spec = {
    ...ofVersion(version),
    KubeadmControlPlane: { version, 'kubeadmConfigSpec.clusterConfiguration.apiServer.extraArgs': extraArgs },
  };
  const file = await writeManifest(installed(), { cluster, workers: 0, spec });
  const schedule = { clusterName: cluster, schedule: '0 0 29 2 *', drillEvery: '168h' };
  await appendFile(
    file,
    `---\n${JSON.stringify({ apiVersion: 'slipway.dev/v1alpha1', kind: 'BackupSchedule', metadata: { name: cluster }, spec: schedule })}`,
  );
  return file;
}

async function slipway(...args: readonly string[]) {
  const { code, stdout, stderr } = await installed().run(args);
  note(`slipway ${args.join(' ')}\n${stdout.slice(0, 2000)}${stderr.slice(-3000)}`);
  return { code, stdout, stderr: stderr.replaceAll(/\s+/g, ' ') };
}

const [labels, storage] = [{ app: 'shop' }, { storageClassName: 'kept', accessModes: ['ReadWriteOnce'] }];
const pod = {
  tolerations: [{ key: 'node-role.kubernetes.io/control-plane' }],
  containers: [
    {
      name: 'probe',
      image: `slipway.dev/probe:${versions.probe}`,
      envFrom: [{ secretRef: { name: 'db' } }],
      volumeMounts: [{ name: 'data', mountPath: '/data' }],
    },
  ],
  volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
};
const shop = asList(
  { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } },
  inShop('v1', 'Secret', 'db', { stringData: { PASSWORD: 'hunter2' } }),
  inShop('example.test/v1', 'Widget', 'blue', { spec: { size: 3 } }),
  inShop('v1', 'PersistentVolume', 'kept', {
    spec: { ...storage, capacity: { storage: '1Gi' }, hostPath: { path: '/var/kept', type: 'DirectoryOrCreate' } },
  }),
  inShop('v1', 'PersistentVolumeClaim', 'data', { spec: { ...storage, resources: { requests: { storage: '1Gi' } } } }),
  inShop('v1', 'Service', 'web', { spec: { selector: labels, ports: [{ port: 443 }] } }),
  inShop('apps/v1', 'Deployment', 'web', { spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } } }),
);

test('a deleted Namespace comes back with its data, and later writes elsewhere stay', async () => {
  await installed().succeed(['apply', '--yes', '-f', await write(older)]);
  kubectl = await kubectlFor(installed(), cluster);
  machine = (await getMachines(installed(), cluster))[0]?.name ?? '';
  await apply(asList(definitionOf('Widget')));
  await kubectl('create', 'secret', 'generic', 'other', '--from-literal=word=earlier');
  await apply(shop);
  await kubectl('-n', 'shop', 'rollout', 'status', 'deployment/web');
  await readInside(machine, 'echo orders >/proc/$(pgrep -x probe)/root/data/file');
  backup = (await installed().succeed(['backup', 'create', cluster])).trim();
  expect(await slipway('backup', 'diff', cluster)).toMatchObject({ code: 0, stdout: '' });

  await kubectl('delete', 'namespace', 'shop');
  await kubectl('create', 'configmap', 'since');
  await kubectl('patch', 'secret', 'other', '-p', '{"stringData":{"word":"later"}}');
  const since = ['changed default secrets/other data.word', 'added default configmaps/since'];
  const diff = async () => (await slipway('backup', 'diff', cluster)).stdout.trim().replaceAll(/ +/g, ' ').split('\n').slice(1);
  const lost = ['secrets/db', 'persistentvolumeclaims/data', 'services/web', 'deployments.apps/web', 'widgets.example.test/blue'];
  expect(await diff()).toEqual(['deleted namespaces/shop', ...lost.map((name) => `deleted shop ${name}`), ...since]);

  const exported = await slipway('backup', 'export', cluster, backup, '-n', 'shop', '--reason', 'deleted by mistake');
  expect(exported).toMatchObject({ code: 0, stderr: expect.stringContaining('volume kept of claim shop/data is Released') });
  await apply(exported.stdout);
  await kubectl('-n', 'shop', 'rollout', 'status', 'deployment/web');
  expect(await readInside(machine, 'cd /proc/$(pgrep -x probe); cat root/data/file environ')).toMatch(/^orders\n.*PASSWORD=hunter2/);
  await apply(exported.stdout);
  await kubectl('wait', '--for=jsonpath={.spec.claimRef.uid}', 'pv/kept');
  expect(await kubectl('-n', 'shop', 'get', 'pvc', 'data', '-o', 'jsonpath={.status.phase}')).toBe('Bound');
  expect(await diff()).toEqual(since);
  expect((await slipway('history', 'cluster', cluster, '-o', 'wide')).stdout).toMatch(/backup export.*deleted by mistake/);
});

test('a scheduled backup is drilled, and an object that cannot be read sends a notice', async () => {
  const notices: string[] = [];
  await using receiver = createServer((request, answer) => void text(request).then((body) => answer.end(String(notices.push(body)))));
  await once(receiver.listen(noticePort, '127.0.0.1'), 'listening');
  await installed().succeed(['backup', 'schedule', cluster, '--trigger']);
  note(
    await until('the metric', async () => /^slipway_drill_passed_timestamp_seconds\{.*e2e-look.* \d{10}$/m.exec(await metrics())?.[0], {
      timeoutMs: 120_000,
      everyMs: 1000,
    }),
  );
  expect(await describe()).toContain('a drill last passed at');

  await readInside(machine, `${etcdctl} put /registry/secrets/default/lost k8s:enc:secretbox:v1:key-9:unreadable`);
  await installed().succeed(['backup', 'create', cluster]);
  await readInside(machine, `${etcdctl} del /registry/secrets/default/lost`);
  expect(await slipway('backup', 'drill', cluster)).toMatchObject({ code: 60, stderr: expect.stringContaining('secrets cannot be read') });
  await untilTrue('the notice', () => notices.some((body) => body.includes('DrillFailed')), { timeoutMs: 30_000 });
  expect(await describe()).toContain('DrillFailed');
  await installed().succeed(['backup', 'create', cluster]);
  expect((await slipway('backup', 'drill', cluster)).code).toBe(0);
  expect(await describe()).not.toContain('DrillFailed');
});

test('the plan of an upgrade warns of a webhook and of marks by hand, and can rehearse', async () => {
  await kubectl('label', 'node', machine, 'disk=ssd');
  await kubectl('taint', 'node', machine, 'slow=yes:PreferNoSchedule');
  const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }];
  const clientConfig = { service: { namespace: 'shop', name: 'web' } };
  const webhooks = [{ name: 'pods.example.test', clientConfig, rules, sideEffects: 'None', admissionReviewVersions: ['v1'] }];
  await apply(asList(inShop('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', 'guard', { webhooks })));
  const before = await installed().succeed(['backup', 'list', cluster, '-o', 'name']);
  const { code, stderr } = await slipway('plan', '--rehearse', '-f', await write(newer));
  await kubectl('delete', 'validatingwebhookconfiguration', 'guard');
  expect(stderr).toContain(`webhook pods.example.test fails closed on system Pods, and loses its last Pod when ${machine} is drained`);
  expect(stderr).toContain('by hand: label disk=ssd, taint slow:PreferNoSchedule.');
  expect([code, stderr]).toEqual([1, expect.stringContaining(`API server of ${newer} start, and read`)]);
  expect(await installed().succeed(['backup', 'list', cluster, '-o', 'name'])).toBe(before);
  await kubectl('get', 'componentstatuses');
  expect(await readInside(machine, deprecatedUseScript)).toContain('removed_release="",resource="componentstatuses"');
});

test("a rehearsal that fails blocks the upgrade with the server's words before any Machine is made, and can be skipped", async () => {
  await kubectl('delete', 'namespace', 'shop');
  const unparsed = await slipway('plan', '--rehearse', '-f', await write(newer, { vmodule: 'soon' }));
  expect(unparsed).toMatchObject({ code: 13, stderr: expect.stringContaining('invalid argument "soon"') });
  const refused = await slipway('apply', '--yes', '-f', await write(newer, { 'service-account-max-token-expiration': '1s' }));
  expect(refused).toMatchObject({ code: 30, stderr: expect.stringMatching(/must be between 1 hour.*--skip/) });
  expect(await getMachines(installed(), cluster)).toMatchObject([{ name: machine }]);

  await readInside(machine, `${etcdctl} put /registry/podtemplates/default/lost unreadable`);
  const unread = await slipway('apply', '--yes', '-f', await write(newer));
  expect(unread).toMatchObject({ code: 30, stderr: expect.stringContaining('podtemplates cannot be read') });
  await readInside(machine, `${etcdctl} del /registry/podtemplates/default/lost`);
  expect((await slipway('resume', 'cluster', cluster, '--skip')).code).toBe(0);
  expect(await getMachines(installed(), cluster)).toMatchObject([{ version: newer }]);
});

test("a drill compares etcd's members", async () => {
  await installed().succeed(['scale', `kcp/${cluster}-control-plane`, '--replicas', '3', '--yes']);
  expect((await slipway('backup', 'drill', cluster)).stdout).toContain('3 etcd members have the same hash');
});

test('the backup of a deleted cluster opens', async () => {
  await installed().succeed(['delete', 'cluster', cluster, '--yes']);
  const { stdout, stderr } = await slipway('backup', 'export', cluster, backup, '-n', 'shop', '--kind', 'secret,pvc');
  expect([stdout, stderr]).toEqual([expect.stringContaining(btoa('hunter2')), expect.stringContaining('If it is Released')]);
  expect((await slipway('backup', 'open', cluster, backup, '-f', join(installed().home.root, 'opened'))).code).toBe(0);
});
