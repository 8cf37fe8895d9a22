import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createSecretBox } from '../../../activities/store/secret-box.ts';
import { loadStoreKey } from '../../../activities/store/store-key.ts';
import { versions } from '../../../api/versions.mjs';
import { toolPath } from '../../../config/tool-paths.mjs';
import { releasedPath } from '../../../domain/hosts/machine-scripts.ts';
import { createHostAccess, type HostAccess } from '../../../workers/hosts.ts';
import { collectSources } from '../../e2e/harness/collect-sources.ts';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { clusterKeyMaterial } from '../../e2e/harness/key-material.ts';
import { killProcess, requireProcess } from '../../e2e/harness/local-processes.ts';
import { note } from '../../e2e/harness/note.ts';
import { search } from '../../e2e/harness/secret-search.ts';
import { openInstallationStore } from '../../e2e/harness/store.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getCluster } from '../../e2e/harness/views.ts';
import { lendHosts } from './lend-hosts.ts';
import { ignored, installByHand } from './plain-kubeadm.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';
import { healthAndVersion, listPublicPaths } from './stranger.ts';

const installed = useInstallation('release');
const patient = { timeout: 5 * 60_000, interval: 3_000 };
const version = versions.kubernetes;
let lent: TestHosts;
let access: HostAccess;
let [plane, joiner] = ['', ''];
let secretsKey: string | undefined;

const file = (name: string): string => join(installed().home.root, name);
/** Runs kubectl with the kubeconfig that the release has written. */
const kubectl = async (args: string): Promise<string> =>
  (await promisify(execFile)(toolPath('kubectl'), ['--kubeconfig', file('owner'), ...args.split(' ')], { env: installed().env })).stdout;
const addHost = (index: number) =>
  installed().run([
    'host',
    'add',
    lent.hosts[index]?.address ?? '',
    '--user',
    lent.user,
    '--key-file',
    file('key'),
    '--trust-on-first-use',
  ]);
const listProcesses = () => readInside(plane, 'ps -o pid=,comm= -C kubelet,containerd,etcd,kube-apiserver');
const readAuthorizedKeys = () => readInside(plane, `cat ~${lent.user}/.ssh/authorized_keys`);

beforeAll(async () => {
  const { store } = await openInstallationStore(installed());
  access = createHostAccess({ store, box: createSecretBox(await loadStoreKey(file('keys/store.json'))), docker });
  lent = await startTestHosts({ count: 2, label: 'release' });
  [plane = '', joiner = ''] = lent.hosts.map(({ name }) => name);
  await writeFile(file('key'), lent.key.privateKey, { mode: 0o600 });
});
afterAll(async () => {
  await access.runner.close();
  await lent.remove();
});

