import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { defined } from '../../api/defined.ts';
import { BackupDestinationMissingError } from '../backup/errors.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { BackupDestination } from '../seams/backup-destination.ts';
import type { Store } from '../seams/store.ts';
import { encodeDocument, readDocument } from '../store/documents.ts';
import type { RunOnHost } from '../temporal/run-on-host.ts';
import { onHostQueue } from '../runtime/placement.ts';

export class ForeignHostError extends Error {
  override readonly name = 'ForeignHostError';
}

const folder = 'provider-hosts/';
const keyOf = (name: string): string => `${folder}${name}.json`;
/** Timeout for the check that all provider hosts share one backup destination. */
const probeTimeoutMs = 30_000;

/** Lists the names of the provider hosts whose workers have ever started with this store. */
export async function listProviderHosts(store: Pick<Store, 'list'>): Promise<readonly string[]> {
  return (await store.list(folder)).map((key) => key.slice(folder.length, -'.json'.length));
}

type Joining = {
  readonly store: Store;
  readonly host: string;
  /** Identity of this worker's Docker engine. Undefined: no engine answers. */
  readonly engine: string | undefined;
  /** Identity of this provider host's previous Docker engine, if the user has confirmed that it was replaced. */
  readonly replacedEngine: string | undefined;
  readonly destination: BackupDestination;
  readonly runOn: (...call: Parameters<RunOnHost>) => Promise<ProbeAnswer>;
  /** Returns whether a worker of the given provider host has polled Temporal lately. */
  readonly isPolled: (host: string) => Promise<boolean>;
  readonly warn: (message: string, facts: Readonly<Record<string, string>>) => void;
};

/**
 * Registers this worker's provider host in the shared store, and binds its name to one Docker engine. A worker with the same name but
 * another engine would not find the host's Machines, and would replace them.
 * @throws ForeignHostError if name and engine do not belong together, or another host uses another backup destination
 */
export async function joinInstallation(joining: Joining): Promise<void> {
  const { store, host, engine, replacedEngine } = joining;
  const engineOf = async (name: string) => (await readDocument(store, 'providerHost', keyOf(name)))?.engine;
  const hosts = await listProviderHosts(store);
  const others = hosts.filter((name) => name !== host);
  for (const other of others) {
    if (engine === undefined || (await engineOf(other)) !== engine) continue;
    throw new ForeignHostError(
      `this worker's Docker engine (${engine}) is provider host ${other}, not ${host}. Nothing was started. Set SLIPWAY_HOST=${other}.`,
    );
  }
  const recorded = await engineOf(host);
  if (recorded !== undefined && recorded !== engine && recorded !== replacedEngine) {
    throw new ForeignHostError(
      `provider host ${host} has the Docker engine ${recorded}, and this worker's engine ${engine === undefined ? 'does not answer' : `is ${engine}`}. Nothing was started. ` +
        `${engine === undefined ? 'On that host, start Docker. ' : ''}On a new host, set SLIPWAY_HOST to a new name. If that engine is gone for good, start once with SLIPWAY_REPLACE_ENGINE=${recorded}.`,
    );
  }
  try {
    if (others.length > 0) await requireSharedBackups(joining, others);
  } catch (error) {
    if (error instanceof ForeignHostError) throw error;
    const [what, reason] = ['could not check that the provider hosts share their backups', String(error)];
    // If the backup destination cannot be checked, the worker of a new provider host refuses to start. The worker of a known provider host
    // only warns, because its clusters may need it.
    if (!hosts.includes(host)) throw new ForeignHostError(`${what}: ${reason}. Nothing was started. Start this worker again.`);
    joining.warn(what, { reason });
  }
  await store.put(keyOf(host), encodeDocument('providerHost', defined({ engine })));
}

/**
 * Checks that the provider hosts share one backup destination: writes a test object and asks the others for it. Comparing paths is not
 * enough, because the same path may be a different disk on each host. A host that is down runs this check when it starts.
 */
async function requireSharedBackups({ host, destination, runOn, isPolled }: Joining, others: readonly string[]): Promise<void> {
  const key = `probe-${randomUUID()}`;
  const limits = { signal: AbortSignal.timeout(probeTimeoutMs), timeoutMs: probeTimeoutMs };
  const ask = async (other: string): Promise<void> => {
    if (!(await isPolled(other))) return;
    const { isFound, location } = await runOn({ host: other, activity: 'findBackupProbe', input: { key } }, limits);
    if (isFound) return;
    throw new ForeignHostError(
      `provider host ${other} keeps backups in ${location}, and does not see what this worker writes to ${destination.location}. ` +
        'Nothing was started. Set SLIPWAY_BACKUPS on all hosts to the same bucket, or to a directory that they share.',
    );
  };
  await destination.put(key, Readable.from([Buffer.from(host)]), { signal: limits.signal, onProgress: () => undefined });
  const answers = await Promise.allSettled(others.map(ask));
  await destination.delete(key, AbortSignal.timeout(probeTimeoutMs));
  const errors = answers.flatMap((answer) => (answer.status === 'rejected' ? [answer.reason as unknown] : []));
  if (errors.length > 0) throw errors.find((error) => error instanceof ForeignHostError) ?? errors[0];
}

type ProbeAnswer = { readonly isFound: boolean; readonly location: string };

/** Creates the activity that looks for a test object in the backup destination, to prove that two provider hosts share it. */
export function createJoinActivities(destination: BackupDestination) {
  return onHostQueue({
    async findBackupProbe({ key }: { readonly key: string }): Promise<ProbeAnswer> {
      const found = await destination.readBeginning(key, 1, cancellationSignal()).catch((error: unknown) => {
        if (!(error instanceof BackupDestinationMissingError)) throw error;
      });
      return { isFound: found !== undefined, location: destination.location };
    },
  });
}
