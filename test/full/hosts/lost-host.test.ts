import { expect, onTestFinished, test } from 'vitest';
import { newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { releaseOf } from '../../../api/versions.mjs';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { getNodes, isReady, kubectlFor, type Kubectl } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { until, untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { startHomeLab } from './home-lab.ts';
import { findNodeHosts, startDnsProbers, startOnlyPod, type NodeHost } from './outage-probes.ts';

const installed = useInstallation('lost');
const slowly = { timeout: 180_000, interval: 2000 };

/** Returns the name of the host that leads a component. */
async function findLeader(kubectl: Kubectl, component: string): Promise<string | undefined> {
  return (await kubectl('-n', 'kube-system', 'get', 'lease', component, '-o', 'jsonpath={.spec.holderIdentity}')).split('_')[0];
}

/** Makes one Node lead etcd, the controller managers and the schedulers. */
async function giveAllLeaderships(kubectl: Kubectl, leader: NodeHost, others: readonly NodeHost[]): Promise<void> {
  for (const component of ['kube-controller-manager', 'kube-scheduler']) {
    if ((await findLeader(kubectl, component)) === leader.container) continue;
    const signal = (name: string) =>
      Promise.all(others.map(({ container }) => readInside(container, `kill -${name} $(pgrep -x ${component.slice(0, 15)})`)));
    await signal('STOP');
    await untilTrue(`${leader.node} to lead ${component}`, async () => (await findLeader(kubectl, component)) === leader.container);
    await signal('CONT');
  }
  const pki = '/etc/kubernetes/pki/etcd';
  const flags = [`--cacert=${pki}/ca.crt`, `--cert=${pki}/server.crt`, `--key=${pki}/server.key`];
  const etcdctl = (...args: readonly string[]) =>
    kubectl('-n', 'kube-system', 'exec', `etcd-${leader.node}`, '--', 'etcdctl', ...flags, ...args);
  const members = (await etcdctl('member', 'list'))
    .trim()
    .split('\n')
    .map((line) => line.split(', '));
  const [id = ''] = members.find(([, , name]) => name === leader.node) ?? [];
  await etcdctl(`--endpoints=${members.map((member) => member[4]).join()}`, 'move-leader', id);
}

test('DNS and a Deployment get over the loss of the host that leads everything, without Slipway', { timeout: 30 * 60_000 }, async () => {
  const installation = installed();
  const cluster = installation.clusterName('lab');
  const lab = await startHomeLab(installation.home.root, { count: 3, label: 'lost' });
  onTestFinished(lab[Symbol.asyncDispose]);
  const address = lab.freeAddress(200);
  await installation.succeed(lab.importHosts);
  const flags = ['--control-plane-machine-count', '3', '--virtual-address', address, '--kubernetes-version', releaseBefore];
  const generated = await installation.succeed(['generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', ...flags]);
  await installation.succeed(await lab.write(generated));
  const kubectl = await kubectlFor(installation, cluster);
  await installation.succeed(['down']);
  note('created');

  const system = (...args: readonly string[]) => kubectl('-n', 'kube-system', ...args);
  const nodes = await findNodeHosts(kubectl, lab.hosts);
  const expectDnsOnEachNode = async (): Promise<void> => {
    const read = async () => ({
      ready: await system('get', 'daemonset/coredns-per-node', '-o', 'jsonpath={.status.numberReady} {.status.updatedNumberScheduled}'),
      distribution: await system('get', 'service/kube-dns', '-o', 'jsonpath={.spec.trafficDistribution}'),
    });
    await expect.poll(read, slowly).toEqual({ ready: '3 3', distribution: 'PreferSameNode' });
    expect(await system('rollout', 'status', 'deployment/coredns')).toContain('successfully rolled out');
  };
  expect(await system('get', 'daemonset/coredns-per-node', '-o', 'jsonpath={.status.numberReady}')).toBe('3');
  const witnesses = await kubectl('-n', 'kube-node-lease', 'get', 'leases', '-o', String.raw`jsonpath={..slipway\.dev/witnesses}`);
  expect(witnesses.split(' ')).toHaveLength(6);
  await expectDnsOnEachNode();

  const [holder] = await lab.findHolders(address);
  const lost = await until('the holder of the address', () => nodes.find(({ container }) => container === holder), { timeoutMs: 0 });
  const others = nodes.filter((each) => each !== lost);
  const dns = await startDnsProbers(kubectl, others);
  const onlyPod = await startOnlyPod(kubectl, { on: lost.node, from: others[0] ?? lost });
  await giveAllLeaderships(kubectl, lost, others);
  expect(await lab.findHolders(address)).toEqual([lost.container]);
  const readySince = () =>
    kubectl('get', 'nodes', ...others.map(({ node }) => node), '-o', 'jsonpath={..conditions[?(@.type=="Ready")].lastTransitionTime}');
  const before = await readySince();

  const lostAt = Date.now();
  await docker.getContainer(lost.container).kill();
  // Kubernetes' default toleration alone is longer than this wait.
  note(`the Deployment serves again after ${((await onlyPod.servesAgainAt(240_000)) - lostAt) / 1000} s`);
  const reports = await dns.report(lostAt);
  note(reports.map(({ node, asked, failedAt }) => `${node}: ${failedAt.length} of ${asked} lookups failed`).join('; '));
  expect(reports.map(({ asked, failedAt }) => [asked > 0, failedAt.map((at) => at - lostAt)])).toEqual(others.map(() => [true, []]));
  expect(await readySince()).toBe(before);
  await Promise.all([dns.stop(), onlyPod.stop()]);

  await docker.getContainer(lost.container).start();
  await untilTrue('the lost host to return', async () => (await getNodes(kubectl)).every(isReady), { everyMs: 2000 });
  await expectDnsOnEachNode();

  // Without these objects the cluster is like one of an earlier release. A running Pod then gets the short toleration from the worker.
  await kubectl('delete', 'mutatingadmissionpolicybinding/slipway-leave-lost-node');
  await system('delete', 'daemonset/coredns-per-node', '--cascade=foreground');
  await system('patch', 'service/kube-dns', '--patch', '{"spec": {"trafficDistribution": null}}');
  const tolerated =
    '{range .items[*]}{.metadata.uid} {.spec.tolerations[?(@.key=="node.kubernetes.io/unreachable")].tolerationSeconds};{end}';
  const readOwnPods = () => system('get', 'pods', '-l', 'k8s-app=kube-dns,pod-template-hash', '-o', `jsonpath=${tolerated}`);
  await system('rollout', 'restart', 'deployment/coredns');
  await expect.poll(readOwnPods, slowly).toMatch(/^(\S+ 300;){2}$/);
  await system('rollout', 'status', 'deployment/coredns');
  const shortened = (await readOwnPods()).replaceAll(' 300;', ' 10;');
  await installation.up();
  await expect.poll(readOwnPods, slowly).toBe(shortened);
  await expectDnsOnEachNode();
  note('the worker has brought the precautions');

  await installation.succeed(await lab.write(generated, { 'KubeadmControlPlane spec.version': newestRelease }));
  await installation.succeed(['down']);
  const images = await system('get', 'deployment/coredns', 'daemonset/coredns-per-node', '-o', 'jsonpath={..containers[0].image}');
  expect(images).toMatch(new RegExp(`^(\\S+:${releaseOf(newestRelease).coredns}) \\1$`));
  await expectDnsOnEachNode();
});
