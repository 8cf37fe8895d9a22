import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { createSecretBox } from '../../../activities/store/secret-box.ts';
import { loadStoreKey } from '../../../activities/store/store-key.ts';
import { runningRecord } from '../../../client/local/process-record.ts';
import { firewallFolder, trialPath } from '../../../domain/hosts/firewall-scripts.ts';
import { probeImage, versions } from '../../../api/versions.mjs';
import { createHostAccess, type HostAccess } from '../../../workers/hosts.ts';
import { probeApi } from '../../e2e/harness/api-probe.ts';
import { collectSources } from '../../e2e/harness/collect-sources.ts';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { clusterKeyMaterial } from '../../e2e/harness/key-material.ts';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { killProcess } from '../../e2e/harness/local-processes.ts';
import { search } from '../../e2e/harness/secret-search.ts';
import { openInstallationStore } from '../../e2e/harness/store.ts';
import { until, untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getCluster, getMachines } from '../../e2e/harness/views.ts';
import { shortenCertificates, untilScheduled, servedDays } from '../short-certificates.ts';
import { lendHosts } from './lend-hosts.ts';
import { startOwnersEndpoint, type OwnersEndpoint } from './owners-endpoint.ts';
import { configPath, makePlainCluster, type PlainCluster } from './plain-kubeadm.ts';
import { findCutOffPods } from './pod-traffic.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';

/** Three hosts: one for the control plane, one for a worker, and one that stays free. */
const installed = useInstallation('adopt-kubeadm');
let lent: TestHosts;
let access: HostAccess;
let plain: PlainCluster;
let endpoint: OwnersEndpoint;
let names: readonly string[] = [];
let cluster = '';
let manifest = '';

beforeAll(async () => {
  const { home } = installed();
  const { store } = await openInstallationStore(installed());
  access = createHostAccess({ store, box: createSecretBox(await loadStoreKey(join(home.root, 'keys', 'store.json'))), docker });
  lent = await startTestHosts({ count: 3, label: 'adopt' });
  await lendHosts(access.inventory, lent);
  names = lent.hosts.slice(0, 2).map(({ name }) => name);
  endpoint = await startOwnersEndpoint(lent);
  plain = await makePlainCluster(access, { version: versions.kubernetes, hosts: names, endpoint });
  cluster = installed().clusterName('lab');
});
afterAll(async () => {
  await access.runner.close();
  await endpoint.close();
  await lent.remove();
});

const report = z.object({
  canBeAdopted: z.boolean(),
  nodes: z.array(z.object({ name: z.string(), host: z.string() })),
  obstacles: z.array(z.unknown()),
  manifest: z.string(),
});

/** Returns data about Nodes and Pods that changes when one is restarted or edited. */
async function takeFingerprint(): Promise<string> {
  const columns =
    'custom-columns=KIND:.kind,NAME:.metadata.name,UID:.metadata.uid,GENERATION:.metadata.generation,RESTARTS:.status.containerStatuses[*].restartCount,LABELS:.metadata.labels,ANNOTATIONS:.metadata.annotations';
  const processes = await Promise.all(
    names.map((name) => plain.run(name, 'ps -o pid=,lstart=,comm= -C kubelet,containerd,etcd,kube-apiserver | sort')),
  );
  return [await plain.kubectl(`get nodes,daemonsets,deployments,pods --all-namespaces -o '${columns}'`), ...processes].join('\n');
}

test.each([
  { lost: 'configmap kubeadm-config', command: /sudo kubeadm init phase .*/ },
  { lost: 'clusterrolebinding kubeadm:cluster-admins', command: /kubectl create .*/ },
])('a kubeadm cluster that lacks its $lost can be adopted after running the suggested command', async ({ lost, command }) => {
  const [host = ''] = names;
  const inspect = () => installed().run(['adopt', 'kubeadm', '--host', host, '--name', cluster]);
  // Imitates kubeadm before v1.29, whose admin.conf works without a ClusterRoleBinding. A newer admin.conf would lose its access when the
  // test deletes the binding kubeadm:cluster-admins.
  await plain.run(host, 'cd /etc/kubernetes; mv admin.conf kept; cp super-admin.conf admin.conf');
  await plain.kubectl(`--namespace kube-system delete ${lost}`);
  const { stdout } = await inspect();
  expect(stdout).toMatch(command);
  await plain.run(host, command.exec(stdout)?.[0].replace('FILE', configPath) ?? '');
  await plain.run(host, 'cd /etc/kubernetes; mv kept admin.conf');
  expect(await inspect()).toMatchObject({ code: 0 });
});

test('inspecting a kubeadm cluster through one of its two hosts changes nothing, and finds the other host', async () => {
  const before = await takeFingerprint();
  const looked = await installed().run(['adopt', 'kubeadm', '--host', names[0] ?? '', '--name', cluster, '-o', 'json']);
  expect([looked.code, looked.stderr]).toEqual([0, expect.stringContaining('--take-over')]);
  const found = report.parse(JSON.parse(looked.stdout));
  expect(found).toMatchObject({ canBeAdopted: true, obstacles: [] });
  expect(found.nodes.map(({ host }) => host)).toEqual(names);
  manifest = join(installed().home.root, 'found.yaml');
  await writeFile(manifest, found.manifest);
  expect(await takeFingerprint()).toBe(before);
  expect((await access.inventory.list()).filter(({ claim }) => claim !== undefined)).toEqual([]);
});

