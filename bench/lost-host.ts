import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { docker } from '../test/e2e/harness/docker.ts';
import { getNodes, isReady, kubectlWith } from '../test/e2e/harness/kubectl.ts';
import { useOwnSoftware } from '../test/e2e/harness/own-software.ts';
import { until, untilTrue } from '../test/e2e/harness/until.ts';
import { cutOff, startFenceLab } from '../test/full/hosts/fence-lab.ts';
import { findNodeHosts, type NodeHost, startDnsProbers, startOnlyPod } from '../test/full/hosts/outage-probes.ts';
import { startSingleWriter } from '../test/full/hosts/single-writer.ts';
import { localHome } from '../client/local/home.ts';
import { thisCheckout } from './installation.ts';
import { describeRun, printTable, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';
import { runCommand } from './run-command.ts';

/**
 * Makes the README's cluster of three hosts with this checkout and with another, in which `npm ci` has run, and measures how long after the
 * loss of a host each kind of workload serves again. It gives up after `--patience` seconds, and after half of that for a StatefulSet.
 *
 *   npm run bench:lost-host -- --checkout ../last-release --against a930135a --patience 420 --port 19370 --ui-port 19371
 */
const flags = readFlags({ checkout: '', against: 'the other checkout', patience: 420, port: 19_370, 'ui-port': 19_371 });
if (flags.checkout === '') throw new RangeError('--checkout takes the folder of the checkout to compare with');

/** Seconds from the loss. `isOver`: the benchmark has given up by then. */
type Outage = { readonly seconds: number; readonly isOver?: true };

const rows = {
  dns: 'DNS on the other Nodes',
  deployment: "a Deployment's only Pod",
  off: "a StatefulSet's Pod, the host is off",
  cut: '… Slipway must cut its power',
  alone: '… no power command',
} as const;

async function measure(checkout: string): Promise<Record<keyof typeof rows, Outage>> {
  const root = await mkdtemp(join(tmpdir(), 'slipway-bench-'));
  await using stack = new AsyncDisposableStack();
  stack.defer(() => rm(root, { recursive: true }));
  const env = { ...process.env, SLIPWAY_HOME: root, SLIPWAY_NO_SERVICE: '1', SLIPWAY_OPEN: '1', NO_COLOR: '1' };
  const slipway = async (...args: readonly string[]) =>
    (await runCommand(process.execPath, [join(checkout, 'cli/bin.mjs'), ...args], env)).output;
  if (checkout !== thisCheckout) await useOwnSoftware({ home: localHome(env), env });
  await runCommand(process.execPath, [join(checkout, 'setup/main.mjs'), '--only', 'hosts'], env);
  await slipway('up', '--port', String(flags.port), '--ui-port', String(flags['ui-port']));
  stack.defer(async () => void (await slipway('down')));
  const lab = stack.use(await startFenceLab(root, 'bench-lost'));
  await slipway(...lab.importHosts);
  const options = ['--infrastructure', 'ssh', '--control-plane-machine-count', '3', '--virtual-address', lab.freeAddress(200)];
  await slipway(...(await lab.write(await slipway('generate', 'cluster', 'lab', ...options))));
  await slipway('get', 'kubeconfig', 'lab', '-f', join(root, 'kubeconfig'));
  const kubectl = kubectlWith(join(root, 'kubeconfig'));
  const nodes = await findNodeHosts(kubectl, lab.hosts);

  const timeOf = async (what: string, since: number, at: Promise<number>): Promise<Outage> => {
    const outage = await at.then(
      (time): Outage => ({ seconds: (time - since) / 1000 }),
      (): Outage => ({ seconds: (Date.now() - since) / 1000, isOver: true }),
    );
    say(`${what}: ${JSON.stringify(outage)}`);
    return outage;
  };

  /** Runs a StatefulSet on a host, loses the host, and waits until the cluster is whole again. `beside` keeps the host away until it ends. */
  async function lose(
    name: keyof typeof rows,
    host: NodeHost,
    fail: (container: string) => Promise<unknown>,
    beside?: (since: number) => Promise<void>,
  ) {
    const writer = await startSingleWriter(kubectl, { name, on: host.node, folder: lab.folder });
    const since = Date.now();
    await fail(host.container);
    const [outage] = await Promise.all([timeOf(name, since, writer.movedAt((flags.patience * 1000) / (beside ? 1 : 2))), beside?.(since)]);
    await docker.getContainer(host.container).restart({ t: 0 });
    await lab.plugIn(host.container);
    const isWhole = async () => (await getNodes(kubectl)).filter((node) => isReady(node) && node.spec.taints.length === 0).length === 3;
    await untilTrue('the cluster to be whole', isWhole, { everyMs: 3000, timeoutMs: 600_000 });
    if ((await writer.findOverlaps()).length > 0) throw new Error(`two Pods of ${name} have written at once`);
    await writer.stop();
    return outage;
  }

  // The first host to go is one that CoreDNS runs on. Each is lost only once, because a second failure within an hour costs its Machine.
  const dnsNode = await kubectl(
    '-n',
    'kube-system',
    'get',
    'pods',
    '-l',
    'pod-template-hash,k8s-app=kube-dns',
    '-o',
    'jsonpath={.items[0].spec.nodeName}',
  );
  const [first, second, third] = nodes.toSorted((a, b) => Number(b.node === dnsNode) - Number(a.node === dnsNode));
  if (first === undefined || second === undefined || third === undefined) throw new Error('the cluster has not three Nodes');
  const probers = await startDnsProbers(kubectl, [second, third]);
  const onlyPod = await startOnlyPod(kubectl, { on: first.node, from: second });
  let others: Record<'dns' | 'deployment', Outage> | undefined;
  const dnsIsBackAt = async (since: number): Promise<number> => {
    const lastFailure = async () => Math.max(since, ...(await probers.report(since)).flatMap(({ failedAt }) => failedAt));
    return until('DNS', async () => ((await lastFailure()) < Date.now() - 15_000 ? lastFailure() : undefined), {
      everyMs: 3000,
      timeoutMs: 60_000,
    });
  };
  const alone = await lose('alone', first, lab.pullPlug, async (since) => {
    const deployment = await timeOf('deployment', since, onlyPod.servesAgainAt(flags.patience * 1000));
    others = { deployment, dns: await timeOf('dns', since, dnsIsBackAt(since)) };
    await Promise.all([probers.stop(), onlyPod.stop()]);
  });
  await slipway(...lab.importPower);
  const off = await lose('off', second, lab.pullPlug);
  const cut = await lose('cut', third, cutOff);
  if (others === undefined) throw new Error('DNS was not measured');
  return { ...others, off, cut, alone };
}

removeOnSignals();
const [ours, theirs] = [await measure(thisCheckout), await measure(flags.checkout)];
const show = ({ seconds, isOver }: Outage): string => `${isOver ? '> ' : ''}${seconds.toFixed(0)} s`;
const ratioOf = (own: Outage, other: Outage): string => `${other.isOver ? '< ' : ''}${(own.seconds / other.seconds).toFixed(2)}`;
const lines = (['dns', 'deployment', 'off', 'cut', 'alone'] as const).map((row) => [
  rows[row],
  show(theirs[row]),
  show(ours[row]),
  ratioOf(ours[row], theirs[row]),
]);
printTable(['SERVES AGAIN', flags.against, 'THIS CHECKOUT', 'RATIO'], lines);
await writeResults({ ...(await describeRun()), against: flags.against, theirs, ours }, 'lost-host');
