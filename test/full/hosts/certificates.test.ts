import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { docker, execInside, readInside } from '../../e2e/harness/docker.ts';
import { getNodes, kubectlFor, type Kubectl } from '../../e2e/harness/kubectl.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines, type MachineView } from '../../e2e/harness/views.ts';
import { expireKubelet, servedDays, shortenCertificates, untilOperations, untilScheduled } from '../short-certificates.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';

// These tests run in order on one cluster, whose only control plane cannot be replaced.
const installed = useInstallation('certificates');
let lent: TestHosts;
let cluster = '';
let kubectl: Kubectl;
let machines: readonly MachineView[] = [];
let host = '';
const hostOf = (machine: MachineView | undefined) => lent.hosts.find(({ address }) => address === machine?.address)?.name ?? '';
const untilExpired = () =>
  untilTrue('the certificates to expire', async () => (await execInside(host, 'openssl x509 -checkend 0 -in /tmp/old.crt')).code === 1, {
    everyMs: 2000,
  });

async function shorten(seconds: number): Promise<void> {
  await shortenCertificates(host, seconds);
  await readInside(host, 'cp /etc/kubernetes/pki/apiserver.crt /tmp/old.crt');
}

beforeAll(async () => {
  lent = await startTestHosts({ count: 2, label: 'certificates' });
  const installation = installed();
  cluster = installation.clusterName('home');
  const inHome = async (name: string, content: string): Promise<string> => {
    await writeFile(join(installation.home.root, name), content, { mode: 0o600 });
    return join(installation.home.root, name);
  };
  const keyFile = await inHome('owner-key', lent.key.privateKey);
  const rows = lent.hosts.map(({ name, address }) => `${address},${lent.user},${name},${keyFile}\n`);
  await installation.succeed([
    'host',
    'import',
    '-f',
    await inHome('hosts.csv', `address,user,name,key file\n${rows.join('')}`),
    '--trust-on-first-use',
  ]);
  const generate = ['generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '1'];
  const documents = [...parseAllDocuments(await installation.succeed([...generate, '--api-version', 'v1beta1']))];
  const controlPlane = documents.find((document) => document.get('kind') === 'KubeadmControlPlane');
  // With a small quota the health watch reads the control plane at each check, and not every five minutes.
  const etcd = { local: { extraArgs: { 'quota-backend-bytes': String(64 * 1024 ** 2) } } };
  controlPlane?.setIn(['spec', 'kubeadmConfigSpec', 'clusterConfiguration', 'etcd'], controlPlane.createNode(etcd));
  controlPlane?.setIn(['spec', 'rolloutBefore', 'certificatesExpiryDays'], 30);
  await installation.succeed(['apply', '-f', await inHome('home.yaml', documents.map(String).join('---\n')), '--yes']);
  kubectl = await kubectlFor(installation, cluster);
  machines = await getMachines(installation, cluster);
  host = hostOf(machines[0]);
});
afterAll(() => lent.remove());

test('Slipway renews certificates that last three minutes by itself and in place, and the cluster outlives them', async () => {
  await shorten(180);
  expect(await untilOperations(installed(), cluster, 'renew', 1)).toMatchObject([{ phase: 'Succeeded', actor: 'slipway' }]);
  await untilExpired();
  await untilScheduled(kubectl, 'in-time');
  expect([await servedDays(host, 6443), await servedDays(host, 2379)]).toEqual([365, 365]);
  expect(await readInside(host, 'find /etc/kubernetes/pki -type f ! -perm 0600')).toBe('');
});

test('the command brings back a cluster that was switched off until all its certificates had expired', async () => {
  await installed().succeed(['pause', 'cluster', cluster]);
  await shorten(20);
  for (const machine of machines) await expireKubelet(host, { container: hostOf(machine), node: machine.name });
  await untilExpired();
  await docker.getContainer(host).restart();
  await untilTrue('the notice', async () => (await installed().succeed(['describe', 'cluster', cluster])).includes('CertificatesCurrent'), {
    everyMs: 5000,
  });
  await expect(kubectl('get', 'nodes', '--request-timeout=5s')).rejects.toThrow(/connect|certificate/);

  await installed().succeed(['certs', 'renew', `cluster/${cluster}`, '--detach']);
  await installed().succeed(['resume', 'cluster', cluster]);
  const renewals = await untilOperations(installed(), cluster, 'renew', 2);
  expect(renewals.filter(({ actor }) => actor !== 'slipway')).toMatchObject([{ phase: 'Succeeded' }]);
  const since = Date.now();
  await untilScheduled(kubectl, 'too-late');
  const renewTimes = () => kubectl('-n', 'kube-node-lease', 'get', 'leases', '-o', 'jsonpath={.items[*].spec.renewTime}');
  await untilTrue('both kubelets to report', async () => (await renewTimes()).split(' ').every((time) => Date.parse(time) > since), {
    everyMs: 2000,
  });
  expect((await getNodes(kubectl)).map(({ metadata }) => metadata.name)).toEqual(machines.map(({ name }) => name));
});