const on = (index: number, script: string): Promise<string> => readInside(lent.hosts[index]?.name ?? '', `{ ${script}\n} 2>&1 || true`);
const addressOf = (index: number): string => lent.hosts[index]?.address ?? '';
const spareAddress = (last: number): string => addressOf(0).replace(/\d+$/, String(last));
const hasTable = async (index: number): Promise<boolean> => (await on(index, 'nft list tables')).includes('inet slipway');
const untilOperation = (phase: string) =>
  until(`the operation of the firewall to be ${phase}`, async () => {
    const { operation } = await getCluster(installed(), cluster);
    return operation?.verb === 'apply' && operation.phase === phase ? operation : undefined;
  });
/** True if the third host, which is no part of the cluster, reaches the kubelet of another. */
const strangerReaches = async (index: number): Promise<boolean> =>
  (await on(2, `timeout 2 bash -c 'exec 3<>/dev/tcp/${addressOf(index)}/10250' && echo yes`)).endsWith('yes');
const patient = { timeout: 180_000, interval: 2000 };

test('adopting a kubeadm cluster restarts nothing, and a firewall that cuts its Pods off is taken back, even without a worker', async () => {
  const installation = installed();
  // The worker sends its Pods' traffic from an address that no host has, as behind NAT.
  await on(1, `nft 'table ip behind { chain out { type nat hook postrouting priority 0; udp dport 8472 snat to ${spareAddress(99)}; }; }'`);
  const before = await takeFingerprint();
  const probe = probeApi((...args) => plain.kubectl(args.join(' ')));
  const taking = installation.run(['adopt', 'kubeadm', '--host', names[0] ?? '', '--name', cluster, '--take-over']);
  await untilTrue('the trial on the control plane', () => hasTable(0));
  const taken = await taking;
  expect([taken.code, taken.stderr]).toEqual([0, expect.stringContaining('is now managed by Slipway; its 2 Machines')]);
  expect(taken.stdout).toContain('its hosts get the firewall');
  const { evidence } = await untilOperation('Blocked');
  expect(evidence?.message).toMatch(/can reach Pods on .* taken it back, and no host has a firewall.*trustedNetworks/);
  expect([await hasTable(0), await hasTable(1), await on(0, `ls ${firewallFolder}`)]).toEqual([
    false,
    false,
    expect.stringContaining('No such'),
  ]);

  await installation.succeed(['resume', `cluster/${cluster}`, '--retry', '--detach']);
  await untilTrue('the second trial on the control plane', () => hasTable(0));
  const worker = runningRecord(installation.home, 'worker');
  if (worker !== undefined) await killProcess(worker);
  for (const index of [0, 1]) {
    expect(await hasTable(index)).toBe(true);
    await on(index, `sleep 5; touch --no-create --date='-5 minutes' ${trialPath}`);
    await expect.poll(() => hasTable(index), { timeout: 30_000 }).toBe(false);
  }
  await installation.up();
  await untilOperation('Blocked');
  expect([await hasTable(0), await hasTable(1), await strangerReaches(0)]).toEqual([false, false, true]);

  await probe.stop();
  expect(probe.answers()).toBeGreaterThan(0);
  expect(await takeFingerprint()).toBe(before);
  const machines = await getMachines(installation, cluster);
  expect(machines.map(({ name, phase }) => [name, phase])).toEqual(names.map((name) => [name, 'Running']));
  const again = await installation.run(['adopt', 'kubeadm', '--host', names[0] ?? '', '--name', cluster, '--take-over']);
  expect([again.code, again.stderr]).toEqual([12, expect.stringContaining('under management')]);
});

const connect = (to: string) => `if timeout 3 bash -c 'exec 3<>/dev/tcp/${to}'; then echo reached; else echo cut ${to}; fi`;
const probing = (targets: readonly string[]) =>
  `for _ in $(seq 2000); do [ ! -e /run/enough ] || break; ${targets.map(connect).join('; ')}; sleep 0.1; done | sort -u`;

test("the firewall cuts no connection, also from a host's second address, and locks a stranger out", async () => {
  await on(1, `ip address add ${spareAddress(99)}/32 dev eth0`);
  const overrides = JSON.stringify({ spec: { nodeName: names[0], tolerations: [{ operator: 'Exists' }] } });
  await plain.kubectl(`run target --image=${probeImage} --overrides='${overrides}'`);
  await plain.kubectl('wait pod/target --for=condition=Ready --timeout=3m');
  const pod = await plain.kubectl('get pod target -o jsonpath={.status.podIP}');
  const probes = Promise.all([
    on(0, probing([`${addressOf(1)}/10250`])),
    on(1, probing([`${pod}/8080`, ...[2380, 6443, 10_250].map((port) => `${addressOf(0)}/${port}`)])),
  ]);
  await installed().succeed(['apply', '--yes', '-f', manifest]);
  await Promise.all([0, 1].map((index) => on(index, 'touch /run/enough')));
  expect(await probes).toEqual(['reached', 'reached']);
  expect([await strangerReaches(0), await strangerReaches(1)]).toEqual([false, false]);
  await plain.kubectl('delete pod target --now');
  expect(await findCutOffPods(await kubectlFor(installed(), cluster))).toEqual([]);
  const applied = await installed().run(['apply', '--yes', '-f', manifest]);
  expect([applied.code, applied.stderr]).toEqual([0, expect.stringContaining('unchanged')]);
});

