import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { runCommand } from '../../../setup/run-command.mjs';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { getNodes, isReady, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { writeSequence } from '../../e2e/harness/write-sequence.ts';
import { startTestHosts } from './test-hosts.ts';
import { findCutOffPods } from './pod-traffic.ts';

const installed = useInstallation('kube-vip');
const image = 'ghcr.io/kube-vip/kube-vip:v1.2.3';
const podPath = '/etc/kubernetes/manifests/kube-vip.yaml';
const kubeconfig = '/etc/kubernetes/admin.conf';

/** Returns a static Pod of kube-vip. Its lease lasts an hour, so the address moves only if its holder gives the lease up. */
function kubeVipPod(address: string): string {
  const env = { address, cp_enable: true, vip_interface: 'eth0', vip_subnet: 32, vip_arp: true, vip_leaderelection: true };
  const lease = { vip_leaseduration: 3600, vip_renewdeadline: 3000, vip_retryperiod: 1 };
  const container = {
    name: 'kube-vip',
    image,
    args: ['manager'],
    env: Object.entries({ ...env, ...lease }).map(([name, value]) => ({ name, value: String(value) })),
    securityContext: { capabilities: { add: ['NET_ADMIN', 'NET_RAW'] } },
    volumeMounts: [{ name: 'kubeconfig', mountPath: kubeconfig }],
  };
  return stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'kube-vip', namespace: 'kube-system' },
    spec: {
      hostNetwork: true,
      hostAliases: [{ ip: '127.0.0.1', hostnames: ['kubernetes'] }],
      containers: [container],
      volumes: [{ name: 'kubeconfig', hostPath: { path: kubeconfig, type: 'FileOrCreate' } }],
    },
  });
}

test('a kube-vip Pod in files serves the endpoint while the cluster is created, rolled, renewed, scaled and deleted', async ({ skip }) => {
  if ((await docker.listImages({ filters: { reference: [image] } })).length === 0) {
    await runCommand('docker', ['pull', image], { timeoutMs: 600_000 }).catch(() => skip(`${image} cannot be pulled`));
  }
  const installation = installed();
  const { succeed, home } = installation;
  const cluster = installation.clusterName('vip');
  const { hosts, user, key, remove } = await startTestHosts({ count: 3, label: 'vip' });
  onTestFinished(remove);
  const [keyFile, list, manifest] = [join(home.root, 'key'), join(home.root, 'hosts.csv'), join(home.root, 'vip.yaml')];
  await writeFile(keyFile, key.privateKey, { mode: 0o600 });
  await writeFile(list, ['address,name', ...hosts.map(({ name, address }) => `${address},${name}`)].join('\n'));
  await succeed(['host', 'import', '-f', list, '--user', user, '--key-file', keyFile, '--trust-on-first-use']);

  const address = hosts[0]?.address.replace(/\d+$/, '200') ?? '';
  const findHosts = async (command: string): Promise<readonly string[]> =>
    (await Promise.all(hosts.map(async ({ name }) => ((await readInside(name, command)) === '' ? [] : [name])))).flat();
  const findHolders = () => findHosts(`ip -4 -o address show to ${address}`);
  const flags = ['--infrastructure', 'ssh', '--control-plane-endpoint', address, '--worker-machine-count', '0'];
  const generated = await succeed(['generate', 'cluster', '--long', cluster, ...flags]);
  const apply = async (replicas: number, commands: object = {}): Promise<void> => {
    const documents = parseAllDocuments(generated).map((document) => {
      const set = (path: string, value: unknown) => document.setIn(path.split('.'), document.createNode(value));
      if (document.get('kind') === 'SSHMachineTemplate') set('spec.template.spec', { preLoadImages: [image] });
      if (document.get('kind') === 'KubeadmControlPlane') {
        set('spec.replicas', replicas);
        set('spec.kubeadmConfigSpec', { files: [{ path: podPath, content: kubeVipPod(address) }], ...commands });
      }
      return String(document);
    });
    await writeFile(manifest, documents.join('---\n'));
    note(await succeed(['apply', '-f', manifest, '--yes']));
    expect((await getNodes(await kubectlFor(installation, cluster))).map(isReady)).toEqual(Array(replicas).fill(true));
    expect(await findHolders()).toHaveLength(1);
    expect(await findCutOffPods(await kubectlFor(installation, cluster))).toEqual([]);
  };

  await apply(1);
  const first = await findHolders();
  expect(
    await findHosts('systemctl list-units --plain --no-legend slipway-haproxy.service slipway-keepalived.service slipway-address.service'),
  ).toEqual([]);

  // The usual work-around for kubeadm's admin.conf changes the template, so the Machine that holds the address is replaced.
  const workAround = {
    preKubeadmCommands: [`sed -i 's#path: ${kubeconfig}#path: /etc/kubernetes/super-admin.conf#' ${podPath}`],
    postKubeadmCommands: [`sed -i 's#path: /etc/kubernetes/super-admin.conf#path: ${kubeconfig}#' ${podPath}`],
  };
  const writer = writeSequence(join(home.root, `${cluster}.kubeconfig`));
  onTestFinished(() => writer.abort());
  await untilTrue('writes', () => writer.acknowledged() > 0);
  await apply(1, workAround);
  expect(await findHolders()).not.toEqual(first);
  expect((await writer.stop()).lost).toEqual([]);
  note(`the address moved: longest gap ${Math.round(writer.longestGapMs())} ms`);

  const [holder = ''] = await findHolders();
  const processID = await readInside(holder, 'pgrep -x kube-vip');
  await succeed(['certs', 'renew', cluster]);
  expect(await readInside(holder, 'pgrep -x kube-vip')).not.toBe(processID);

  await apply(3, workAround);

  // A kube-vip that is killed leaves its address on the host.
  await readInside((await findHolders()).join(), 'systemctl stop kubelet && pkill -KILL -x kube-vip');
  await succeed(['delete', 'cluster', cluster, '--yes']);
  expect(await findHolders()).toEqual([]);
  expect(await succeed(['host', 'list'])).not.toContain('quarantined');
}, 1_800_000);
