import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { appendFile, readFile, writeFile, cp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { z } from 'zod';
import { POOL_KEY } from '../../api/tenant.ts';
import { probeImage, releaseOf } from '../../api/versions.mjs';
import { readInside } from '../e2e/harness/docker.ts';
import { etcdctl } from '../e2e/harness/inside-machine.ts';
import { getNodes, kubectlFor, type Kubectl } from '../e2e/harness/kubectl.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { until, untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';
import { machineModules } from '../../setup/part-modules.mjs';
import { buildFromModules } from '../../setup/go-build.mjs';
import { provideGo } from '../../setup/go-toolchain.mjs';
import { cacheDir, partDir, platformOf } from '../../config/tool-paths.mjs';

const installed = useInstallation('safeguards');
const soon = { everyMs: 1000, timeoutMs: 120_000 };
const [fpga, licence] = ['example.com/fpga', 'example.com/licence'];
let [cluster, manifest, controlPlane, shared, pool] = ['', '', '', '', ''];
let admin: Kubectl;

/**
 * Builds kube-bench unless it is cached. Uses the same library versions as Kubernetes, because those are already compiled.
 * @returns the folder with the program `kube-bench` and its benchmarks in `cfg/`
 */
async function buildKubeBench(): Promise<string> {
  const [name, module, version] = ['kube-bench', 'github.com/aquasecurity/kube-bench', 'v0.16.0'];
  const platform = platformOf('linux');
  const folder = partDir({ part: name, version, platform });
  if (existsSync(folder)) return folder;
  const go = await provideGo();
  const kubernetes = machineModules(releaseOf());
  const build = {
    set: { ...kubernetes, modules: { ...kubernetes.modules, [module]: version } },
    packages: { [name]: module },
    linkerFlags: ['-s', '-w'],
  };
  const part = { name, version, platform, programs: [name], released: [] };
  const [work, log] = [`${folder}.partial`, join(cacheDir(), 'logs', 'kube-bench.log')];
  const bin = await buildFromModules({ part, build, sources: '', go, work, log, detail: () => undefined });
  const source = await go(['list', '-mod=mod', '-m', '-f', '{{.Dir}}', module], { cwd: work, env: {}, log });
  await cp(join(source.trim(), 'cfg'), join(bin, 'cfg'), { recursive: true });
  await rename(bin, folder);
  await rm(work, { recursive: true });
  return folder;
}

/**
 * Adds two MachineDeployments to a manifest file: a tainted one for the tenant "red", and an empty autoscaled one whose Nodes offer
 * licences as an extended resource.
 */
async function addPools(file: string): Promise<void> {
  const deployment = parseAllDocuments(await readFile(file, 'utf8')).find((document) => document.get('kind') === 'MachineDeployment');
  if (deployment === undefined) throw new Error(`${file} has no MachineDeployment`);
  const licensed = deployment.clone();
  const size = 'cluster.x-k8s.io/cluster-api-autoscaler-node-group';
  const capacity = 'capacity.cluster-autoscaler.kubernetes.io';
  licensed.setIn(['metadata', 'name'], `${cluster}-licensed`);
  licensed.setIn(['metadata', 'annotations'], {
    [`${size}-min-size`]: '0',
    [`${size}-max-size`]: '3',
    [`${capacity}/cpu`]: '2',
    [`${capacity}/memory`]: '4Gi',
  });
  licensed.setIn(['spec', 'replicas'], 0);
  licensed.setIn(['spec', 'template', 'metadata'], { annotations: { 'slipway.dev/extended-resources': `${licence}=2` } });
  deployment.setIn(['metadata', 'name'], `${cluster}-red`);
  deployment.setIn(['spec', 'template', 'metadata'], {
    labels: { [POOL_KEY]: 'red' },
    annotations: { 'slipway.dev/extended-resources': `${fpga}=2` },
  });
  deployment.setIn(['spec', 'template', 'spec', 'taints'], [{ key: POOL_KEY, value: 'red', effect: 'NoSchedule', propagation: 'Always' }]);
  await appendFile(file, [deployment, licensed].map((document) => `---\n${stringify(document.toJS())}`).join(''));
}

async function findMachines(): Promise<void> {
  const names = (await getMachines(installed(), cluster)).map(({ name }) => name);
  [controlPlane = '', shared = '', pool = ''] = ['control-plane', 'md-0', 'red'].map((owner) =>
    names.find((name) => name.includes(`-${owner}-`)),
  );
}

async function create(kubectl: Kubectl, object: object): Promise<string> {
  const file = join(installed().home.root, 'object.json');
  await writeFile(file, JSON.stringify(object));
  return kubectl('create', '-f', file);
}

type PodFields = { readonly annotations?: object; readonly spec?: object; readonly container?: object };

function pod(namespace: string, name: string, { annotations, spec, container }: PodFields = {}): object {
  const containers = [{ name: 'probe', image: probeImage, ...container }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace, annotations }, spec: { containers, ...spec } };
}

