import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import type { Installation } from '../e2e/harness/installation.ts';
import { getNodes, isReady, kubectlFor, type Kubectl } from '../e2e/harness/kubectl.ts';
import { loseInstallation } from '../e2e/harness/lose-installation.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';
import { opens, stealKeys, tryAtApi } from './old-keys.ts';

/** Rotations of keys in Docker, on the smallest cluster that has a worker. The tests build on each other. */

const installed = useInstallation('rotation-docker');
const cluster = 'e2e-keys';
const etcdctl =
  'etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/peer.crt --key /etc/kubernetes/pki/etcd/peer.key';
let kubectl: Kubectl;
let stolen: Awaited<ReturnType<typeof stealKeys>>;

async function apply(rotateKeys: object | undefined, ...flags: readonly string[]) {
  const file = await writeManifest(installed(), { cluster, controlPlanes: 1, workers: 1 });
  const spec = { clusterName: cluster, rotateKeys };
  const stdin = `${await readFile(file, 'utf8')}\n---\n${JSON.stringify({ apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterSafeguards', metadata: { name: cluster }, spec })}`;
  return installed().run(['apply', '--yes', '-f', '-', ...flags], { stdin });
}

async function serverOf({ home }: Installation, name: string): Promise<string> {
  return /server: (\S+)/.exec(await readFile(join(home.root, `${name}.kubeconfig`), 'utf8'))?.[1] ?? '';
}

const findOpen = async () => tryAtApi(stolen, await serverOf(installed(), cluster), kubectl);

const untilGate = () =>
  untilTrue('the gate', async () => (await installed().succeed(['describe', 'cluster', cluster])).includes('--gate old-keys'), {
    everyMs: 3000,
    timeoutMs: 10 * 60_000,
  });

async function expectServing(): Promise<void> {
  expect((await getNodes(kubectl)).map(isReady)).not.toContain(false);
  const logs = (await getNodes(kubectl)).map(async ({ metadata }) => {
    const pod = await kubectl(
      '-n',
      'kube-system',
      'get',
      'pods',
      '-l',
      'k8s-app=kube-proxy',
      '--field-selector',
      `spec.nodeName=${metadata.name}`,
      '-o',
      'name',
    );
    return kubectl('-n', 'kube-system', 'logs', pod.trim());
  });
  expect(await Promise.all(logs)).not.toContain('');
}

beforeAll(async () => {
  const { code, stderr } = await apply(undefined);
  if (code !== 0) throw new Error(stderr);
  kubectl = await kubectlFor(installed(), cluster);
  stolen = await stealKeys(installed(), cluster, (await installed().succeed(['backup', 'create', cluster])).trim());
}, 10 * 60_000);

test('a rotation is aborted at its gate, and the cluster has only its old keys again', async () => {
  const authority = await kubectl('get', 'configmap/kube-root-ca.crt', '-o', 'jsonpath={.data}');
  expect(await apply({ all: 1 }, '--detach')).toMatchObject({ code: 0, stderr: expect.stringContaining('--gate old-keys') });
  await untilGate();
  expect(await apply({ all: 0 })).toMatchObject({ code: 0 });
  expect(await findOpen()).toEqual(['ca', 'frontProxyCa', 'serviceAccount']);
  // The restarted controller manager writes it once it has won its election.
  await expect
    .poll(() => kubectl('get', 'configmap/kube-root-ca.crt', '-o', 'jsonpath={.data}'), { timeout: 60_000, interval: 1000 })
    .toBe(authority);
  await expectServing();
});

test('single keys are replaced while Machines are replaced and added, and cannot come back', { timeout: 25 * 60_000 }, async () => {
  await apply({ ca: 1, etcdCa: 1, ssh: 1 }, '--detach');
  await untilGate();
  for (const { name } of await getMachines(installed(), cluster)) {
    await installed().succeed(['delete', 'machine', name, '--yes', '--detach']);
  }
  const before = (await getNodes(kubectl)).map(({ metadata }) => metadata.name);
  await untilTrue(
    'the replacements',
    async () => {
      const now = await getMachines(installed(), cluster);
      return now.length === 2 && now.every(({ name, phase }) => !before.includes(name) && phase === 'Running');
    },
    { everyMs: 3000, timeoutMs: 10 * 60_000 },
  );
  await untilGate();
  kubectl = await kubectlFor(installed(), cluster);
  await installed().succeed(['approve', 'cluster', cluster, '--gate', 'old-keys', '--reason', 'a test']);
  await installed().succeed(['watch', 'cluster', cluster]);
  expect(await findOpen()).toEqual(['frontProxyCa', 'serviceAccount']);
  await expectServing();
  expect(await apply({ ca: 0 })).toMatchObject({ stderr: expect.stringContaining('cannot go back') });
});

