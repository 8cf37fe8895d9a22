import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { newestRelease, releaseBefore } from '../../api/kubernetes-releases.mjs';
import { readInside, docker } from './harness/docker.ts';
import { expectSound, type SoundCluster } from './harness/expect-sound.ts';
import { countServersUp } from './harness/haproxy.ts';
import { cordonWorkersAsSlipway, getNodes, kubectlFor, type Kubectl } from './harness/kubectl.ts';
import { killProcess, requireProcess } from './harness/local-processes.ts';
import { writeManifest } from './harness/manifest.ts';
import { note } from './harness/note.ts';
import { untilTrue } from './harness/until.ts';
import { useInstallation } from './harness/use-installation.ts';
import { getMachines } from './harness/views.ts';
import { writeSequence } from './harness/write-sequence.ts';

/** Tests the life of one cluster in Docker. Each test continues where the one before it has ended. */

const [from, to] = [releaseBefore, newestRelease];
const installed = useInstallation('life');
let cluster = '';
let sound: SoundCluster | undefined;

function created(): SoundCluster {
  if (sound === undefined) throw new Error('there is no cluster: its create has failed');
  return sound;
}

const sshKey = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8g operator@example';

const controlPlaneConfig = {
  clusterConfiguration: {
    apiServer: {
      certSANs: ['api.e2e.example', '192.0.2.10'],
      extraArgs: { 'event-ttl': '2h0m0s' },
      extraVolumes: [
        { name: 'extra', hostPath: '/var/lib/e2e-extra', mountPath: '/e2e-extra', readOnly: true, pathType: 'DirectoryOrCreate' },
      ],
    },
    controllerManager: { extraArgs: { 'node-monitor-grace-period': '45s' } },
    scheduler: { extraArgs: { v: '1' } },
    etcd: { local: { extraArgs: { 'heartbeat-interval': '150' } } },
  },
  initConfiguration: { nodeRegistration: { kubeletExtraArgs: { 'max-pods': '61' } } },
  joinConfiguration: { nodeRegistration: { kubeletExtraArgs: { 'max-pods': '62' } } },
  files: [{ path: '/etc/e2e/control-plane', owner: 'root:adm', permissions: '0640', content: 'of the control plane\n' }],
  preKubeadmCommands: ['test -f /etc/e2e/control-plane', 'test ! -f /etc/kubernetes/admin.conf', 'touch /etc/e2e/before'],
  postKubeadmCommands: ['test -f /etc/kubernetes/kubelet.conf', 'touch /etc/e2e/after'],
};

const workerConfig = {
  joinConfiguration: {
    nodeRegistration: {
      kubeletExtraArgs: { 'max-pods': '63', 'node-labels': 'example.com/tier=batch' },
      taints: [{ key: 'example.com/dedicated', value: 'batch', effect: 'PreferNoSchedule' }],
    },
  },
  users: [{ name: 'e2e-operator', shell: '/bin/bash', groups: 'adm', sudo: 'ALL=(ALL) NOPASSWD:ALL', sshAuthorizedKeys: [sshKey] }],
  files: [
    { path: '/etc/e2e/encoded', encoding: 'base64', content: Buffer.from('decoded').toString('base64') },
    { path: '/etc/environment', append: true, content: 'E2E=appended\n' },
  ],
};

const sharedFolder = (): string => join(installed().home.root, 'shared');

function manifestOf(version: string, controlPlanes: number): Promise<string> {
  return writeManifest(installed(), {
    cluster,
    controlPlanes,
    spec: {
      Cluster: {
        'clusterNetwork.apiServerPort': 7443,
        'clusterNetwork.serviceDomain': 'e2e.local',
        'clusterNetwork.pods.cidrBlocks': ['10.200.0.0/16'],
        'clusterNetwork.services.cidrBlocks': ['10.201.0.0/20'],
      },
      KubeadmControlPlane: {
        version,
        kubeadmConfigSpec: controlPlaneConfig,
        'machineTemplate.metadata.labels': { 'node.cluster.x-k8s.io/pool': 'control' },
      },
      KubeadmConfigTemplate: { 'template.spec': workerConfig },
      MachineDeployment: {
        'template.spec.version': version,
        'template.metadata.labels': { 'node-role.kubernetes.io/worker': '', 'node.cluster.x-k8s.io/pool': 'batch' },
      },
      DockerMachineTemplate: { 'template.spec.extraMounts': [{ hostPath: sharedFolder(), containerPath: '/shared', readOnly: true }] },
    },
  });
}