test("the firewall admits a Node that is no Machine and Calico's pools, for as long as they exist", async () => {
  const version = {
    name: 'v1',
    served: true,
    storage: true,
    schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
  };
  const spec = { group: 'crd.projectcalico.org', scope: 'Cluster', names: { kind: 'IPPool', plural: 'ippools' }, versions: [version] };
  const create = (object: object) => plain.kubectl(`create -f - <<'END'\n${JSON.stringify(object)}\nEND`);
  await create({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `ippools.${spec.group}` },
    spec,
  });
  await plain.kubectl(`wait crd/ippools.${spec.group} --for=condition=Established`);
  for (const [name, cidr] of Object.entries({
    pods: '10.99.0.0/16',
    part: '10.99.1.0/24',
    six: 'fd00:99::/64',
    'no-nat': `${spareAddress(0)}/24`,
  })) {
    await create({ apiVersion: `${spec.group}/v1`, kind: 'IPPool', metadata: { name }, spec: { cidr } });
  }
  await create({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: 'by-hand' },
    status: { addresses: [{ type: 'InternalIP', address: addressOf(2) }] },
  });
  await expect.poll(() => strangerReaches(0), patient).toBe(true);
  expect(await on(0, 'nft list table inet slipway')).toMatch(/10\.99\.0\.0\/16[^]*fd00:99::\/64/);
  await plain.kubectl('delete node by-hand');
  await expect.poll(() => strangerReaches(0), patient).toBe(false);
});

test("the adopted cluster's keys are only in the store, encrypted", async () => {
  const { uid } = await getCluster(installed(), cluster);
  const needles = await clusterKeyMaterial(installed(), { uid, machineUids: [] });
  expect(search(await collectSources(installed()), needles)).toEqual([]);
});

test('an adopted control plane gets new certificates after they have expired, and its etcd is defragmented', async () => {
  const [host = ''] = names;
  await shortenCertificates(host, 1);
  await installed().succeed(['certs', 'renew', `cluster/${cluster}`]);
  await untilScheduled(await kubectlFor(installed(), cluster), 'renewed');
  expect([await servedDays(host, 6443), await servedDays(host, 2379)]).toEqual([365, 365]);
  await installed().succeed(['etcd', 'defrag', `cluster/${cluster}`]);
});

test('an adopted kubeadm cluster can be scaled onto a free host and backed up', async () => {
  const installation = installed();
  await installation.succeed(['scale', `machinedeployment/${cluster}-md-0`, '--replicas', '2', '--yes']);
  const machines = await getMachines(installation, cluster);
  expect(machines.map(({ phase }) => phase)).toEqual(['Running', 'Running', 'Running']);
  const kubectl = await kubectlFor(installation, cluster);
  const added = machines.find(({ name }) => !names.includes(name))?.name ?? '';
  expect(await kubectl('wait', '--for=condition=Ready', `node/${added}`, '--timeout=5m')).toContain('condition met');
  await installation.succeed(['backup', 'create', cluster]);
  await installation.succeed(['backup', 'verify', cluster]);
});

test('an adopted control plane is recovered in place', async () => {
  const kubectl = await kubectlFor(installed(), cluster);
  const backup = (await installed().succeed(['backup', 'create', cluster])).trim();
  await kubectl('create', 'configmap', 'too-late');
  await installed().succeed(['recover', cluster, '--backup', backup, '--yes']);
  expect(await kubectl('get', 'configmaps')).not.toContain('too-late');
  expect((await getMachines(installed(), cluster)).map(({ name }) => name)).toEqual(expect.arrayContaining([...names]));
});

test('a new control plane replaces the adopted one, whose host is then clean and free', async () => {
  const installation = installed();
  const [adopted = ''] = names;
  await installation.succeed(['scale', `machinedeployment/${cluster}-md-0`, '--replicas', '1', '--yes']);
  await installation.succeed(['rollout', 'restart', `kubeadmcontrolplane/${cluster}-control-plane`, '--yes']);
  const [controlPlane, ...others] = (await getMachines(installation, cluster)).filter(({ role }) => role === 'control-plane');
  expect([controlPlane?.phase, others]).toEqual(['Running', []]);
  expect(controlPlane?.name).not.toBe(adopted);
  const kubectl = await kubectlFor(installation, cluster);
  expect(await kubectl('get', 'nodes', '-o', 'name')).not.toContain(adopted);
  const { host, claim } = await access.inventory.find(adopted);
  expect([claim, host.quarantined]).toEqual([undefined, undefined]);
});