/** Waits until a Pod is Ready, and returns its Node and its URL. */
async function running(namespace: string, name: string): Promise<{ readonly node: string; readonly url: string }> {
  await admin('-n', namespace, 'wait', '--for=condition=Ready', '--timeout=55s', `pod/${name}`);
  const [node = '', address] = (await admin('-n', namespace, 'get', 'pod', name, '-o', 'jsonpath={.spec.nodeName} {.status.podIP}')).split(
    ' ',
  );
  return { node, url: `http://${address}:8080/` };
}

const storedSecret = (): Promise<string> => etcdctl(controlPlane, 'get /registry/secrets/default/word --print-value-only');

const conditions = (name: string) => admin('get', 'csr', name, '-o', 'jsonpath={.status.conditions[*].type}');

const capacities = async () =>
  Object.fromEntries((await getNodes(admin)).map(({ metadata, status }) => [metadata.name, status.capacity[fpga]]));

const fetchFrom = (kubectl: Kubectl, [namespace, name]: readonly [string, string], url: string) =>
  kubectl('-n', namespace, 'exec', name, '--', '/probe', 'fetch', '-timeout', '3s', url);

beforeAll(async () => {
  const installation = installed();
  cluster = installation.clusterName('safe');
  const kubelet = { 'template.spec.kubeletConfiguration': { kubeReserved: { cpu: '100m' }, containerLogMaxSize: '5Mi' } };
  manifest = await writeManifest(installation, { cluster, spec: { KubeadmConfigTemplate: kubelet } });
  await addPools(manifest);
  await installation.succeed(['apply', '-f', manifest, '--yes']);
  note('created');
  admin = await kubectlFor(installation, cluster);
  await findMachines();
  await admin('create', 'secret', 'generic', 'word', '--from-literal=word=open-sesame');
});

