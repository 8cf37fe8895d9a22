import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { getNodes, isReady, kubectlFor, type Kubectl } from '../e2e/harness/kubectl.ts';
import { loseInstallation } from '../e2e/harness/lose-installation.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';
import { stealKeys, tryAtApi } from './old-keys.ts';

/** Rotations of keys in Docker, on the smallest cluster that has a worker. The tests build on each other. */

const installed = useInstallation('rotation-docker');
const cluster = 'e2e-keys';
let kubectl: Kubectl;
let stolen: Awaited<ReturnType<typeof stealKeys>>;

async function apply(rotateKeys: object | undefined, ...flags: readonly string[]) {
  const file = await writeManifest(installed(), { cluster, controlPlanes: 1, workers: 1 });
  const spec = { clusterName: cluster, rotateKeys };
  const stdin = `${await readFile(file, 'utf8')}\n---\n${JSON.stringify({ apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterSafeguards', metadata: { name: cluster }, spec })}`;
  return installed().run(['apply', '--yes', '-f', '-', ...flags], { stdin });
}

async function findOpen(): Promise<readonly string[]> {
  const server = /server: (\S+)/.exec(await readFile(join(installed().home.root, `${cluster}.kubeconfig`), 'utf8'))?.[1] ?? '';
  return tryAtApi(stolen, server, kubectl);
}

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

test('without the store, a recovery takes the same Machines back to the keys of an older backup', { timeout: 25 * 60_000 }, async () => {
  const backup = (await installed().succeed(['backup', 'create', cluster])).trim();
  const before = (await getMachines(installed(), cluster)).map(({ name }) => name);
  await apply({ ca: 2, etcdCa: 1, ssh: 2 }, '--detach');
  await untilGate();
  await installed().succeed(['approve', 'cluster', cluster, '--gate', 'old-keys', '--reason', 'a test']);
  await installed().succeed(['watch', 'cluster', cluster]);

  const { installation, key } = await loseInstallation(installed());
  const { code, stdout, stderr } = await installation.run(['recover', `cluster/${cluster}`, '--backup', backup, '--key', key, '--yes']);

  expect([code, stdout + stderr]).toEqual([0, expect.stringMatching(/old\s+ones\s+count\s+again/)]);
  expect((await getMachines(installation, cluster)).map(({ name }) => name)).toEqual(before);
  kubectl = await kubectlFor(installation, cluster);
  await expectServing();
});
