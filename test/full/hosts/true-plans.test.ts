import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { probeImage, versions } from '../../../api/versions.mjs';
import { readInside } from '../../e2e/harness/docker.ts';
import { kubectlFor, type Kubectl } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { heldByControlPlanes, kubeadmSpec, startHomeLab, type Edits } from './home-lab.ts';

/** Compares plans and exports with what happens, on one control plane whose endpoint a static Pod holds. The tests build on each other. */

const installed = useInstallation('true-plans');
const cluster = 'e2e-true-plans';
const slowly = { timeout: 15 * 60_000 };
const [usualIssuer, newIssuer] = ['https://kubernetes.default.svc.cluster.local', 'https://issuer.example.com'];
let lab: Awaited<ReturnType<typeof startHomeLab>>;
let kubectl: Kubectl;
let generated = '';
let applied: Edits = { 'KubeadmControlPlane metadata.annotations': { 'slipway.dev/upgrade': 'in-place' } };

const onHost = (script: string): Promise<string> => readInside(lab.hosts[0]?.name ?? '', script);
const staticPod = (name: string, spec: object) => ({
  path: `/etc/kubernetes/manifests/${name}.yaml`,
  content: JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'kube-system' },
    spec: { hostNetwork: true, ...spec },
  }),
});

/** Holds an address while it runs, as kube-vip does. */
function holder(address: string) {
  const ip = (verb: string): string => `/host/usr/sbin/chroot /host ip address ${verb} ${address}/32 dev eth0`;
  const command = ['/bin/sh', '-c', `trap '${ip('del')}; exit' TERM; ${ip('replace')}; while :; do /host/usr/bin/sleep 1; done`];
  const image = `registry.k8s.io/kube-proxy:${versions.kubernetes}`;
  return staticPod('holder', {
    containers: [
      { name: 'holder', image, command, securityContext: { privileged: true }, volumeMounts: [{ name: 'host', mountPath: '/host' }] },
    ],
    volumes: [{ name: 'host', hostPath: { path: '/' } }],
  });
}

const files = (...list: readonly object[]): Edits => ({ [`${kubeadmSpec}.files`]: list });
const heldAt = (host: string): Edits => ({ 'SSHCluster spec': { controlPlaneEndpoint: { host } }, ...files(holder(host)) });
const issuers = (...values: readonly string[]): Edits => ({
  [`${kubeadmSpec}.clusterConfiguration.apiServer.extraArgs`]: values.map((value) => ({ name: 'service-account-issuer', value })),
});

async function apply(edits: Edits) {
  const { code, stderr } = await installed().run([
    ...(await lab.write(generated, { ...applied, ...edits })),
    '--on-failure',
    'block',
    '-o',
    'wide',
  ]);
  note(stderr.replace(/\nSTEP [^]*?\n(?=Error|✓)/, '\n'));
  if (code === 0) applied = { ...applied, ...edits };
  return { code, said: stderr.replaceAll(/\s+/g, ' ') };
}

async function applyObjects(...items: readonly object[]): Promise<void> {
  await writeFile(join(installed().home.root, 'objects.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await kubectl('apply', '-f', join(installed().home.root, 'objects.json'));
}

beforeAll(async () => {
  lab = await startHomeLab(installed().home.root, { count: 3, label: 'true-plans' });
  await installed().succeed(lab.importHosts);
  generated = await installed().succeed(['generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh']);
  await apply(heldAt(lab.freeAddress(200)));
  kubectl = await kubectlFor(installed(), cluster);
  await kubectl('--namespace', 'kube-system', 'rollout', 'status', 'deployment/coredns');
}, 15 * 60_000);
afterAll(() => lab[Symbol.asyncDispose]());

const programs = ['etcd', 'kube-apiserver', 'kubelet', 'coredns', 'kube-proxy', 'flanneld'];
const listProcesses = () => Promise.all(programs.map((name) => onHost(`pgrep -x ${name}`)));

test('another issuer is refused with the way, on which only what the plan names restarts', slowly, async () => {
  expect(await apply(issuers(newIssuer))).toEqual({ code: 13, said: expect.stringContaining(`with ${usualIssuer} as its second value`) });
  const [before, token] = [await listProcesses(), (await kubectl('create', 'token', 'default')).trim()];
  expect(await apply(issuers(newIssuer, usualIssuer))).toEqual({
    code: 0,
    said: expect.stringContaining('restarts kube-apiserver, kubelet'),
  });
  const after = await listProcesses();
  expect(programs.filter((_, index) => before[index] !== after[index])).toEqual(['kube-apiserver', 'kubelet']);
  expect(await onHost('pgrep -ax kube-apiserver')).toContain(newIssuer);
  const asPod = [
    '--kubeconfig=/dev/null',
    '--insecure-skip-tls-verify',
    `--server=https://${lab.freeAddress(200)}:6443`,
    `--token=${token}`,
  ];
  expect(await kubectl(...asPod, 'auth', 'whoami')).toContain('default:default');
});

test.for<readonly [string, () => Edits, RegExp]>([
  ['the endpoint', () => files(), /something must hold .*restarts the static Pod of .*endpoint no longer answers/],
  [
    'a static Pod',
    () =>
      files(holder(lab.freeAddress(200)), staticPod('late', { containers: [{ name: 'late', image: 'absent', imagePullPolicy: 'Never' }] })),
    /a static Pod does not come back: late-.*"absent" is not present/,
  ],
  [
    'DNS',
    () => ({ [`${kubeadmSpec}.joinConfiguration.nodeRegistration.kubeletExtraArgs`]: [{ name: 'cluster-dns', value: '127.0.0.9' }] }),
    /running Pods ignore it.*DNS no longer answers at 127.0.0.9/,
  ],
])('a Machine is taken back if its change breaks %s', slowly, async ([, edits, words]) => {
  expect(await apply(edits())).toEqual({ code: 30, said: expect.stringMatching(words) });
  expect(await kubectl('get', '--raw', '/readyz')).toBe('ok');
  await installed().succeed(['resume', 'cluster', cluster, '--abort', '--yes']);
});

test("a Machine is taken back if its change voids a running Pod's token", slowly, async () => {
  // No plan can see a patch.
  const patch = [{ op: 'add', path: '/spec/containers/0/command/-', value: '--api-audiences=other' }];
  const edits = {
    ...files(holder(lab.freeAddress(200)), { path: '/etc/kubernetes/patches/kube-apiserver+json.json', content: JSON.stringify(patch) }),
    [`${kubeadmSpec}.initConfiguration.patches.directory`]: '/etc/kubernetes/patches',
    [`${kubeadmSpec}.joinConfiguration.patches.directory`]: '/etc/kubernetes/patches',
  };
  expect(await apply(edits)).toEqual({ code: 30, said: expect.stringContaining('no longer accepts the token of a running Pod') });
  await installed().succeed(['resume', 'cluster', cluster, '--abort', '--yes']);
});

test("the static Pod's address cannot change, and the way that the refusal names also moves ConfigMaps", slowly, async () => {
  const [from, to] = [lab.freeAddress(200), lab.freeAddress(201)];
  expect(await apply(heldAt(to))).toEqual({ code: 13, said: expect.stringContaining('loadBalancer.onControlPlanes') });
  const [metadata, labels] = [{ name: 'network' }, { app: 'network' }];
  const containers = [{ name: 'network', image: probeImage, envFrom: [{ configMapRef: metadata }] }];
  await applyObjects(
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { KUBERNETES_SERVICE_HOST: from } },
    {
      apiVersion: 'apps/v1',
      kind: 'DaemonSet',
      metadata,
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
    },
  );
  expect([(await apply(heldByControlPlanes(to))).code, (await apply(files())).code]).toEqual([0, 0]);
  kubectl = await kubectlFor(installed(), cluster);
  await kubectl('rollout', 'status', 'daemonset/network');
  expect(await onHost('cat /proc/$(pgrep -x probe)/environ')).toContain(`KUBERNETES_SERVICE_HOST=${to}`);
});

const define = (kind: string) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `${kind.toLowerCase()}s.example.test` },
  spec: {
    group: 'example.test',
    scope: 'Namespaced',
    names: { kind, plural: `${kind.toLowerCase()}s` },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
});