test('a release survives a killed worker, restarts nothing, and forgets keys and hosts', async () => {
  const { succeed, run, home, up } = installed();
  const ownKeys = await readAuthorizedKeys();
  await addHost(0);
  await writeFile(
    file('lab.yaml'),
    await succeed(['generate', 'cluster', '--long', 'lab', '--infrastructure', 'ssh', '--worker-machine-count', '0']),
  );
  await succeed(['apply', '-f', file('lab.yaml'), '--yes']);
  expect(await listPublicPaths(plane)).toEqual(healthAndVersion);
  await readInside(plane, 'kubectl --kubeconfig /etc/kubernetes/admin.conf create secret generic kept --from-literal=word=canary');
  await succeed(['backup', 'create', 'lab']);
  const [{ uid }, { secrets, store }, before] = await Promise.all([
    getCluster(installed(), 'lab'),
    openInstallationStore(installed()),
    listProcesses(),
  ]);
  secretsKey = (await secrets.listSecretsKeys(uid))['1'];

  const release = ['release', 'cluster', 'lab', '-f', file('owner')];
  expect(await succeed([...release, '--dry-run', '-o', 'json'])).toMatch(/"text": "Before \d/);
  expect(await run(release)).toMatchObject({ code: 2, stderr: expect.stringContaining('--yes') });
  expect(await run([...release, '--yes', '-f', file('missing/owner')])).toMatchObject({ code: 2 });
  expect((await getCluster(installed(), 'lab')).phase).toBe('Provisioned');

  // The pipe holds the release on the host until the test removes it.
  await readInside(plane, `mkfifo ${releasedPath}`);
  note(await succeed([...release, '--yes', '--detach']));
  await expect.poll(() => store.get(`clusters/${uid}/deleted.json`), patient).toBeDefined();
  const again = installed().start(release);
  expect(await run(['delete', 'cluster', 'lab', '--yes'])).toMatchObject({ code: 12 });
  await expect.poll(again.story, patient).toContain('under way already');
  await killProcess(requireProcess(home, 'worker'));
  await readInside(plane, `rm ${releasedPath}`);
  await up();
  expect(await again.ended).toMatchObject({ code: 0, stderr: expect.stringContaining('is released') });

  expect([await listProcesses(), await readAuthorizedKeys()]).toEqual([before, ownKeys]);
  expect([await store.list('hosts/'), await store.list(`clusters/${uid}/secrets/`)]).toEqual([[], []]);
  expect(await succeed(['history', 'cluster', 'lab'])).toContain('release');
});

test('the backups of a released cluster stay, and are not recovered over it', async () => {
  await installed().succeed(['backup', 'verify', 'lab']);
  expect(await installed().run(['recover', 'lab', '--yes'])).toMatchObject({ code: 12, stderr: expect.stringContaining('was released') });
  expect(await kubectl('get secrets')).toContain('kept');
});

test("a host joins a released cluster with plain kubeadm, by the owner's list", async () => {
  await lendHosts(access.inventory, { ...lent, hosts: lent.hosts.slice(1) });
  await installByHand(access, { host: joiner, version, run: readInside });
  await access.inventory.remove(joiner);
  // A host with Kubernetes' own packages lacks these files.
  const files = '/usr/lib/slipway/pod-network /etc/systemd/system/slipway-pod-network.*';
  await readInside(joiner, `systemctl disable --now slipway-pod-network.path && rm ${files}`);
  const archive = await readInside(plane, `tar -czP ${files} | base64 -w 0`);
  await readInside(joiner, `echo '${archive}' | base64 -d | tar -xzP && systemctl enable --now slipway-pod-network.path`);

  const command = (await readInside(plane, 'kubeadm token create --print-join-command')).trim();
  await readInside(joiner, `${command} --ignore-preflight-errors=${ignored}`);
  // kubeadm ends when the kubelet has its certificate, which can be before it has registered the Node.
  await kubectl(`wait --for=create node/${joiner} --timeout=5m`);
  await kubectl(`wait --for=condition=Ready node/${joiner} --timeout=5m`);
  const requests = await kubectl('get csr --field-selector spec.signerName=kubernetes.io/kubelet-serving -o name');
  await kubectl(`certificate approve ${requests.trim().replaceAll('\n', ' ')}`);
  const pod = (await kubectl(`-n kube-flannel get pods --field-selector spec.nodeName=${joiner} -o name`)).trim();
  await expect.poll(() => kubectl(`-n kube-flannel logs ${pod} -c flanneld`), patient).toContain('vxlan');
});

test('kubeadm renews the certificates of a released cluster, and plans its upgrade', async () => {
  expect(await readInside(plane, 'kubeadm certs renew all')).toContain('Done renewing certificates');
  expect(await readInside(plane, `kubeadm upgrade plan ${version} --ignore-preflight-errors=CreateJob,${ignored}`)).toContain(
    `Target version: ${version}`,
  );
});

test('a released cluster is adopted again with its safeguards and its key for Secrets', async () => {
  const { succeed, run } = installed();
  await Promise.all([addHost(0), addHost(1)]);
  expect((await succeed(['host', 'list'])).match(/quarantined/g)?.length).toBeGreaterThanOrEqual(2);
  const adopt = ['adopt', 'kubeadm', '--host', lent.hosts[0]?.address ?? ''];
  note(await succeed([...adopt, '--manifest', file('found.yaml')]));
  await succeed([...adopt, '--take-over']);
  await expect.poll(async () => (await getCluster(installed(), 'lab')).operation?.phase, patient).toBe('Succeeded');
  expect(await run(['apply', '--yes', '-f', file('found.yaml')])).toMatchObject({ code: 0, stderr: expect.stringContaining('unchanged') });
  await expect.poll(() => listPublicPaths(plane), patient).toEqual(healthAndVersion);
  const [{ uid }, { secrets }] = await Promise.all([getCluster(installed(), 'lab'), openInstallationStore(installed())]);
  expect((await secrets.listSecretsKeys(uid))['1']).toBe(secretsKey);
  expect(search(await collectSources(installed()), await clusterKeyMaterial(installed(), { uid, machineUids: [] }))).toEqual([]);

  // A recovery resets the control plane, so its API server has only the files and keys that Slipway knows.
  const backup = (await succeed(['backup', 'create', 'lab'])).trim();
  await succeed(['recover', 'lab', '--backup', backup, '--yes']);
  expect(atob(await kubectl('get secret kept -o jsonpath={.data.word}'))).toBe('canary');
  expect(await listPublicPaths(plane)).toEqual(healthAndVersion);
});
