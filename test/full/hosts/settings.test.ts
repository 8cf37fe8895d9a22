import { afterAll, beforeAll, expect, test } from 'vitest';
import { SAFEGUARD_NAMES } from '../../../api/safeguards.ts';
import { readInside } from '../../e2e/harness/docker.ts';
import { getNodes, isReady, kubectlFor, type Kubectl } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { walkKills } from '../../e2e/harness/walk-kills.ts';
import { kubeadmSpec, startHomeLab, type Edits } from './home-lab.ts';

const installed = useInstallation('settings');
const cluster = 'e2e-settings';
const configuration = `${kubeadmSpec}.clusterConfiguration`;
const ofWorkers = 'KubeadmConfigTemplate spec.template.spec';
let lab: Awaited<ReturnType<typeof startHomeLab>>;
let generated = '';
let kubectl: Kubectl;

function write(edits: Edits, isGuarded = false): Promise<readonly string[]> {
  const spec = {
    clusterName: cluster,
    ...Object.fromEntries(SAFEGUARD_NAMES.map((name) => [name, isGuarded])),
    ...(isGuarded && { secretsKey: 0 }),
  };
  return lab.write(generated, edits, { apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterSafeguards', metadata: { name: cluster }, spec });
}

const onControlPlane = (script: string): Promise<string> => readInside(lab.hosts[0]?.name ?? '', script);

const auditing = (level: string): Edits => ({
  [`${kubeadmSpec}.files`]: [
    { path: "/etc/kubernetes/own/Jo's policy", content: `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: ${level}}]` },
  ],
  [`${configuration}.apiServer`]: {
    extraArgs: [
      { name: 'audit-policy-file', value: "/own/Jo's policy" },
      { name: 'audit-log-path', value: '/dev/null' },
    ],
    extraVolumes: [{ name: 'own', hostPath: '/etc/kubernetes/own', mountPath: '/own', pathType: 'Directory' }],
    certSANs: ['api.example.com'],
  },
  [`${configuration}.etcd.local`]: { extraArgs: [{ name: 'snapshot-count', value: '5000' }], serverCertSANs: ['etcd.example.com'] },
  [`${ofWorkers}.kubeletConfiguration`]: { maxPods: 66 },
});

beforeAll(async () => {
  lab = await startHomeLab(installed().home.root, { count: 2, label: 'settings' });
  await installed().succeed(lab.importHosts);
  generated = await installed().succeed([
    'generate',
    'cluster',
    '--long',
    cluster,
    '--infrastructure',
    'ssh',
    '--worker-machine-count',
    '1',
  ]);
});
afterAll(() => lab[Symbol.asyncDispose]());

const pods = () => Promise.all(lab.hosts.map(({ name }) => readInside(name, "pgrep -x 'coredns|kube-proxy'")));
const files = () =>
  Promise.all(lab.hosts.map(({ name }) => readInside(name, 'find /etc/kubernetes /var/lib/kubelet/*.* -type f -exec cksum {} + | sort')));

test('a create that a setting has stopped goes on with the corrected one, although its control plane cannot be replaced', async () => {
  const edits = { ...auditing('None'), [`${kubeadmSpec}.preKubeadmCommands`]: ['echo no such mirror >&2; false'] };
  const failed = await installed().run([...(await write(edits)), '--on-failure', 'block']);
  expect([failed.code, failed.stderr]).toEqual([30, expect.stringContaining('no such mirror')]);
  const before = (await getMachines(installed(), cluster)).map(({ name }) => name);
  await installed().succeed(await write({}));
  kubectl = await kubectlFor(installed(), cluster);
  expect((await getMachines(installed(), cluster)).map(({ name }) => name)).toEqual(before);
  expect(await onControlPlane('pgrep -ax kube-apiserver')).not.toContain('audit-policy-file');
});

test('files, volumes, names and arguments change in place although the worker is killed, and Pods keep running', async () => {
  await kubectl('--namespace', 'kube-system', 'rollout', 'status', 'deployment/coredns');
  const [before, apply] = [await pods(), await write(auditing('None'))];
  const kill = { type: 'changeSettings', place: 'during', signal: 'SIGKILL', afterMs: 3000 } as const;
  expect(await walkKills(installed(), [kill], () => installed().succeed(apply))).toHaveLength(1);
  expect(await kubectl('get', '--raw', '/readyz', '--tls-server-name', 'api.example.com')).toBe('ok');
  expect(await onControlPlane('pgrep -ax etcd; openssl x509 -text -in /etc/kubernetes/pki/etcd/server.crt')).toMatch(
    /count=5000[^]*etcd\.example/,
  );
  expect((await getNodes(kubectl)).map(({ status }) => status.capacity['pods'])).toEqual(['110', '66']);
  expect(await pods()).toEqual(before);
});

test.for<readonly [string, Edits, RegExp]>([
  ['a file', auditing('Loud'), /kube-apiserver does not come back[^]*Loud/],
  [
    'a missing volume',
    { [`${configuration}.scheduler.extraVolumes`]: [{ name: 'a', hostPath: '/no/such', mountPath: '/a', pathType: 'File' }] },
    /kube-scheduler does not come back[^]*\/no\/such/,
  ],
  [
    "a kubelet's argument",
    { [`${ofWorkers}.joinConfiguration.nodeRegistration.kubeletExtraArgs`]: [{ name: 'system-reserved', value: 'memory=9999Gi' }] },
    /kubelet does not come back[^]*reservation/,
  ],
])('the former settings return if %s stops a program', async ([, edits, words]) => {
  const before = await files();
  const { code, stderr } = await installed().run(await write({ ...auditing('None'), ...edits }));
  note(stderr.replace(/^[^]*\nSTEP/, 'STEP'));
  expect([code, stderr]).toEqual([30, expect.stringMatching(words)]);
  expect([await files(), (await getNodes(kubectl)).map(isReady)]).toEqual([before, [true, true]]);
  await installed().succeed(['resume', 'cluster', cluster, '--abort', '--yes']);
});

test('all safeguards are switched on in place, and settings that leave the manifest go', async () => {
  const before = (await getMachines(installed(), cluster)).map(({ name }) => name);
  await installed().succeed(await write({}, true));
  const said = await onControlPlane("pgrep -ax 'kube-apiserver|kube-scheduler'; ls /var/log/kubernetes/audit /etc/kubernetes/own");
  expect(said).toMatch(/encryption-provider-config[^]*\naudit\.log/);
  expect([said.match(/profiling=false/g)?.length, said.includes("Jo's")]).toEqual([2, false]);
  // The API server now checks the kubelet's certificate.
  for (const name of before) {
    expect(await kubectl('get', '--raw', `/api/v1/nodes/${name}/proxy/configz`)).toMatch(/"maxPods":110.*"podPidsLimit":4096/);
  }
});