const inShop = (kind: string, more: object, metadata = {}) => ({
  apiVersion: 'example.test/v1',
  kind,
  metadata: { name: 'orders', namespace: 'shop', ...metadata },
  ...more,
});

test("an export brings back an operator's password, and neither its finished restore nor the mirror of a Pod", slowly, async () => {
  const ownedBy = async (apiVersion: string, kind: string, controller: boolean) => ({
    ownerReferences: [
      {
        apiVersion,
        kind,
        controller,
        name: 'orders',
        uid: await kubectl('-n', 'shop', 'get', kind, 'orders', '-o', 'jsonpath={.metadata.uid}'),
      },
    ],
  });
  await applyObjects(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } },
    ...['Database', 'Restore', 'PodEndpoint'].map(define),
  );
  await kubectl('wait', '--for=condition=Established', 'customresourcedefinitions', '--all');
  await kubectl('-n', 'shop', 'run', 'orders', `--image=${probeImage}`);
  await applyObjects(inShop('Database', { status: { phase: 'Failed' } }), inShop('Restore', { status: { finished: true } }));
  await applyObjects(
    inShop('Secret', { apiVersion: 'v1', stringData: { password: 'random' } }, await ownedBy('example.test/v1', 'Database', true)),
    inShop('PodEndpoint', {}, await ownedBy('v1', 'Pod', false)),
  );
  const backup = (await installed().succeed(['backup', 'create', cluster])).trim();
  await kubectl('delete', 'namespace', 'shop');
  const { stdout, stderr } = await installed().run(['backup', 'export', cluster, backup, '-n', 'shop']);
  note(stderr);
  expect(stderr.replaceAll(/\s+/g, ' ')).toMatch(/only mirror a Pod or Node: 1 PodEndpoint.*would run again: 1 Restore \(shop\/orders\)/);
  await writeFile(join(installed().home.root, 'export.yaml'), stdout);
  await kubectl('apply', '-f', join(installed().home.root, 'export.yaml'));
  expect(await kubectl('-n', 'shop', 'get', 'secrets,databases,restores,podendpoints', '-o', 'name')).toBe(
    'secret/orders\ndatabase.example.test/orders\n',
  );
});

test('a plan names the hosts of new Machines, which get the software from a host, or else from the worker', slowly, async () => {
  const [, second, third] = lab.hosts;
  const rule = `ip saddr ${third?.address} tcp dport 61000-65535 drop`;
  await onHost(`nft 'add table ip owner; add chain ip owner in { type filter hook input priority 0; }; add rule ip owner in ${rule}'`);
  const { code, said } = await apply({ 'MachineDeployment spec.replicas': 2 });
  expect([code, said.match(/(?<=provision on )\S+/g)]).toEqual([0, [second?.name, third?.name]]);
  expect((await installed().succeed(['host', 'list'])).match(/in use/g)).toHaveLength(3);
  const served = await onHost("journalctl --unit 'slipway-share-*' | grep 'Connection from'");
  expect([second, third].map((host) => served.includes(`from ${host?.address}:`))).toEqual([true, false]);
});