test('three control planes and a worker Node are created although the Temporal worker is killed, and all control planes are etcd voters and HAProxy backends', async () => {
  const installation = installed();
  cluster = installation.clusterName('life');
  await mkdir(sharedFolder());
  await writeFile(join(sharedFolder(), 'greeting'), 'from the host');
  const manifest = await manifestOf(from, 3);
  const applied = installation.start(['apply', '--yes', '-f', manifest]);
  await untilTrue('a Machine that kubeadm is at work on', async () =>
    (await getMachines(installation, cluster)).some(({ phase }) => phase === 'Bootstrapping'),
  );
  await killProcess(requireProcess(installation.home, 'worker'));
  note('the worker was killed');
  await installation.up();
  const { code, stderr } = await applied.ended;
  expect([code, code === 0 ? '' : stderr]).toEqual([0, '']);
  sound = await expectSound(installation, cluster);
  expect(sound.machines.map(({ role }) => role)).toEqual(['control-plane', 'control-plane', 'control-plane', 'worker']);
  await untilTrue('three API servers behind HAProxy', async () => (await countServersUp(cluster)) === 3);
});

test('every option in the manifest takes effect on the machines to which it applies', async () => {
  const { machines, kubectl } = created();
  const [first = '', second = '', third = '', worker = ''] = machines.map(({ name }) => name);
  const controlPlane = [first, second, third];
  const nodes = new Map((await getNodes(kubectl)).map((node) => [node.metadata.name, node]));

  expect(nodes.get(worker)?.metadata.labels).toMatchObject({
    'example.com/tier': 'batch',
    'node-role.kubernetes.io/worker': '',
    'node.cluster.x-k8s.io/pool': 'batch',
  });
  expect(nodes.get(worker)?.spec.taints).toContainEqual({ key: 'example.com/dedicated', value: 'batch', effect: 'PreferNoSchedule' });
  expect(nodes.get(worker)?.status.capacity['pods']).toBe('63');
  expect(controlPlane.map((name) => Number(nodes.get(name)?.status.capacity['pods'])).toSorted((a, b) => a - b)).toEqual([61, 62, 62]);
  for (const name of controlPlane) {
    expect(nodes.get(name)?.metadata.labels).toMatchObject({ 'node.cluster.x-k8s.io/pool': 'control' });
    expect(nodes.get(name)?.spec.taints.map(({ key }) => key)).toContain('node-role.kubernetes.io/control-plane');
    const staticPods = await readInside(name, 'cat /etc/kubernetes/manifests/*.yaml');
    for (const flag of [
      '--event-ttl=2h0m0s',
      '--node-monitor-grace-period=45s',
      '--v=1',
      '--heartbeat-interval=150',
      '--secure-port=7443',
      'mountPath: /e2e-extra',
    ]) {
      expect(staticPods).toContain(flag);
    }
    const names = await readInside(name, 'openssl x509 -noout -ext subjectAltName -in /etc/kubernetes/pki/apiserver.crt');
    for (const san of ['DNS:api.e2e.example', 'IP Address:192.0.2.10', 'IP Address:127.0.0.1']) expect(names).toContain(san);
    expect(await readInside(name, 'stat -c "%a %U:%G" /etc/e2e/control-plane; ls /etc/e2e')).toBe(
      '640 root:adm\nafter\nbefore\ncontrol-plane',
    );
  }
  expect(await readInside(worker, 'cat /etc/e2e/encoded; tail -n 1 /etc/environment')).toBe('decodedE2E=appended');
  expect(await readInside(worker, 'getent passwd e2e-operator; id -nG e2e-operator; cat ~e2e-operator/.ssh/authorized_keys')).toMatch(
    /^e2e-operator:.*:\/bin\/bash\ne2e-operator adm\nssh-ed25519 AAAA/,
  );
  expect(await readInside(worker, 'cat /shared/greeting; touch /shared/x 2>/dev/null || echo read-only')).toBe('from the hostread-only');
  expect(await readInside(worker, 'grep clusterDomain /var/lib/kubelet/config.yaml')).toBe('clusterDomain: e2e.local');
  expect(await kubectl('get', 'service', 'kubernetes', '-o', 'jsonpath={.spec.clusterIP}')).toBe('10.201.0.1');
  expect(await kubectl('get', 'nodes', '-o', 'jsonpath={.items[*].spec.podCIDR}')).toMatch(/^(10\.200\.\d+\.0\/24 ?){4}$/);
});