test('no recovery from an older backup trusts its keys again', { timeout: 25 * 60_000 }, async () => {
  await kubectl('create', 'secret', 'generic', 'kept', '--from-literal=word=sesame');
  const token = (await kubectl('create', 'token', 'default', '--duration=2h')).trim();
  const backup = (await installed().succeed(['backup', 'create', cluster])).trim();
  stolen = await stealKeys(installed(), cluster, backup);
  const before = (await getMachines(installed(), cluster)).map(({ name }) => name);
  const expectOnlyNewKeys = async (installation: Installation, name: string): Promise<void> => {
    kubectl = await kubectlFor(installation, name);
    const server = await serverOf(installation, name);
    const opensWithToken = await opens(`${server}/api`, { headers: { authorization: `Bearer ${token}` } });
    expect([await tryAtApi(stolen, server, kubectl), opensWithToken]).toEqual([[], false]);
    expect(await kubectl('get', 'secret/kept', '-o', 'jsonpath={.data.word}')).toBe(btoa('sesame'));
    const maps = await kubectl('get', 'configmaps', '-A', '-o', 'json');
    for (const { certificatePem } of [stolen.pki.ca, stolen.pki.frontProxyCa]) expect(maps).not.toContain(certificatePem.split('\n')[1]);
    const [pod = ''] = (await kubectl('-n', 'kube-system', 'get', 'pods', '-l', 'component=etcd', '-o', 'name')).split('\n');
    const stored = await kubectl('-n', 'kube-system', 'exec', pod, '--', ...etcdctl.split(' '), 'get', '/registry/secrets/default/kept');
    expect(Object.keys(stolen.secretsKeys ?? {})).not.toContain(/secretbox:v1:key-(\d+)/.exec(stored)?.[1] ?? '1');
    await expectServing();
  };
  expect(await opens(`${await serverOf(installed(), cluster)}/api`, { headers: { authorization: `Bearer ${token}` } })).toBe(true);
  await apply({ all: 1 }, '--detach');
  await untilGate();
  await installed().succeed(['approve', 'cluster', cluster, '--gate', 'old-keys', '--reason', 'a test']);
  await installed().succeed(['watch', 'cluster', cluster]);

  // Neither the store nor a backup has the new keys, so the same Machines get others.
  const listed = await installed().succeed(['backup', 'list', cluster]);
  for (const id of listed.match(/\d{8}-\d{6}-\w{6}/g)?.filter((each) => each > backup) ?? []) {
    await installed().succeed(['backup', 'delete', cluster, id, '--yes']);
  }
  const { installation, key } = await loseInstallation(installed());
  const { code, stdout, stderr } = await installation.run(['recover', `cluster/${cluster}`, '--backup', backup, '--key', key, '--yes']);
  expect([code, stdout + stderr]).toEqual([0, expect.stringMatching(/Slipway\s+makes\s+others/)]);
  expect((await getMachines(installation, cluster)).map(({ name }) => name)).toEqual(before);
  await installation.succeed(['watch', 'cluster', cluster]);
  await expectOnlyNewKeys(installation, cluster);

  // The new cluster takes them from the last backup of the deleted one.
  const authority = await kubectl('get', 'configmap/kube-root-ca.crt', '-o', 'jsonpath={.data}');
  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  await installation.succeed(['recover', `cluster/${cluster}-new`, '--from', backup, '--yes']);
  await expectOnlyNewKeys(installation, `${cluster}-new`);
  expect(await kubectl('get', 'configmap/kube-root-ca.crt', '-o', 'jsonpath={.data}')).toBe(authority);
});
