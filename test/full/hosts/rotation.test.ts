import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { getNodes, isReady, kubectlFor, type Kubectl } from '../../e2e/harness/kubectl.ts';
import { killProcess, requireProcess } from '../../e2e/harness/local-processes.ts';
import { note } from '../../e2e/harness/note.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { writeSequence } from '../../e2e/harness/write-sequence.ts';
import { forgeCertificate, opens, stealKeys, tryAtApi } from '../old-keys.ts';
import { heldByControlPlanes, startHomeLab } from './home-lab.ts';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { createHmac } from 'node:crypto';
import { loseInstallation } from '../../e2e/harness/lose-installation.ts';
import { findCutOffPods } from './pod-traffic.ts';

/** The day after a leak, on three hosts with none to spare. The tests build on each other. */

const installed = useInstallation('rotation');
const cluster = 'e2e-rotation';
const slowly = { timeout: 35 * 60_000 };
let lab: Awaited<ReturnType<typeof startHomeLab>>;
let kubectl: Kubectl;
let stolen: Awaited<ReturnType<typeof stealKeys>>;
let machines: readonly string[];
let [generated, backup] = ['', ''];

const at = (name: string): string => join(installed().home.root, name);
const describe = (): Promise<string> => installed().succeed(['describe', 'cluster', cluster]);
const listMachines = async () => (await getMachines(installed(), cluster)).map(({ name }) => name);

function write(rotateKeys?: object): Promise<readonly string[]> {
  const edits = { ...heldByControlPlanes(lab.freeAddress(200)), 'KubeadmControlPlane spec.replicas': 3 };
  const document = {
    apiVersion: 'slipway.dev/v1alpha1',
    kind: 'ClusterSafeguards',
    metadata: { name: cluster },
    spec: { clusterName: cluster, firewall: false, rotateKeys },
  };
  return lab.write(generated, edits, document);
}

/** A Deployment that asks the API every second, with the authority that it has read at its start. */
function apiClient(image: string) {
  const secrets = '/var/run/secrets/kubernetes.io/serviceaccount';
  const ask = `kubectl --server https://$KUBERNETES_SERVICE_HOST --certificate-authority /own/ca.crt --token "$(cat ${secrets}/token)" --request-timeout=3s get --raw /api`;
  const script = `PATH=/host/usr/bin; cat ${secrets}/ca.crt >/own/ca.crt; while sleep 1; do ${ask} 2>&1 >/dev/null && echo ok; done`;
  const [metadata, labels] = [{ name: 'client', namespace: 'kube-system' }, { app: 'client' }];
  const volumeMounts = ['host', 'own'].map((name) => ({ name, mountPath: `/${name}` }));
  const spec = {
    terminationGracePeriodSeconds: 1,
    tolerations: [{ operator: 'Exists' }],
    containers: [{ name: 'client', image, command: ['/bin/sh', '-c', script], volumeMounts }],
    volumes: [
      { name: 'host', hostPath: { path: '/' } },
      { name: 'own', emptyDir: {} },
    ],
  };
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: { replicas: 2, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    },
    { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata, spec: { minAvailable: 1, selector: { matchLabels: labels } } },
  ];
}