describe('a new cluster', () => {
  test('a new cluster reaches each kubelet with a verified certificate as soon as it is created', async () => {
    for (const node of [controlPlane, shared, pool]) expect(await admin('get', '--raw', `/api/v1/nodes/${node}/proxy/healthz`)).toBe('ok');
    expect(await admin('-n', 'kube-system', 'logs', `etcd-${controlPlane}`)).not.toBe('');
  });

  test('a new cluster stores Secrets encrypted, and audits them without their content', async () => {
    expect(await storedSecret()).toMatch(/^k8s:enc:secretbox:v1:key-1:/);
    const log = await readInside(controlPlane, `grep '"name":"word"' /var/log/kubernetes/audit/audit.log`);
    expect(log).toContain('"verb":"create"');
    expect(log).not.toContain(Buffer.from('open-sesame').toString('base64'));
  });

  test('a new cluster admits a Pod with hostNetwork only in kube-system', async () => {
    const onHost = { spec: { hostNetwork: true, nodeSelector: { never: 'scheduled' } } };
    await expect(create(admin, pod('default', 'on-host', onHost))).rejects.toThrow(/violates PodSecurity "baseline/);
    expect(await create(admin, pod('kube-system', 'on-host', onHost))).toContain('created');
  });

  test('a new cluster passes all kube-bench checks except those that docs/safeguards.md explains', async () => {
    const folder = await buildKubeBench();
    const check = z.object({ test_number: z.string(), status: z.string() });
    const report = z.object({ Controls: z.array(z.object({ tests: z.array(z.object({ results: z.array(check) })) })) });
    const failed = new Set<string>();
    for (const [machine, targets] of [
      [controlPlane, 'master,etcd,controlplane,node,policies'],
      [shared, 'node'],
    ] as const) {
      await promisify(execFile)('docker', ['cp', folder, `${machine}:/opt/kube-bench`]);
      const run = `cd /opt/kube-bench && KUBECONFIG=/etc/kubernetes/admin.conf ./kube-bench run -D cfg --benchmark cis-1.12 --json --targets`;
      const { Controls } = report.parse(JSON.parse(await readInside(machine, `${run} ${targets}`)));
      const results = Controls.flatMap(({ tests }) => tests.flatMap((group) => group.results));
      const having = (wanted: string) => results.filter(({ status }) => status === wanted).map(({ test_number: number }) => number);
      note(`kube-bench, ${targets}: ${['PASS', 'WARN', 'FAIL'].map((status) => `${having(status).length} ${status}`).join(', ')}`);
      expect(having('PASS').length).toBeGreaterThan(10);
      for (const number of having('FAIL')) failed.add(number);
    }
    const page = await readFile(new URL('../../docs/safeguards.md', import.meta.url), 'utf8');
    expect([...failed]).toEqual([...page.matchAll(/^\| (\d+\.\d+\.\d+) /gm)].map(([, number]) => number));
  });

  test("a new cluster approves a kubelet's later certificate signing request for its own address, and leaves a request for another address pending", async () => {
    const request = async (name: string, address: string): Promise<void> => {
      const subject = `-subj /O=system:nodes/CN=system:node:${shared} -addext subjectAltName=DNS:${shared},IP:${address}`;
      const pem = await readInside(
        shared,
        `openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /dev/null ${subject}`,
      );
      const spec = { signerName: 'kubernetes.io/kubelet-serving', usages: ['digital signature', 'server auth'], request: btoa(pem) };
      const object = JSON.stringify({ apiVersion: 'certificates.k8s.io/v1', kind: 'CertificateSigningRequest', metadata: { name }, spec });
      await readInside(shared, `echo '${object}' | kubectl --kubeconfig /etc/kubernetes/kubelet.conf create --validate=false -f -`);
    };
    await request('foreign', await readInside(pool, 'hostname -i'));
    await request('own', await readInside(shared, 'hostname -i'));
    await untilTrue('the approval', async () => (await conditions('own')) === 'Approved', soon);
    expect(await conditions('foreign')).toBe('');
  });
});

describe('Nodes', () => {
  test('Nodes run kube-network-policies in less than 30 MiB of anonymous memory', async () => {
    const read = 'cd /proc/$(pgrep -x netpol) && cat task/*/schedstat | awk "{ sum += \\$1 } END { print sum / 1e6 }"';
    const script = `${read} && sleep 30 && ${read} && awk '/^(RssAnon|VmRSS)/ { print $2 / 1024 }' status`;
    const [before = 0, after = 0, resident = 0, own = 0] = (await readInside(shared, script)).split('\n').map(Number);
    note(
      `kube-network-policies: ${(after - before).toFixed(1)} ms of CPU in 30 s, ${resident.toFixed(0)} MiB, ${own.toFixed(0)} MiB its own`,
    );
    expect(own).toBeGreaterThan(0);
    expect(own).toBeLessThan(30);
  });

  test("Nodes have Slipway's default kubelet limits, unless the manifest overrides them", async () => {
    expect(JSON.parse(await admin('get', '--raw', `/api/v1/nodes/${shared}/proxy/configz`))).toMatchObject({
      kubeletconfig: {
        podPidsLimit: 4096,
        evictionHard: { 'memory.available': '100Mi', 'nodefs.available': '0%' },
        kubeReserved: { cpu: '100m' },
        containerLogMaxSize: '5Mi',
      },
    });
  });

  test("Nodes limit a Pod's bandwidth", async () => {
    await create(admin, pod('default', 'slow', { annotations: { 'kubernetes.io/ingress-bandwidth': '1M' } }));
    const { node, url } = await running('default', 'slow');
    // Sending 1 MB at 1 Mbit/s takes eight seconds, or seven with the allowed burst. A busy machine can only make it slower.
    // The pauses between the requests count too, because the limit lets a Pod catch up after a pause.
    const send = `curl -sf -H "Filler: $(printf %050000d 0)" $(yes ${url} | head -20) >/dev/null`;
    const seconds = Number(await readInside(node, `start=$(date +%s%N) && ${send} && echo $(($(date +%s%N) - start))`)) / 1e9;
    note(`1 MB to a Pod with 1 Mbit/s: ${seconds.toFixed(1)} s`);
    expect(seconds).toBeGreaterThan(6);
  });

  test('Nodes keep extended resources through a restart of the kubelet and a replacement', async () => {
    expect(await capacities()).toEqual({ [pool]: '2' });
    await readInside(pool, 'systemctl restart kubelet');
    const registered = "journalctl -o cat _PID=$(systemctl show -P MainPID kubelet) | grep 'Successfully registered node'";
    await until('the kubelet to register', () => readInside(pool, registered), soon);
    expect(await capacities()).toEqual({ [pool]: '2' });
    await installed().succeed(['delete', 'machine', pool, '--yes']);
    await findMachines();
    expect(await capacities()).toEqual({ [pool]: '2' });
  });

  test('the autoscaler adds only as many Nodes as the Pods that request an extended resource need', async () => {
    const asking = (amount: number) => ({ container: { resources: { limits: { [licence]: amount } } } });
    for (const [name, amount] of Object.entries({ greedy: 3, one: 1, other: 1 })) await create(admin, pod('default', name, asking(amount)));
    const nodes = [
      await until('a Node with licences', () => running('default', 'one'), { timeoutMs: 300_000 }),
      await running('default', 'other'),
    ];
    const licensed = (await getMachines(installed(), cluster)).map(({ name }) => name).filter((name) => name.includes('-licensed-'));
    expect(nodes.map(({ node }) => [node])).toEqual([licensed, licensed]);
    expect(await installed().succeed(['autoscaler', 'status', `cluster/${cluster}`])).toContain(licence);
    await admin('delete', 'pod', '--wait=false', 'greedy', 'one', 'other');
    await installed().succeed(['scale', `md/${cluster}-licensed`, '--replicas', '0', '--yes']);
  });
});

describe('two tenants that are added to the running cluster', () => {
  let red: Kubectl;
  let blue: Kubectl;

  test('two tenants that are added to a running cluster cause no Machine to be replaced, and their admins can create Pods', async () => {
    const installation = installed();
    const before = await getMachines(installation, cluster);
    await appendFile(manifest, await installation.succeed(['generate', 'tenant', 'red', '--cluster', cluster, '--pool']));
    await appendFile(manifest, await installation.succeed(['generate', 'tenant', 'blue', '--cluster', cluster, '--cpu', '1']));
    await installation.succeed(['apply', '-f', manifest, '--yes']);
    expect((await getMachines(installation, cluster)).map(({ name }) => name)).toEqual(before.map(({ name }) => name));
    red = await kubectlFor(installation, cluster, 'red');
    blue = await kubectlFor(installation, cluster, 'blue');
    await create(red, pod('red', 'web', { container: { resources: { limits: { [fpga]: 1 } } } }));
    await create(red, pod('red', 'client'));
    await create(blue, pod('blue', 'web'));
  });

  test('tenants run their Pods on their own Nodes only', async () => {
    expect([(await running('red', 'web')).node, (await running('red', 'client')).node, (await running('blue', 'web')).node]).toEqual([
      pool,
      pool,
      shared,
    ]);
    await expect(create(blue, pod('blue', 'guest', { spec: { tolerations: [{ operator: 'Exists' }] } }))).rejects.toThrow(/whitelist/);
    await expect(create(blue, pod('blue', 'guest', { spec: { nodeName: pool } }))).rejects.toThrow(/may not set nodeName/);
    await expect(create(red, pod('red', 'guest', { spec: { nodeSelector: { [POOL_KEY]: 'blue' } } }))).rejects.toThrow(/conflicts/);
  });

  test("tenants can neither read nor create objects in each other's Namespace", async () => {
    await red('-n', 'red', 'create', 'secret', 'generic', 'own');
    await expect(blue('-n', 'red', 'get', 'secret', 'own')).rejects.toThrow(/Forbidden/);
    await expect(red('-n', 'blue', 'logs', 'web')).rejects.toThrow(/Forbidden/);
    await expect(create(blue, pod('red', 'guest'))).rejects.toThrow(/Forbidden/);
    await expect(blue('get', 'pods', '--all-namespaces')).rejects.toThrow(/Forbidden/);
    await expect(create(blue, pod('blue', 'guest', { spec: { volumes: [{ name: 'root', hostPath: { path: '/' } }] } }))).rejects.toThrow(
      /PodSecurity/,
    );
  });

  test('tenants reach their own Pods and DNS, and no Pod of the other tenant', async () => {
    const [redWeb, blueWeb, outside] = await Promise.all([running('red', 'web'), running('blue', 'web'), running('default', 'slow')]);
    await red('-n', 'red', 'label', 'pod', 'web', 'app=web');
    await red('-n', 'red', 'expose', 'pod', 'web', '--port=8080');
    expect(await until('the Service', () => fetchFrom(red, ['red', 'client'], 'http://web:8080/'), soon)).toContain('"hostname":"web"');
    await expect(fetchFrom(red, ['red', 'client'], blueWeb.url)).rejects.toThrow(/deadline exceeded/);
    await expect(fetchFrom(blue, ['blue', 'web'], redWeb.url)).rejects.toThrow(/deadline exceeded/);
    // Traffic is also blocked between a tenant's Pod and a Pod on the same Node that has no NetworkPolicy.
    await expect(fetchFrom(blue, ['blue', 'web'], outside.url)).rejects.toThrow(/deadline exceeded/);
    await expect(fetchFrom(admin, ['default', 'slow'], blueWeb.url)).rejects.toThrow(/deadline exceeded/);
    const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'divert', namespace: 'blue' } };
    await expect(
      create(blue, { ...service, spec: { ports: [{ port: 8080 }], externalIPs: [new URL(redWeb.url).hostname] } }),
    ).rejects.toThrow(/externalIPs/);
  });

  test('tenants can neither exceed their quota nor use a system priority class', async () => {
    expect(await blue('-n', 'blue', 'get', 'pod', 'web', '-o', 'jsonpath={.spec.containers[0].resources.limits.memory}')).toBe('512Mi');
    await expect(create(blue, pod('blue', 'big', { container: { resources: { limits: { cpu: 1 } } } }))).rejects.toThrow(/exceeded quota/);
    await expect(create(blue, pod('blue', 'first', { spec: { priorityClassName: 'system-node-critical' } }))).rejects.toThrow(
      /system priority/,
    );
  });

  test('tenants cannot lift their own quota or policies', async () => {
    for (const kind of ['resourcequota', 'limitrange']) {
      await expect(blue('-n', 'blue', 'delete', kind, 'tenant')).rejects.toThrow(/Forbidden/);
    }
    await expect(blue('label', 'namespace', 'blue', '--overwrite', 'pod-security.kubernetes.io/enforce=privileged')).rejects.toThrow(
      /Forbidden/,
    );
    await expect(blue('-n', 'blue', 'delete', 'networkpolicy', 'tenant')).rejects.toThrow(/only the cluster's administrators/);
    const open = {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'open', namespace: 'blue' },
      spec: { podSelector: {}, egress: [{}] },
    };
    await expect(create(blue, open)).rejects.toThrow(/only the cluster's administrators/);
    await expect(blue('-n', 'blue', 'delete', 'rolebinding', 'tenant-admins')).rejects.toThrow(/only the cluster's administrators/);
    expect(await create(admin, open)).toContain('created');
  });

  test("Slipway restores a tenant's NetworkPolicy and ResourceQuota after an administrator has deleted or changed them with kubectl", async () => {
    const pods = () => admin('-n', 'blue', 'get', 'resourcequota', 'tenant', '-o', 'jsonpath={.spec.hard.pods}');
    const before = await pods();
    await admin('-n', 'red', 'delete', 'networkpolicy', 'tenant');
    await admin('-n', 'blue', 'patch', 'resourcequota', 'tenant', '-p', '{"spec":{"hard":{"pods":"999"}}}');
    await untilTrue('the quota', async () => (await pods()) === before, soon);
    await until('the NetworkPolicy', () => admin('-n', 'red', 'get', 'networkpolicy', 'tenant'), soon);
    expect(await installed().succeed(['history', `cluster/${cluster}`, '-o', 'json'])).toContain(
      'ResourceQuota blue/tenant was changed outside Slipway',
    );
  });
});

describe('the key that encrypts Secrets in etcd', () => {
  test('the key that encrypts Secrets in etcd is rotated without a new Machine', async () => {
    const safeguards = { apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterSafeguards', metadata: { name: cluster } };
    await appendFile(manifest, `---\n${stringify({ ...safeguards, spec: { clusterName: cluster, secretsKey: 2 } })}`);
    await installed().succeed(['apply', '-f', manifest, '--yes']);
    expect(await storedSecret()).toMatch(/^k8s:enc:secretbox:v1:key-10002:/);
  });

  test('the key that encrypts Secrets in etcd comes back from a backup after the cluster and its keys were deleted', async () => {
    const installation = installed();
    const backup = (await installation.succeed(['backup', 'create', `cluster/${cluster}`])).trim();
    await installation.succeed(['delete', 'cluster', cluster, '--yes']);
    const next = installation.clusterName('next');
    await installation.succeed(['recover', `cluster/${next}`, '--from', backup, '--yes']);
    const kubectl = await kubectlFor(installation, next);
    expect(atob(await kubectl('get', 'secret', 'word', '-o', 'jsonpath={.data.word}'))).toBe('open-sesame');
  });
});
