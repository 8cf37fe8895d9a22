import { randomInt } from 'node:crypto';
import { Readable } from 'node:stream';
import { pack } from 'tar-stream';
import { type assemble, assembledPath, type SmallFile } from '../../domain/hosts/assemble-script.ts';
import { architectureOf, type Host } from '../../domain/hosts/host.ts';
import {
  checkKeptScript,
  endShareScript,
  fetchFromHostScript,
  fetchFromSitesScript,
  keptPath,
  listKeptScript,
  receiveFileScript,
  type SharedFile,
  shareFilesScript,
  shareSeconds,
} from '../../domain/hosts/share-scripts.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { hostTarget } from './host-target.ts';
import type { HostDeps } from './inventory.ts';
import { answerTimeoutMs, createRunOnHost, createSendToHost } from './run-on-host.ts';

/** Number of a cluster's hosts that are asked which files they have. */
const askedAtMost = 5;
const downloadsAtOnce = 4;
const transferMs = shareSeconds * 1000;
/** `ctr images import` starts over on each retry, so one attempt must be long enough for a slow host. */
export const importTimeoutMs = 30 * 60_000;

/** `open` gets the file onto the worker, and returns a function that reads it. */
export type DeliveredFile = SharedFile & { readonly open: () => Promise<() => AsyncIterable<Uint8Array>> };

/** What a host needs for a release: a software file, or upstream's files with the `assembly` that makes the same archive of them. */
export type Delivered = {
  /** Changes whenever the content does. */
  readonly id: string;
  readonly files: readonly DeliveredFile[];
  readonly assembly?: ReturnType<typeof assemble>;
};

type Files = readonly DeliveredFile[];

type Delivery = {
  readonly cluster: ClusterIdentity;
  readonly host: Host;
  readonly software: Delivered;
  /** True deletes the files of all other software on the host. */
  readonly isAll?: true;
  readonly what: string;
  readonly onProgress: (doing: string) => void;
  readonly signal: AbortSignal;
};

/** Puts software on a host, and runs a script on its archive. */
export type Deliver = (delivery: Delivery, scriptFor: (archive: string) => string) => Promise<void>;

