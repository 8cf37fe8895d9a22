import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { newestRelease, releaseBefore } from '../../api/kubernetes-releases.mjs';
import type { RunningCli } from '../e2e/harness/cli.ts';
import { docker, execInside, readInside } from '../e2e/harness/docker.ts';
import { expectMembers } from '../e2e/harness/expect-sound.ts';
import { countServersUp } from '../e2e/harness/haproxy.ts';
import { etcdctl, moveEtcdLeader } from '../e2e/harness/inside-machine.ts';
import { getNodes, isReady, kubectlFor, type Kubectl } from '../e2e/harness/kubectl.ts';
import { ofVersion, writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { suggestionsOf, wordsOf } from '../e2e/harness/suggestions.ts';
import { until, untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';
import { writeSequence, type SequenceWriter } from '../e2e/harness/write-sequence.ts';

/** The tests share one cluster of three control planes. Each leaves it healthy, and can also run alone. */
const installed = useInstallation('outages');
const slowly = { everyMs: 5_000, timeoutMs: 20 * 60_000 };
let cluster = '';
let kubectl: Kubectl;

const slipway = (...args: readonly string[]) => installed().succeed(args);
const manifest = (version: string) => writeManifest(installed(), { cluster, controlPlanes: 3, workers: 0, spec: ofVersion(version) });
const machineNames = async () => (await getMachines(installed(), cluster)).map(({ name }) => name);

beforeAll(async () => {
  cluster = installed().clusterName('out');
  await slipway('apply', '-f', await manifest(releaseBefore), '--yes');
  kubectl = await kubectlFor(installed(), cluster);
});

test('an upgrade finishes after all machines have lost power, although a control plane in breakfix stays off', async () => {
  const writer = await startWriter('power');
  const [kept = ''] = await machineNames();
  await slipway('remediate', kept, '--action', 'breakfix');
  const upgrade = installed().start(['apply', '-f', await manifest(newestRelease), '--yes']);
  await untilPrinted(upgrade, 'kubeadm join: etcd member');

  const all = await runningContainers();
  await Promise.all(all.map((name) => docker.getContainer(name).kill()));
  note('the power is off');
  await delay(10_000);
  await Promise.all(all.filter((name) => name !== kept).map(switchOn));

  await followToSuccess(upgrade);
  await slipway('breakfix', 'retire', kept, '--reason', 'it stays off');
  await expectWhole(writer);
  expect((await getNodes(kubectl)).map(({ status }) => status.nodeInfo.kubeletVersion)).toEqual(Array(3).fill(newestRelease));
  const proxies = await kubectl('-n', 'kube-system', 'get', 'pods', '-l', 'k8s-app=kube-proxy', '-o', 'jsonpath={.items[*].spec..image}');
  expect(proxies.split(' ').filter((image) => image.endsWith(newestRelease)).length).toBeGreaterThanOrEqual(3);
});

test("a rollout waits while etcd's members cannot reach each other, at its start and in a removal, and then finishes", async () => {
  const writer = await startWriter('network');
  const old = await machineNames();
  const rollout = installed().start(['rollout', 'restart', `kubeadmcontrolplane/${cluster}-control-plane`, '--yes']);
  await untilPrinted(rollout, ': Running');
  await Promise.all(old.map((name) => cutPeers(name, 'insert')));
  note('all members are cut off');

  // By then, five checks have failed on each API server, and no kubelet has restarted one yet.
  await delay(25_000);
  expect(await countServersUp(cluster)).toBeGreaterThan(0);
  await untilPrinted(rollout, `next for ${cluster}-control-plane:`);
  const { next = [] } = (await listWaits()).find(({ kind }) => kind === 'QuorumLost') ?? {};
  expect(next).toEqual([expect.stringContaining('slipway get machines')]);
  expect(await runningContainers()).toEqual(expect.arrayContaining(old));

  // One member stays cut off until Slipway restarts its machine, which removes the rules.
  await Promise.all(old.slice(1).map((name) => cutPeers(name, 'delete')));
  note(`only ${old[0]} is cut off`);

  await untilPrinted(rollout, 'remove: load balancer backend');
  await Promise.all(old.map((name) => cutPeers(name, 'insert')));
  note("all members are cut off after a removal's preflight");
  await delay(40_000);
  await Promise.all(old.map((name) => cutPeers(name, 'delete')));
  await followToSuccess(rollout);
  await expectWhole(writer);
  expect((await machineNames()).filter((name) => old.includes(name))).toEqual([]);
});

test("a control plane is replaced when the disk of etcd's leader is full, and the others keep serving", async () => {
  const writer = await startWriter('disk');
  const [full = '', other = ''] = await machineNames();
  await readInside(full, smallDiskScript);
  await until('etcd to lead from the small disk', () => moveEtcdLeader(full, full).then(() => true), slowly);
  // A database with free pages would need no more space for a long time.
  await etcdctl(full, 'defrag');
  expect((await execInside(full, fillScript)).stderr).toContain('No space left');
  await readInside(full, refillScript);
  note(`the disk of ${full} is full`);
  await outgrowDatabase(other);

  await untilTrue('HAProxy to use the other two', async () => (await countServersUp(cluster)) === 2, slowly);
  await untilWritten(writer);
  await untilTrue(
    `${full} to be removed`,
    async () => (await docker.listContainers({ all: true, filters: { name: [full] } })).length === 0,
    slowly,
  );
  await slipway('watch', 'cluster', cluster);
  note(await slipway('get', 'remediations'));
  await expectWhole(writer);
});

/** Writes more than the 16 MiB that etcd's database reserves ahead, because a member only then notices a full disk. */
async function outgrowDatabase(machine: string): Promise<void> {
  await readInside(machine, 'head -c 1M /dev/urandom >/tmp/ballast');
  // The write during which the leader ends may fail.
  for (let key = 0; key < 18; key += 1) await etcdctl(machine, `put ballast-${key} </tmp/ballast || true`);
}

/** The count bounds the file even if the small disk is not mounted. */
const fillScript = 'dd if=/dev/zero of=/var/lib/etcd/filler bs=1M count=401';

/** Takes all space that becomes free, as a runaway log does. Otherwise etcd can free enough to run on by repairing its WAL. */
const refillScript = `systemd-run --property=RuntimeMaxSec=20min --property=LimitFSIZE=401M \\
  sh -c 'while sleep 1; do cat /dev/zero >>/var/lib/etcd/filler; done'`;

/** Moves etcd's data to a tmpfs of 400 MB. A reboot removes that, so the Machine then mounts one without room. */
const smallDiskScript = `set -eu
pid=$(pgrep -x etcd)
kill -STOP "$pid"
mv /var/lib/etcd/member /var/lib/etcd-member
mount -t tmpfs -o size=400m,mode=700 tmpfs /var/lib/etcd
cp -a /var/lib/etcd-member /var/lib/etcd/member
kill -KILL "$pid"
mkdir -p /etc/systemd/system/kubelet.service.d
cat >/etc/systemd/system/kubelet.service.d/full-disk.conf <<'END'
[Service]
ExecStartPre=/bin/sh -c 'mountpoint -q /var/lib/etcd || mount -t tmpfs -o size=4k tmpfs /var/lib/etcd'
END`;

/** Inserts or deletes the rules that drop all packets between this Machine's etcd member and the others. */
async function cutPeers(machine: string, action: 'insert' | 'delete'): Promise<void> {
  const rules = ['INPUT', 'OUTPUT'].flatMap((chain) => ['sport', 'dport'].map((side) => `${chain} -p tcp --${side} 2380 -j DROP`));
  await readInside(machine, rules.map((rule) => `iptables --wait --${action} ${rule}`).join(' && '));
}

async function runningContainers(): Promise<readonly string[]> {
  return (await docker.listContainers({ filters: { name: [`${cluster}-`] } })).flatMap(({ Names }) => Names.map((name) => name.slice(1)));
}

async function switchOn(name: string): Promise<void> {
  // Docker answers 304 if Slipway has started the container already, and 404 or 409 if Slipway makes it again.
  await docker
    .getContainer(name)
    .start()
    .catch((error: unknown) => z.object({ statusCode: z.literal([304, 404, 409]) }).parse(error));
}

async function listWaits() {
  const schema = z.object({ waits: z.array(z.object({ kind: z.string(), next: z.array(z.string()) })) });
  return schema.parse(JSON.parse(await slipway('describe', 'cluster', cluster, '-o', 'json'))).waits;
}

function untilPrinted(command: RunningCli, text: string): Promise<void> {
  return untilTrue(`the line "${text}"`, () => command.story().includes(text), { ...slowly, everyMs: 50 });
}

/** Waits for a command's end. If its operation is Blocked, the first command that it suggests must finish the operation. */
async function followToSuccess(command: RunningCli): Promise<void> {
  const result = await command.ended;
  note(result.stderr);
  expect(result.stderr).not.toMatch(/ recover cluster/);
  if (result.code === 0) return;
  const [advice = ''] = suggestionsOf(result).filter((line) => line.startsWith('resume '));
  await slipway(...wordsOf(advice));
}

/** Each test needs its own `label`, because the numbers of an earlier test would hide lost writes. */
async function startWriter(label: string): Promise<SequenceWriter> {
  const writer = writeSequence(join(installed().home.root, `${cluster}.kubeconfig`), { pauseMs: 500, label });
  onTestFinished(writer.abort);
  await untilWritten(writer);
  return writer;
}

function untilWritten(writer: SequenceWriter): Promise<void> {
  const before = writer.acknowledged();
  return untilTrue('five more acknowledged writes', () => writer.acknowledged() >= before + 5);
}

/** Checks that the cluster has three voters with Ready Nodes, that nothing waits, and that it has every acknowledged write. */
async function expectWhole(writer: SequenceWriter): Promise<void> {
  await expect.poll(listWaits, { interval: slowly.everyMs }).toEqual([]);
  await expect.poll(async () => (await getNodes(kubectl)).map(isReady), { interval: slowly.everyMs }).toEqual([true, true, true]);
  await expectMembers(await getMachines(installed(), cluster));
  await untilWritten(writer);
  const gapMs = writer.longestGapMs();
  const { acknowledged, lost } = await writer.stop();
  note(`${acknowledged} writes, ${lost.length} lost, longest gap ${Math.round(gapMs / 1000)} s`);
  expect(lost).toEqual([]);
}
