import { randomInt } from 'node:crypto';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { SoftwareFile } from './software.ts';
import type { HostDeps } from './inventory.ts';
import { createSendToHost, answerTimeoutMs } from './run-on-host.ts';
import type { RunOptions } from '../seams/command-runner.ts';
import { hostTarget } from './host-target.ts';
import {
  shareFileScript,
  fetchFileScript,
  shareSeconds,
  endShareScript,
  hasFileScript,
  receiveFileScript,
} from '../../domain/hosts/share-scripts.ts';
import { architectureOf, type Host } from '../../domain/hosts/host.ts';

/** Number of a cluster's hosts that are asked whether they have the file. */
const askedAtMost = 5;

type Delivery = {
  readonly cluster: ClusterIdentity;
  readonly host: Host;
  readonly file: SoftwareFile;
  readonly what: string;
  readonly onProgress: (doing: string) => void;
  readonly signal: AbortSignal;
};

/** Returns a function that puts a software file on a host. The worker sends it to one host of a cluster, and the others fetch it from there. */
export function createSoftwareSpreader({ inventory, runner }: HostDeps): (delivery: Delivery) => Promise<void> {
  const sendTo = createSendToHost(runner);
  /** The latest transfer from the worker, by cluster and file. Resolves to the receiving host, or to undefined if it fails. */
  const sent = new Map<string, Promise<Host | undefined>>();

  const succeeds = (host: Host, script: string, options: RunOptions): Promise<boolean> =>
    runner.run(hostTarget(host), script, options).then(
      ({ exitCode }) => exitCode === 0,
      () => options.signal.throwIfAborted() ?? false,
    );

  async function fetchFrom(source: Host, { host, file, signal }: Delivery): Promise<boolean> {
    const [address, to] = [source.facts?.nodeAddress, host.facts?.nodeAddress];
    if (address === undefined || to === undefined) return false;
    // These ports lie above Linux's own and Kubernetes' node ports.
    const [share, briefly] = [
      { address, port: randomInt(61_000, 65_536) },
      { signal, timeoutMs: 20_000 },
    ];
    if (!(await succeeds(source, shareFileScript(file, share, to), briefly))) return false;
    const isThere = await succeeds(host, fetchFileScript(file, share), { signal, timeoutMs: shareSeconds * 1000 });
    await succeeds(source, endShareScript(share), briefly);
    return isThere;
  }

  async function findHolder({ cluster, host, file, signal }: Delivery): Promise<Host | undefined> {
    const others = (await inventory.listOf(cluster)).filter(
      (each) => each.host.name !== host.name && architectureOf(each.host) === architectureOf(host),
    );
    // Control planes are the first to get a version.
    const likely = others.toSorted(
      (a, b) => Number(b.claim?.made?.role === 'control-plane') - Number(a.claim?.made?.role === 'control-plane'),
    );
    const asking = likely.slice(0, askedAtMost).map(async ({ host: other }) => {
      return (await succeeds(other, hasFileScript(file), { signal, timeoutMs: answerTimeoutMs }))
        ? other
        : Promise.reject(new Error('it lacks the file'));
    });
    return Promise.any(asking).catch(() => undefined);
  }

  return async (delivery) => {
    const { cluster, host, file, what, onProgress, signal } = delivery;
    if (await succeeds(host, hasFileScript(file), { signal, timeoutMs: answerTimeoutMs })) return;
    const key = `${cluster.uid} ${file.digest}`;
    let awaited = sent.get(key);
    let source = (await findHolder(delivery)) ?? (await awaited);
    // If the transfer has failed, the first of the waiting hosts makes the next.
    while (source === undefined && sent.get(key) !== awaited) source = await (awaited = sent.get(key));
    if (source !== undefined && source.name !== host.name && (await fetchFrom(source, delivery))) return;
    if (source !== undefined) onProgress(`its software from the worker, because host ${source.name} could not pass it on`);
    const sending = sendTo(host, what, receiveFileScript(file), { signal, input: file.read() });
    sent.set(
      key,
      sending.then(
        () => host,
        () => undefined,
      ),
    );
    await sending;
  };
}