/** A host fetches each file from its site, else from another host of the cluster. What no host has, the worker sends to one of them (ADR 58). */
export function createSoftwareSpreader({ inventory, runner }: HostDeps): Deliver {
  const [runOn, sendTo] = [createRunOnHost(runner), createSendToHost(runner)];
  /** The hosts that are fetching from sites, by cluster and software. Each resolves to the host when it has ended. */
  const fetching = new Map<string, Set<Promise<Host>>>();
  /** The latest transfer from the worker, by cluster and software. Resolves to the receiving host, or to undefined if it fails. */
  const sent = new Map<string, Promise<Host | undefined>>();

  /** Runs a script whose failure only means that the next source is tried. */
  const attempt = (host: Host, script: string, timeoutMs: number, signal: AbortSignal) =>
    runner
      .run(hostTarget(host), script, { signal, timeoutMs })
      .catch(() => signal.throwIfAborted() ?? { exitCode: 1, stdout: '', stderr: 'the connection was lost' });

  async function fetchFromSites(files: Files, key: string, { host, onProgress, signal }: Delivery): Promise<Files> {
    const published = files.flatMap(({ url, ...file }) => (url === undefined ? [] : { ...file, url }));
    if (published.length === 0) return files;
    const running = attempt(host, fetchFromSitesScript(published), transferMs, signal);
    const [others, ended] = [fetching.getOrInsert(key, new Set()), Promise.allSettled([running]).then(() => host)];
    others.add(ended);
    const { stdout, stderr } = await running.finally(() => others.delete(ended) && others.size === 0 && fetching.delete(key));
    const missing = without(files, stdout);
    if (missing.length > 0) onProgress(`${missing.length} files from other hosts or the worker: ${lastLines(scrub(stderr), 1).trim()}`);
    return missing;
  }

  async function fetchFromHost(holder: Host, files: Files, { host, signal }: Delivery): Promise<Files> {
    const [address, to] = [holder.facts?.nodeAddress, host.facts?.nodeAddress];
    if (files.length === 0 || holder.name === host.name || address === undefined || to === undefined) return files;
    const { stdout: held } = await attempt(holder, listKeptScript(files), answerTimeoutMs, signal);
    const offered = files.filter(({ digest }) => held.includes(digest));
    // These ports lie above Linux's own and Kubernetes' node ports.
    const share = { address, port: randomInt(61_000, 65_536) };
    if (offered.length === 0 || (await attempt(holder, shareFilesScript(share, to), 20_000, signal)).exitCode !== 0) return files;
    const { stdout } = await attempt(host, fetchFromHostScript(offered, share, holder.name), transferMs, signal);
    await attempt(holder, endShareScript(share), 20_000, signal);
    return without(files, stdout);
  }

  /** Returns some of the cluster's hosts that have one of the files. */
  async function findHolders(files: Files, { cluster, host, signal }: Delivery): Promise<readonly Host[]> {
    const others = (await inventory.listOf(cluster)).filter(
      (each) => each.host.name !== host.name && architectureOf(each.host) === architectureOf(host),
    );
    // Control planes are the first to get a version.
    const likely = others.toSorted(
      (a, b) => Number(b.claim?.made?.role === 'control-plane') - Number(a.claim?.made?.role === 'control-plane'),
    );
    const asking = likely.slice(0, askedAtMost).map(async ({ host: other }) => {
      const { stdout } = await attempt(other, listKeptScript(files), answerTimeoutMs, signal);
      return { other, lacks: without(files, stdout).length };
    });
    // A silent host must not hold up the transfer from one that has everything.
    const complete = Promise.any(
      asking.map(async (each) => ((await each).lacks === 0 ? [await each] : Promise.reject(new Error('lacks')))),
    );
    return (await complete.catch(() => Promise.all(asking))).filter(({ lacks }) => lacks < files.length).map(({ other }) => other);
  }

  async function sendFromWorker(files: Files, { host, what, signal }: Delivery): Promise<void> {
    const opened = await inBatches(files, downloadsAtOnce, async (file) => ({ file, read: await file.open() }));
    for (const { file, read } of opened) await sendTo(host, what, receiveFileScript(file), { signal, input: read() });
  }

  async function bring(delivery: Delivery): Promise<void> {
    const { cluster, host, software, isAll = false, what, onProgress, signal } = delivery;
    const key = `${cluster.uid} ${software.id}`;
    const { stdout } = await runOn(host, what, checkKeptScript(software.files, isAll), { signal, timeoutMs: transferMs });
    let missing = await fetchFromSites(without(software.files, stdout), key, delivery);
    if (missing.length === 0) return;
    let awaited = sent.get(key);
    const stillFetching = [...(fetching.get(key) ?? [])];
    for (const holder of await findHolders(missing, delivery)) missing = await fetchFromHost(holder, missing, delivery);
    for (const holder of stillFetching) if (missing.length > 0) missing = await fetchFromHost(await holder, missing, delivery);
    if (missing.length === 0) return;
    let holder = await awaited;
    // If a transfer from the worker has failed, the first of the waiting hosts makes the next.
    while (holder === undefined && sent.get(key) !== awaited) holder = await (awaited = sent.get(key));
    if (holder !== undefined) missing = await fetchFromHost(holder, missing, delivery);
    if (missing.length === 0) return;
    if (holder !== undefined) onProgress(`its software from the worker, because host ${holder.name} could not pass it on`);
    const sending = sendFromWorker(missing, delivery);
    sent.set(
      key,
      sending.then(
        () => host,
        () => undefined,
      ),
    );
    await sending;
  }

  return async (delivery, scriptFor) => {
    const { host, software, what, signal } = delivery;
    const { assembly, files } = software;
    await bring(delivery);
    if (assembly !== undefined) await sendTo(host, what, assembly.script, { signal, input: toTar(assembly.input) });
    const script = scriptFor(assembly === undefined ? files.map(keptPath).join() : assembledPath);
    await runOn(host, what, `trap 'rm -f ${assembledPath}' EXIT\n${script}`, { signal, timeoutMs: importTimeoutMs });
  };
}

const without = (files: Files, digests: string): Files => files.filter(({ digest }) => !digests.includes(digest));

function toTar(files: readonly SmallFile[]): AsyncIterable<Uint8Array> {
  const tar = pack();
  for (const { name, content, mode = 0o644 } of files) tar.entry({ name, mode }, content);
  tar.finalize();
  return Readable.from(tar);
}
