import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readInside } from './harness/docker.ts';
import { expectSound, type SoundCluster } from './harness/expect-sound.ts';
import { countServersUp } from './harness/haproxy.ts';
import { getNodes } from './harness/kubectl.ts';
import { killProcess, requireProcess } from './harness/local-processes.ts';
import { writeManifest } from './harness/manifest.ts';
import { note } from './harness/note.ts';
import { untilTrue } from './harness/until.ts';
import { useInstallation } from './harness/use-installation.ts';
import { getMachines } from './harness/views.ts';
import { writeSequence } from './harness/write-sequence.ts';

const installed = useInstallation('create-3-1');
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

test('three control planes and a worker Node are created although the Temporal worker is killed, and all three vote and are in HAProxy', async () => {
  const installation = installed();
  cluster = installation.clusterName('c31');
  const shared = join(installation.home.root, 'shared');
  await mkdir(shared);
  await writeFile(join(shared, 'greeting'), 'from the host');
  const manifest = await writeManifest(installation, {
    cluster,
    controlPlanes: 3,
    spec: {
      Cluster: {
        'clusterNetwork.apiServerPort': 7443,
        'clusterNetwork.serviceDomain': 'e2e.local',
        'clusterNetwork.pods.cidrBlocks': ['10.200.0.0/16'],
        'clusterNetwork.services.cidrBlocks': ['10.201.0.0/20'],
      },
      KubeadmControlPlane: {
        kubeadmConfigSpec: controlPlaneConfig,
        'machineTemplate.metadata.labels': { 'node.cluster.x-k8s.io/pool': 'control' },
      },
      KubeadmConfigTemplate: { 'template.spec': workerConfig },
      MachineDeployment: { 'template.metadata.labels': { 'node-role.kubernetes.io/worker': '', 'node.cluster.x-k8s.io/pool': 'batch' } },
      DockerMachineTemplate: { 'template.spec.extraMounts': [{ hostPath: shared, containerPath: '/shared', readOnly: true }] },
    },
  });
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

test('every option of the manifest takes effect on the machines that it is for', async () => {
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
});
