import { deepEqual } from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { probeImage } from '../../../api/versions.mjs';
import { selfFenceSeconds } from '../../../domain/fencing/witnesses.ts';
import { heldPath } from '../../../domain/guard/self-fence-scripts.ts';
import { docker, execInside, readInside } from '../../e2e/harness/docker.ts';
import { getNodes, isReady, kubectlFor, type Kubectl } from '../../e2e/harness/kubectl.ts';
import { killProcess, requireProcess } from '../../e2e/harness/local-processes.ts';
import { note } from '../../e2e/harness/note.ts';
import { until, untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { cutOff, reconnect, startFenceLab } from './fence-lab.ts';
import { findNodeHosts, type NodeHost } from './outage-probes.ts';
import { type SingleWriter, startSingleWriter } from './single-writer.ts';

// One cluster, made by the README's commands, meets one fault after the other. After each, it is whole again with the same Machines.
const installed = useInstallation('fencing');
const cluster = 'lab';
const slowly = { timeout: 20 * 60_000 };
const patiently = { everyMs: 2000, timeoutMs: 300_000 };
/** Longer than a host waits before it stops its Pods. */
const beyondLimitMs = (selfFenceSeconds.unconfirmed + 20) * 1000;
let lab: Awaited<ReturnType<typeof startFenceLab>>;
let kubectl: Kubectl;
let nodes: readonly NodeHost[];
let writer: SingleWriter;
let count = 0;

const slipway = (...args: readonly string[]): Promise<string> => installed().succeed(args);
const onEach = (work: (container: string) => Promise<unknown>) => Promise.all(nodes.map(({ container }) => work(container)));
const hasStopped = async ({ container }: NodeHost): Promise<boolean> => (await execInside(container, `[ -e ${heldPath} ]`)).code === 0;
const isWriting = async (): Promise<boolean> => Date.now() - ((await writer.turns()).at(-1)?.to ?? 0) < 3000;
const isWhole = async (): Promise<boolean> => (await getNodes(kubectl)).every((node) => isReady(node) && node.spec.taints.length === 0);
const readHistory = async ({ node }: NodeHost): Promise<string> =>
  (await slipway('history', 'cluster', cluster))
    .split('\n')
    .filter((line) => line.includes(node))
    .join('\n');

/** Starts the writer on the host that holds the endpoint, or on another. */
async function startWriter({ holdsEndpoint }: { readonly holdsEndpoint: boolean }): Promise<NodeHost> {
  const holders = await lab.findHolders(lab.freeAddress(200));
  const host = await until('a host', () => nodes.find(({ container }) => holders.includes(container) === holdsEndpoint), { timeoutMs: 0 });
  writer = await startSingleWriter(kubectl, { name: `writer-${(count += 1)}`, on: host.node, folder: lab.folder });
  return host;
}

/** Waits until the writer has moved, and returns the lines of the history that name its old Node. */
async function untilMoved(host: NodeHost, since: number): Promise<string> {
  note(`the Pod writes again after ${((await writer.movedAt(400_000)) - since) / 1000} s`);
  await untilTrue('the fence to be in the history', async () => (await readHistory(host)).includes('fence: '), patiently);
  return readHistory(host);
}

async function killWorker(): Promise<void> {
  await killProcess(requireProcess(installed().home, 'worker'));
  await installed().up();
}

async function untilWhole(): Promise<void> {
  const armed = '{.items[*].metadata.annotations.slipway\\.dev/witnesses}';
  await untilTrue('all Nodes to be Ready, without a taint', isWhole, patiently);
  await untilTrue(
    'each host to name two witnesses',
    async () => (await kubectl('-n', 'kube-node-lease', 'get', 'leases', '-o', `jsonpath=${armed}`)).split(' ').length === 6,
    patiently,
  );
  await untilTrue(
    'the end of all operations',
    async () => !/Running/.test(await slipway('get', 'operations', '--cluster', cluster)),
    patiently,
  );
}

beforeAll(async () => {
  lab = await startFenceLab(installed().home.root, 'fencing');
  await slipway(...lab.importHosts);
  const flags = ['--infrastructure', 'ssh', '--control-plane-machine-count', '3', '--virtual-address', lab.freeAddress(200)];
  await slipway(...(await lab.write(await slipway('generate', 'cluster', '--long', cluster, ...flags))));
  kubectl = await kubectlFor(installed(), cluster);
  nodes = await findNodeHosts(kubectl, lab.hosts);
  note('created');
  await untilWhole();
}, slowly.timeout);

afterEach(async () => {
  await onEach((container) =>
    docker
      .getContainer(container)
      .unpause()
      .catch(() => undefined),
  );
  await onEach(lab.plugIn);
  await onEach(reconnect);
  await installed().up();
  await untilWhole();
  await untilTrue('the writer to write', isWriting, patiently);
  deepEqual(await writer.findOverlaps(), []);
  deepEqual(new Set((await getMachines(installed(), cluster)).map(({ name }) => name)), new Set(nodes.map(({ node }) => node)));
  await writer.stop();
  note('whole again');
}, slowly.timeout);

afterAll(() => lab[Symbol.asyncDispose]());

describe('without power commands', () => {
  test('a reboot ends the Pods gracefully, and the host is used again', slowly, async () => {
    const host = await startWriter({ holdsEndpoint: true });
    await execInside(host.container, 'runuser -u lender -- sudo reboot');
    await writer.movedAt(120_000);
    expect((await writer.turns()).map(({ node, wasStopped }) => [node === host.node, wasStopped])).toEqual([
      [true, true],
      [false, false],
    ]);
    await untilTrue('the boot', async () => (await docker.getContainer(host.container).inspect()).RestartCount > 0);
    expect(await readHistory(host)).not.toContain('fence');
  });

  test('a host that is cut off stops only the Pod that must not run twice, and returns by itself', slowly, async () => {
    const host = await startWriter({ holdsEndpoint: false });
    await kubectl('run', 'web', `--image=${probeImage}`, `--overrides=${JSON.stringify({ spec: { nodeName: host.node } })}`);
    await kubectl('wait', 'pod/web', '--for=condition=Ready');
    const readServer = () => readInside(host.container, "pgrep -f '^/probe serve'");
    const server = await readServer();
    await untilTrue('the host to learn of the Pod', async () => {
      const uid = await kubectl('get', 'pod', 'web', '-o', 'jsonpath={.metadata.uid}');
      return (await execInside(host.container, `grep ${uid} /run/slipway-guard/repeatable`)).code === 0;
    });
    const since = Date.now();
    await cutOff(host.container);
    expect(await untilMoved(host, since)).toMatch(/fence: 2 of 2 witnesses/);
    expect([await hasStopped(host), await readServer()]).toEqual([true, server]);
    await reconnect(host.container);
    await expect.poll(() => readHistory(host), { timeout: 120_000, interval: 2000 }).toContain('return to service');
  });

  test('neither an outage of the API and of Slipway, nor a host that only Slipway cannot reach, stops a Pod', slowly, async () => {
    const host = await startWriter({ holdsEndpoint: false });
    await cutOff(host.container, lab.freeAddress(1));
    await delay(beyondLimitMs);
    await slipway('down');
    await reconnect(host.container);
    const refuseApi = `echo 'table ip cut-off { chain api { type filter hook input priority -500; tcp dport 6443 drop; }; }' | nft -f -`;
    await onEach((container) => readInside(container, refuseApi));
    await delay(beyondLimitMs);
    expect([await writer.turns(), await isWriting()]).toMatchObject([[{ wasStopped: false }], true]);
    await onEach(reconnect);
    await installed().up();
    await untilWhole();
    expect(await writer.turns()).toHaveLength(1);
  });

  test('after a dead switch, everything comes back by itself', slowly, async () => {
    const host = await startWriter({ holdsEndpoint: false });
    await onEach((container) => cutOff(container));
    await untilTrue('the host to stop its Pod', () => hasStopped(host), patiently);
    expect(await writer.turns()).toMatchObject([{ wasStopped: true }]);
    await onEach(reconnect);
    await untilTrue('the host to start its kubelet', async () => !(await hasStopped(host)), patiently);
  });

  test('the Pod of a host without power moves, although the worker is killed meanwhile', slowly, async () => {
    const host = await startWriter({ holdsEndpoint: true });
    const since = Date.now();
    await lab.pullPlug(host.container);
    await untilTrue('the orders', async () => /to stop these Pods/.test(await slipway('describe', 'cluster', cluster)), patiently);
    await killWorker();
    expect(await untilMoved(host, since)).toMatch(/fence: 2 of 2 witnesses/);
  });

  test('the Pod of a paused host waits for a person, who vouches', slowly, async () => {
    const host = await startWriter({ holdsEndpoint: false });
    await docker.getContainer(host.container).pause();
    const read = async (): Promise<string> => (await slipway('describe', 'cluster', cluster)).replaceAll(/\s+/g, ' ');
    await expect.poll(read, { timeout: 120_000, interval: 3000 }).toContain('frozen or paused');
    expect(await read()).toContain(`slipway fence ${host.node} --host-is-off`);
    expect(await writer.turns()).toHaveLength(1);
    await lab.pullPlug(host.container);
    await slipway('fence', host.node, '--host-is-off');
    expect(await untilMoved(host, Date.now())).toMatch(/has vouched that its host is off/);
  });

  test('after a power cut to all hosts, the cluster comes back with no command', slowly, async () => {
    await startWriter({ holdsEndpoint: true });
    await slipway('down');
    await onEach(lab.pullPlug);
    await onEach(lab.plugIn);
    await untilTrue('the writer to write again', async () => (await isWriting()) && (await getNodes(kubectl)).every(isReady), patiently);
    await installed().up();
    expect(await writer.findOverlaps()).toEqual([]);
  });
});

describe('with power commands', () => {
  beforeAll(() => slipway(...lab.importPower));

  test('the Pod of a host that is off moves, although the host cannot be switched on', slowly, async () => {
    const host = await startWriter({ holdsEndpoint: true });
    const since = Date.now();
    await lab.pullPlug(host.container);
    expect(await untilMoved(host, since)).toMatch(/fence: its host is off/);
  });

  test('Slipway cuts the power of a paused host, moves its Pod, and switches it on again', slowly, async () => {
    const host = await startWriter({ holdsEndpoint: false });
    const since = Date.now();
    await docker.getContainer(host.container).pause();
    expect(await untilMoved(host, since)).toMatch(/fence: Slipway has cut its power, and its host is off/);
    await untilTrue('the host to be on', async () => (await docker.getContainer(host.container).inspect()).State.Running);
  });

  test('a worker that is killed as it cuts the power asks again', slowly, async () => {
    const host = await startWriter({ holdsEndpoint: true });
    const since = Date.now();
    await cutOff(host.container);
    await untilTrue('the cut', async () => !(await docker.getContainer(host.container).inspect()).State.Running, {
      everyMs: 50,
      timeoutMs: 300_000,
    });
    await killWorker();
    expect(await untilMoved(host, since)).toMatch(/fence: .*its host is off/);
  });
});