test('scaling the control planes from 3 to 1 while a client writes loses no acknowledged write', async () => {
  const installation = installed();
  const writer = writeSequence(join(installation.home.root, `${cluster}.kubeconfig`));
  onTestFinished(() => writer.abort());
  await installation.succeed(['scale', `kubeadmcontrolplane/${cluster}-control-plane`, '--replicas', '1', '--yes']);
  note(`longest gap ${Math.round(writer.longestGapMs())} ms`);
  const { acknowledged, lost } = await writer.stop();
  expect(lost).toEqual([]);
  expect(acknowledged).toBeGreaterThan(100);
  const { machines } = await expectSound(installation, cluster);
  expect(machines.map(({ role }) => role)).toEqual(['control-plane', 'worker']);
  const events = (await installation.succeed(['backup', 'audit-log', `cluster/${cluster}`])).trim().split('\n');
  expect([events[0], events.at(-1)].map((line) => JSON.parse(line ?? ''))).toMatchObject([{ kind: 'Event' }, { kind: 'Event' }]);
});

async function versions(kubectl: Kubectl): Promise<readonly string[]> {
  return (await getNodes(kubectl)).map(({ status }) => status.nodeInfo.kubeletVersion);
}

test('a minor upgrade replaces all Machines while a client writes, and no acknowledged write is lost', async () => {
  const installation = installed();
  const kubectl = await kubectlFor(installation, cluster);
  expect(await versions(kubectl)).toEqual([from, from]);
  const old = (await getMachines(installation, cluster)).map(({ name }) => name);

  const after = await manifestOf(to, 1);
  const foreseen =
    /take a backup[\s\S]*upload kubeadm's configuration[\s\S]*join the control plane[\s\S]*remove[\s\S]*upgrade CoreDNS, kube-proxy and flannel/;
  // `slipway plan` stops early while static Pods are still starting, so the test repeats it until the plan is complete.
  const isForeseen = async (): Promise<boolean> => {
    const { code, stdout } = await installation.run(['plan', '-f', after]);
    return code === 1 && foreseen.test(stdout);
  };
  await untilTrue('a plan to its end', isForeseen, { everyMs: 1000 });

  const writer = writeSequence(join(installation.home.root, `${cluster}.kubeconfig`));
  onTestFinished(() => writer.abort());
  const startedAt = performance.now();
  await installation.succeed(['apply', '-f', after, '--yes']);
  note(
    `${from} → ${to}, 1 + 1: ${Math.round((performance.now() - startedAt) / 1000)} s, longest gap ${Math.round(writer.longestGapMs())} ms`,
  );
  const { acknowledged, lost } = await writer.stop();
  expect(lost).toEqual([]);
  expect(acknowledged).toBeGreaterThan(100);

  const { machines } = await expectSound(installation, cluster);
  expect(machines.filter(({ name }) => old.includes(name))).toEqual([]);
  expect(await versions(kubectl)).toEqual([to, to]);
  expect(
    await kubectl('-n', 'kube-system', 'get', 'daemonset', 'kube-proxy', '-o', 'jsonpath={.spec.template.spec.containers[0].image}'),
  ).toContain(to);
});

test('a cluster that has lost its control plane is recovered from its backup, and an old kubeconfig still works', async () => {
  const installation = installed();
  const kubectl = await kubectlFor(installation, cluster);
  await kubectl('create', 'secret', 'generic', 'before', '--from-literal=word=here');
  await cordonWorkersAsSlipway(kubectl);
  const backup = (await installation.succeed(['backup', 'create', `cluster/${cluster}`])).trim();
  await kubectl('create', 'configmap', 'after', '--from-literal=word=gone');
  const machines = await getMachines(installation, cluster);
  const [lost] = machines.filter(({ role }) => role === 'control-plane').map(({ name }) => name);
  await docker.getContainer(lost ?? '').remove({ force: true, v: true });

  const startedAt = performance.now();
  const recovered = await installation.run(['recover', `cluster/${cluster}`, '--yes', '--reason', 'its machine is gone']);
  expect([recovered.code, recovered.stderr]).toEqual([0, expect.stringContaining(`backup ${backup} is intact`)]);
  note(`recovered 1 + 1 in ${Math.round((performance.now() - startedAt) / 1000)} s`);
  const restored = await expectSound(installation, cluster);
  expect(restored.machines.map(({ name }) => name)).not.toContain(lost);
  expect(atob(await kubectl('get', 'secret', 'before', '-o', 'jsonpath={.data.word}'))).toBe('here');
  expect(await kubectl('-n', 'kube-system', 'logs', '-l', 'component=etcd')).not.toBe('');
  await expect(kubectl('get', 'configmap', 'after')).rejects.toThrow(/NotFound/);
  expect(await kubectl('get', 'nodes', '-o', 'jsonpath={.items[*].spec.unschedulable}')).toBe('');
});