beforeAll(async () => {
  lab = await startHomeLab(installed().home.root, { count: 3, label: 'rotation' });
  await installed().succeed(lab.importHosts);
  generated = await installed().succeed(['generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh']);
  await installed().succeed(await write());
  [kubectl, machines] = [await kubectlFor(installed(), cluster), await listMachines()];
  const image = await kubectl('-n', 'kube-system', 'get', 'daemonset/kube-proxy', '-o', 'jsonpath={..image}');
  const authority = Buffer.from(await kubectl('get', 'configmap/kube-root-ca.crt', '-o', 'jsonpath={.data.ca\\.crt}')).toString('base64');
  const webhook = {
    name: 'a.example.com',
    clientConfig: { url: 'https://127.0.0.1:1', caBundle: authority },
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  };
  const items = [
    ...apiClient(image),
    {
      apiVersion: 'v1',
      kind: 'Secret',
      type: 'kubernetes.io/service-account-token',
      metadata: { name: 'ci', annotations: { 'kubernetes.io/service-account.name': 'default' } },
    },
    {
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'ValidatingWebhookConfiguration',
      metadata: { name: 'policy' },
      webhooks: [webhook],
    },
  ];
  await writeFile(at('objects.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await kubectl('apply', '-f', at('objects.json'));
  await kubectl('-n', 'kube-system', 'rollout', 'status', 'deployment/client');
  await untilTrue('the clients', async () => (await readClients()) === 'ok\n'.repeat(6), { everyMs: 1000, timeoutMs: 30_000 });
  backup = (await installed().succeed(['backup', 'create', cluster])).trim();
  stolen = await stealKeys(installed(), cluster, backup);
}, 15 * 60_000);
afterAll(() => lab[Symbol.asyncDispose]());

/** Returns the names of the stolen keys that open something on any host. */
async function findOpen(): Promise<readonly string[]> {
  const found = lab.hosts.map(async ({ address }) => [
    ...(await tryAtApi(stolen, `https://${address}:6443`, kubectl)),
    ...((await opens(`https://${address}:10250/pods`, await forgeCertificate(stolen.pki.ca, 'thief'))) ? ['ca'] : []),
    ...((await opens(`https://${address}:2379/version`, await forgeCertificate(stolen.pki.etcdCa, 'thief'))) ? ['etcdCa'] : []),
    ...((await logsIn(address)) ? ['ssh'] : []),
  ]);
  return [...new Set((await Promise.all(found)).flat())].toSorted();
}

async function logsIn(address: string): Promise<boolean> {
  const ssh = `ssh -F /dev/null -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -i "$1" lender@${address} true`;
  await writeFile(at('stolen-key'), stolen.ssh.privateKey, { mode: 0o600 });
  return promisify(execFile)('sh', ['-c', ssh, 'sh', at('stolen-key')]).then(
    () => true,
    () => false,
  );
}

const readMarks = () =>
  Promise.all(lab.hosts.map(({ name }) => readInside(name, 'cat /etc/kubernetes/pki/slipway-keys 2>/dev/null || true').catch(() => '')));
const untilPhase = (phase: string) =>
  untilTrue(`the phase ${phase}`, async () => (await readMarks()).some((mark) => mark.includes(` ${phase}`)), {
    everyMs: 500,
    timeoutMs: 10 * 60_000,
  });
const untilSaid = (text: RegExp) =>
  untilTrue(String(text), async () => text.test(await describe()), { everyMs: 5000, timeoutMs: 10 * 60_000 });
const readClients = () => kubectl('-n', 'kube-system', 'logs', '-l', 'app=client', '--tail=3');
const everyKey = ['ca', 'etcdCa', 'frontProxyCa', 'serviceAccount', 'ssh'];

/** Waits for a phase, kills the worker, and cuts the power of a host that the phase has not reached. */
async function disturb(phase: string): Promise<void> {
  await untilPhase(phase);
  await killProcess(requireProcess(installed().home, 'worker'));
  const behind = (await readMarks()).findLastIndex((mark) => !mark.includes(` ${phase}`));
  const host = docker.getContainer(lab.hosts.at(behind)?.name ?? '');
  await host.stop({ t: 0 });
  await installed().up();
  await untilSaid(/does not answer|stopped|NotReady/);
  await host.start();
}

test('all keys are replaced under writes, although in each phase the worker is killed and a host loses its power', slowly, async () => {
  expect(await findOpen()).toEqual(everyKey);
  const writer = writeSequence(at(`${cluster}.kubeconfig`), { pauseMs: 200 });
  onTestFinished(writer.abort);
  await installed().succeed([...(await write({ all: 1 })), '--detach']);
  for (const phase of ['trust', 'use', 'renew']) await disturb(phase);
  await untilSaid(/--gate old-keys/);
  const said = await describe();
  note(said);
  for (const part of [
    /kubeconfigs.*of /,
    /tokens in Secrets.*default\/ci/,
    /Pods that.*kube-system\/client-/,
    /ValidatingWebhookConfiguration\/policy/,
  ]) {
    expect(said).toMatch(part);
  }
  expect([await findOpen(), await readClients()]).toEqual([everyKey, 'ok\n'.repeat(6)]);

  await installed().succeed([...(await write({ all: 1, restartPods: true })), '--detach']);
  await untilTrue('the restart of the Pods', async () => /^(?![^]*Pods that)[^]*--gate old-keys/.test(await describe()), {
    everyMs: 5000,
    timeoutMs: 5 * 60_000,
  });
  const first = await writer.stop();
  note(`${first.acknowledged} writes, longest gap ${Math.round(writer.longestGapMs())} ms`);
  kubectl = await kubectlFor(installed(), cluster);
  const second = writeSequence(at(`${cluster}.kubeconfig`), { pauseMs: 200, label: 'second' });
  onTestFinished(second.abort);
  await installed().succeed(['approve', 'cluster', cluster, '--gate', 'old-keys', '--reason', 'all have new kubeconfigs']);
  await disturb('distrust');
  await installed().succeed(['watch', 'cluster', cluster]);

  note(`longest gap in the last phase ${Math.round(second.longestGapMs())} ms`);
  expect([first.lost, (await second.stop()).lost, await listMachines(), await findOpen()]).toEqual([[], [], machines, []]);
  await expect.poll(readClients, { timeout: 30_000, interval: 1000 }).toBe('ok\n'.repeat(6));
  expect([(await getNodes(kubectl)).map(isReady), await findCutOffPods(kubectl)]).toEqual([[true, true, true], []]);
  await expectOnlyNewKeys();
});

/** Checks the ConfigMaps that name authorities, and that the key of Secrets does not come from the stolen seed. */
async function expectOnlyNewKeys(): Promise<void> {
  const maps = await kubectl('get', 'configmaps', '-A', '-o', 'json');
  for (const { certificatePem } of [stolen.pki.ca, stolen.pki.frontProxyCa]) expect(maps).not.toContain(certificatePem.split('\n')[1]);
  const host = lab.hosts[0]?.name ?? '';
  const written = /name: key-(\d+)\s+secret: (\S+)/.exec(await readInside(host, 'cat /etc/kubernetes/pki/encryption.yaml'));
  const derived = createHmac('sha256', Buffer.from(stolen.secretsKeys?.['seed'] ?? '', 'base64'))
    .update(written?.[1] ?? '')
    .digest('base64');
  expect([written?.[1], written?.[2] === derived]).toEqual(['10001', false]);
  const etcdctl =
    'etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/peer.crt --key /etc/kubernetes/pki/etcd/peer.key';
  const stored = await kubectl(
    '-n',
    'kube-system',
    'exec',
    `etcd-${machines[0]}`,
    '--',
    ...etcdctl.split(' '),
    'get',
    '/registry/secrets/default/ci',
  );
  expect(stored).toContain('k8s:enc:secretbox:v1:key-10001:');
}

test('`slipway ssh` works with the new key, and the key that it gives out expires', async () => {
  const lines = await installed().succeed(['ssh', machines[0] ?? '', '--', 'cat', '.ssh/authorized_keys']);
  expect(lines).toMatch(/^expiry-time="\d{14}" ssh-ed25519 /m);
});

test('a recovery from the older backup keeps the new keys', slowly, async () => {
  await installed().succeed(['recover', `cluster/${cluster}`, '--backup', backup, '--yes']);
  kubectl = await kubectlFor(installed(), cluster);
  expect(await findOpen()).toEqual([]);
  await expectOnlyNewKeys();
});

test('if the store is lost too, the recovery takes the keys of the newest backup', slowly, async () => {
  const { installation, key } = await loseInstallation(installed());
  const recovered = await installation.run(['recover', `cluster/${cluster}`, '--backup', backup, '--key', key, '--yes']);
  note(recovered.stdout + recovered.stderr);
  expect([recovered.code, recovered.stdout + recovered.stderr]).toEqual([0, expect.stringMatching(/rotated\s+after\s+this\s+backup/)]);
  kubectl = await kubectlFor(installation, cluster);
  expect([await findOpen(), (await getNodes(kubectl)).map(isReady)]).toEqual([[], [true, true, true]]);
});
