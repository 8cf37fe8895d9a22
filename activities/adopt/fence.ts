import { createHmac } from 'node:crypto';
import { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { describeDateTime } from '../../api/validation/dates.ts';
import { readMarksScript, writeMarkScript } from '../../domain/hosts/machine-scripts.ts';
import type { HostEntry } from '../../domain/hosts/host.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { OwnedByAnotherError } from '../docker/errors.ts';
import { hostTarget } from '../hosts/host-target.ts';
import type { HostDeps } from '../hosts/inventory.ts';
import { createRunOnHost } from '../hosts/run-on-host.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import type { BackupDestination } from '../seams/backup-destination.ts';
import type { Store } from '../seams/store.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';
import { ifDamaged } from '../store/errors.ts';
import type { Document } from '../../stored/documents.ts';
import { encodeDocument, readDocument } from '../store/documents.ts';
import { clusterKey } from '../store/store-keys.ts';

export type Fence = ReturnType<typeof createFence>;

type Deps = HostDeps & {
  readonly store: Store;
  readonly records: Pick<ClusterRecords, 'load'>;
  readonly secrets: Pick<ClusterSecrets, 'loadFirstSshKey'>;
  readonly destination: BackupDestination;
  readonly now: () => number;
};

/** The installation that took a cluster over, and when (epoch milliseconds). The latest take-over counts. */
type TakeOver = Document<'manager'>;
type Look = { readonly at: number; readonly successor: TakeOver | undefined; readonly isAnswered: boolean };

/** Age at which a look is repeated in the background. At twice that age, callers wait for the new one. */
const freshMs = 30_000;
const unansweredMs = 3_000;
const hostTimeoutMs = 10_000;
const destinationTimeoutMs = 2_000;
/** How long a look waits for the other hosts after the first has answered, so that a dead host does not delay its own repair. */
const othersMs = 500;
const askedHosts = 5;

/**
 * Keeps two installations from managing one cluster (ADR 8). `takeOver` writes a mark to the cluster's hosts and beside its backups. The
 * old installation checks for that mark before it changes the cluster, and refuses all changes once it has found it.
 */
export function createFence({ store, records, secrets, destination, inventory, runner, now }: Deps) {
  const looks = new ClusterCache<Look>();
  const running = new Map<string, Promise<Look>>();

  /** Signs the mark with a key that no host has, because otherwise root on one host could end the cluster's management. */
  const markOf = async (uid: string, { at, installation }: TakeOver): Promise<string> => {
    const text = `take-over.${at}.${installation}`;
    const { privateKey } = await secrets.loadFirstSshKey(uid);
    return `${text}.${createHmac('sha256', privateKey).update(text).digest('hex')}`;
  };

  /** Returns the latest take-over among the marks that can be read. */
  const readMarks = async (cluster: ClusterIdentity) => {
    const hosts = (await inventory.listOf(cluster)).toSorted((a, b) => isWorker(a) - isWorker(b)).slice(0, askedHosts);
    const answers: string[] = [];
    const asked = hosts.map(async ({ host }) => {
      const options = { signal: new AbortController().signal, timeoutMs: hostTimeoutMs };
      answers.push((await runner.run(hostTarget(host), readMarksScript(cluster.uid), options)).stdout);
    });
    const [objects] = await Promise.all([
      destination.list(folderOf(cluster), AbortSignal.timeout(destinationTimeoutMs)).catch(() => []),
      Promise.any(asked).then(
        () => Promise.race([Promise.allSettled(asked), delay(othersMs)]),
        () => undefined,
      ),
    ]);
    let latest: TakeOver | undefined;
    const text = [...answers, ...objects.map(({ key }) => key)].join('\n');
    for (const [mark, at, installation = ''] of text.matchAll(/take-over\.(\d+)\.([\w-]+)\.[0-9a-f]{64}/g)) {
      const found = { installation, at: Number(at) };
      if (found.at > (latest?.at ?? 0) && mark === (await markOf(cluster.uid, found))) latest = found;
    }
    return { latest, isAnswered: hosts.length === 0 || answers.length > 0 };
  };

  const findSuccessor = async (uid: string): Promise<Omit<Look, 'at'>> => {
    const [known, record] = await Promise.all([
      readDocument(store, 'manager', managerKey(uid)),
      records.load(uid).catch(ifDamaged(undefined)),
    ]);
    if (known !== undefined && known.installation !== store.id) return { successor: known, isAnswered: true };
    const isManaged = record !== undefined && record.deletedAt === undefined && record.fromBackup === undefined;
    if (!isManaged) return { successor: undefined, isAnswered: true };
    const { latest, isAnswered } = await readMarks(record.identity);
    const successor = latest !== undefined && latest.installation !== store.id && latest.at > (known?.at ?? 0) ? latest : undefined;
    if (successor !== undefined) await store.put(managerKey(uid), encodeDocument('manager', successor));
    return { successor, isAnswered };
  };

  const look = (uid: string): Promise<Look> => {
    const started =
      running.get(uid) ??
      findSuccessor(uid)
        .then((found) => {
          const done = { ...found, at: now() };
          looks.set(uid, done);
          return done;
        })
        .finally(() => running.delete(uid));
    running.set(uid, started);
    return started;
  };

  const successorOf = async (uid: string): Promise<TakeOver | undefined> => {
    const last = looks.get(uid);
    if (last === undefined || now() - last.at > 2 * freshMs) return (await look(uid)).successor;
    // A lasting failure reaches the callers once they wait for the look.
    if (now() - last.at > (last.isAnswered ? freshMs : unansweredMs)) look(uid).catch(() => undefined);
    return last.successor;
  };

  return {
    /** Reads the marks now, however recent the last look is. */
    refresh: async (uid: string): Promise<void> => void (await look(uid)),
    isTaken: async (uid: string): Promise<boolean> => (await successorOf(uid)) !== undefined,

    /** @throws OwnedByAnotherError if another installation has taken the cluster over */
    async assertOwn(uid: string): Promise<void> {
      const successor = await successorOf(uid);
      if (successor === undefined) return;
      const name = (await records.load(uid))?.identity.name;
      throw new OwnedByAnotherError(
        `another installation (${successor.installation}) took cluster ${name} over at ${describeDateTime(successor.at)}, so this one changes nothing there. To forget the cluster here and leave it running: slipway delete cluster ${name}`,
      );
    },

    /**
     * Marks the cluster as this installation's. Returns the places that could not be marked, because a recovery must not need them.
     * @param from a copy has this store's ID, so the mark names another. This store ignores it, because it is no later than its own record
     */
    async takeOver(cluster: ClusterIdentity, signal: AbortSignal, from?: 'from a copy of this store'): Promise<readonly string[]> {
      const { latest } = await readMarks(cluster);
      // Stays ahead of the last take-over, whose clock may have been ahead of this one.
      const own =
        latest?.installation === store.id && !from ? latest : { installation: store.id, at: Math.max(now(), (latest?.at ?? 0) + 1) };
      await store.put(managerKey(cluster.uid), encodeDocument('manager', own));
      const mark = await markOf(cluster.uid, from ? { ...own, installation: `${store.id}-moved-back` } : own);
      const [runOn, script] = [createRunOnHost(runner), writeMarkScript(cluster.uid, mark)];
      const unmarked: string[] = [];
      await Promise.all([
        ...(await inventory.listOf(cluster)).map(({ host }) =>
          runOn(host, 'marking the take-over', script, { signal, timeoutMs: hostTimeoutMs }).catch(() =>
            unmarked.push(`host ${host.name}`),
          ),
        ),
        destination
          .put(folderOf(cluster) + mark, Readable.from([Buffer.from('\n')]), { signal, onProgress: () => undefined })
          .catch(() => unmarked.push(destination.location)),
      ]);
      signal.throwIfAborted();
      return unmarked;
    },
  };
}

const isWorker = ({ claim }: HostEntry): number => Number(claim?.made?.role === 'worker');
const managerKey = (uid: string): string => clusterKey(uid, 'manager.json');
const folderOf = ({ name, uid }: ClusterIdentity): string => `${name}/${uid}/take-overs/`;
