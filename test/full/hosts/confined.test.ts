import { afterAll, beforeAll, expect, test } from 'vitest';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { kubectlFor, type Kubectl } from '../../e2e/harness/kubectl.ts';
import { until } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { heldByControlPlanes, startHomeLab, type Edits } from './home-lab.ts';
import { discoveryPath } from '../../../domain/kubeadm/paths.ts';

/** What root on a worker and a stranger beside the cluster can do. Of three hosts, the third is the stranger until it joins. */

const installed = useInstallation('confined');
const cluster = 'e2e-confined';
let lab: Awaited<ReturnType<typeof startHomeLab>>;
let kubectl: Kubectl;
let [generated, controlPlane, worker, endpoint] = ['', '', '', ''];

const on = (index: number, script: string): Promise<string> => readInside(lab.hosts[index]?.name ?? '', `{ ${script}\n} 2>&1 || true`);
const addressOf = (index: number): string => lab.hosts[index]?.address ?? '';

function write(safeguards: object = {}, edits: Edits = {}): Promise<readonly string[]> {
  const spec = { clusterName: cluster, ...safeguards };
  // Keeps the credential for the join, which Slipway deletes afterwards.
  const keep = {
    'KubeadmConfigTemplate spec.template.spec.preKubeadmCommands': [`cp ${discoveryPath} /root/join.conf`],
  };
  const document = { apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterSafeguards', metadata: { name: cluster }, spec };
  return lab.write(generated, { ...heldByControlPlanes(endpoint), ...keep, ...edits }, document);
}

beforeAll(async () => {
  lab = await startHomeLab(installed().home.root, { count: 3, label: 'confined' });
  endpoint = lab.freeAddress(200);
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
  await installed().succeed(await write());
  kubectl = await kubectlFor(installed(), cluster);
  const machines = await getMachines(installed(), cluster);
  [controlPlane = '', worker = ''] = ['control-plane', 'worker'].map((role) => machines.find((each) => each.role === role)?.name);
});
afterAll(() => lab[Symbol.asyncDispose]());

/** Requests a certificate from the worker, and returns what kubectl said. */
function request(
  name: string,
  { kubeconfig, signer, node, names }: Record<'kubeconfig' | 'signer' | 'node' | 'names', string>,
): Promise<string> {
  const usage = signer === 'kubelet-serving' ? 'server auth' : 'client auth';
  const openssl = `openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /dev/null -subj /O=system:nodes/CN=system:node:${node} ${names && `-addext subjectAltName=${names}`}`;
  return on(
    1,
    `kubectl --kubeconfig ${kubeconfig} create --validate=false -f - <<END
{apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: ${name}}, spec: {signerName: kubernetes.io/${signer}, usages: [digital signature, ${usage}], request: $(${openssl} 2>/dev/null | base64 -w 0)}}
END`,
  );
}

const isApproved = async (name: string): Promise<boolean> => (await kubectl('get', 'csr', name)).includes('Approved');

test('what a worker has joined with is good only for its own Node', async () => {
  const asJoining = { kubeconfig: '/root/join.conf', signer: 'kube-apiserver-client-kubelet', names: '' };
  expect(await request('other', { ...asJoining, node: controlPlane })).toContain('forbidden');
  expect(await on(1, `kubectl --kubeconfig /root/join.conf get node ${controlPlane}`)).toContain('forbidden');
  expect(await request('own', { ...asJoining, node: worker })).toContain('created');
  await until('its own certificate', () => isApproved('own'));
});

test("flannel's token on a worker changes only that Node, and not its labels", async () => {
  const token = 'cat /proc/$(pgrep -x flanneld)/root/var/run/secrets/kubernetes.io/serviceaccount/token';
  const asFlannel = `curl -sS --cacert /etc/kubernetes/pki/ca.crt -H "Authorization: Bearer $(${token})" -X PATCH -H 'Content-Type: application/strategic-merge-patch+json'`;
  const patch = (node: string, change: object) =>
    on(1, `${asFlannel} -d '${JSON.stringify(change)}' https://${endpoint}:6443/api/v1/nodes/${node}/status`);
  const sick = { status: { conditions: [{ type: 'FrequentKubeletRestart', status: 'True' }] } };
  expect(await patch(controlPlane, sick)).toContain('only the Node on which it runs');
  expect(await patch(worker, { metadata: { labels: { 'node-role.kubernetes.io/control-plane': '' } } })).toContain("a Node's labels");
  expect(await patch(worker, { metadata: { annotations: { 'flannel.alpha.coreos.com/test': 'yes' } } })).toContain('"kind": "Node"');
});

test('a worker gets no serving certificate for the endpoint or another host, although its host reports their address', async () => {
  const lie = `#!/bin/sh\n/bin/ip "$@" | sed 's/${addressOf(1)}\\b/${endpoint}/g'`;
  await on(1, `cat >/usr/local/sbin/ip <<'END'\n${lie}\nEND\nchmod +x /usr/local/sbin/ip`);
  await installed().run(['host', 'check', lab.hosts[1]?.name ?? '']);
  await on(1, 'rm /usr/local/sbin/ip');
  const asKubelet = { kubeconfig: '/etc/kubernetes/kubelet.conf', signer: 'kubelet-serving', node: worker };
  const wanted = Object.entries({ endpoint, neighbour: addressOf(0), itself: addressOf(1) });
  for (const [name, address] of wanted) expect(await request(name, { ...asKubelet, names: `IP:${address}` })).toContain('created');
  await until('the certificate for its own address', () => isApproved('itself'), { timeoutMs: 120_000 });
  expect([await isApproved('endpoint'), await isApproved('neighbour')]).toEqual([false, false]);
});

/** Returns those of the control plane's ports that a host can connect to. */
async function openPorts(from: number, address = addressOf(0)): Promise<string> {
  const script = `for port in 22 2379 2380 6443 10250; do timeout 1 bash -c "exec 3<>/dev/tcp/${address}/$port" 2>/dev/null && echo $port & done; wait`;
  return (await on(from, script))
    .trim()
    .split('\n')
    .map(Number)
    .toSorted((a, b) => a - b)
    .join(' ');
}
const all = '22 2379 2380 6443 10250';

test("a new cluster's ports answer its Machines and no stranger, in IPv4 and IPv6, and `host check` does not mind", async () => {
  expect([await openPorts(1), await openPorts(2)]).toEqual([all, '22 6443']);
  for (const index of [0, 2]) {
    await on(index, `sysctl -w net.ipv6.conf.eth0.disable_ipv6=0; ip address add fd00:5::${index + 1}/64 dev eth0 nodad`);
  }
  expect(await openPorts(2, 'fd00:5::1')).toBe('22 6443');
  await on(2, `bash -c 'echo >/dev/udp/${addressOf(0)}/8472; echo >/dev/udp/fd00:5::1/8472'`);
  expect(await on(0, 'nft list table inet slipway')).toContain('udp dport 8472 counter packets 2 ');
  await installed().succeed(['host', 'check', '--all']);
});

test('the firewall is back after a reboot, and after somebody has deleted its table', async () => {
  await docker.getContainer(lab.hosts[1]?.name ?? '').restart();
  await on(0, 'nft delete table inet slipway');
  for (const index of [1, 0]) {
    await expect.poll(() => on(index, 'nft list table inet slipway'), { timeout: 120_000, interval: 1000 }).toContain(addressOf(1));
  }
});

test.for([
  ['ufw', 'ufw allow 22,2379,2380,6443,10250/tcp; ufw allow 8472/udp; ufw --force enable; ufw reload', 'ufw disable'],
  [
    'firewalld',
    'systemctl start firewalld; for port in 2379-2380/tcp 6443/tcp 10250/tcp 8472/udp; do firewall-cmd --permanent --add-port=$port; done; firewall-cmd --complete-reload',
    'systemctl disable --now firewalld',
  ],
] as const)('beside %s, which opens the same ports to all, both firewalls apply', async ([name, start, stop]) => {
  await on(0, `apt-get update; DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends ${name}; ${start}`);
  await on(0, 'systemd-run --unit=listen socat TCP-LISTEN:8000,fork,reuseaddr /dev/null');
  const reachesOtherPort = async () =>
    (await on(1, `timeout 1 bash -c 'exec 3<>/dev/tcp/${addressOf(0)}/8000' && echo yes`)).endsWith('yes');
  const seen = [await openPorts(1), await openPorts(2), await reachesOtherPort()];
  await on(0, stop);
  expect([...seen, await openPorts(2), await reachesOtherPort()]).toEqual([all, '22 6443', false, '22 6443', true]);
});

test('the manifest limits the API, trusts a network and switches the firewall off and on, all in place', async () => {
  const seen: string[] = [];
  for (const spec of [{ apiNetworks: [] }, { trustedNetworks: [`${addressOf(2)}/32`, 'fd00:5::/64'] }, { firewall: false }, {}]) {
    await installed().succeed(await write(spec));
    seen.push(await openPorts(2));
    expect(await kubectl('get', 'nodes', '-o', 'name')).toBe(`node/${controlPlane}\nnode/${worker}\n`);
  }
  expect(seen).toEqual(['22', all, all, '22 6443']);
});

test('a network that leaves the manifest loses its access, also on a host that lacked nft or was off then', async () => {
  const reachesWorker = async (): Promise<boolean> => (await openPorts(2, addressOf(1))).includes('10250');
  const described = () => installed().succeed(['describe', 'cluster', cluster]);
  const patient = { timeout: 180_000, interval: 2000 };
  await on(1, 'mv /usr/sbin/nft /root');
  const { code, stderr } = await installed().run(await write({ trustedNetworks: [`${addressOf(2)}/32`] }));
  expect([code, stderr]).toEqual([0, expect.stringContaining('lacks nft')]);
  expect([await openPorts(2), await reachesWorker()]).toEqual([all, false]);
  expect(await described()).toContain('PortsClosed');
  await on(1, 'mv /root/nft /usr/sbin');
  await expect.poll(reachesWorker, patient).toBe(true);
  await expect.poll(described, patient).not.toContain('PortsClosed');

  const [off, apply] = [docker.getContainer(lab.hosts[1]?.name ?? ''), await write()];
  await off.pause();
  await installed()
    .succeed(apply)
    .finally(() => off.unpause());
  expect(await openPorts(2)).toBe('22 6443');
  await expect.poll(reachesWorker, patient).toBe(false);
});

test("a Machine is admitted before it joins, and a former worker's host is cleaned and is the last choice for a control plane", async () => {
  await installed().succeed(await write({}, { 'MachineDeployment spec.replicas': 2 }));
  expect(await openPorts(2)).toBe(all);
  await installed().succeed(await write({}, { 'MachineDeployment spec.replicas': 0 }));
  expect(await on(1, 'nft list tables; ls /etc/slipway /etc/systemd/system')).not.toMatch(/inet slipway|firewall/);
  await until('the former worker to be a stranger', async () => (await openPorts(1)) === '22 6443', { timeoutMs: 120_000 });

  const [, ...file] = await write({}, { 'MachineDeployment spec.replicas': 0, 'KubeadmControlPlane spec.replicas': 3 });
  const { stdout, stderr } = await installed().run(['plan', ...file.slice(0, 2), '-o', 'wide']);
  expect(stderr).toContain(
    `host ${lab.hosts[1]?.name} becomes a control plane and gets the cluster's keys, although it was a worker of this cluster`,
  );
  expect(stdout).toContain(`on ${lab.hosts[2]?.name}`);
});
