import { setTimeout as delay } from 'node:timers/promises';
import type { KubeConfig } from '@kubernetes/client-node';
import { readAnswer } from './bounded-answers.ts';
import { openAnswer } from './open-answer.ts';
import { PAGE_ITEMS } from './list-all.ts';
import { readEvents } from './read-events.ts';

const silenceMs = 90_000;
/** Seconds after which the API server ends a watch. The next watch resumes from the last bookmark. */
const watchSeconds = 300;

type Metadata = { readonly uid: string; readonly resourceVersion?: string };
type Event<T> = {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';
  readonly object: T & { readonly metadata: Metadata };
};
type List<T> = {
  readonly items?: readonly (T & { readonly metadata: Metadata })[];
  readonly metadata?: { readonly resourceVersion?: string; readonly continue?: string };
};

/** A cache of all Kubernetes objects of one kind, which followObjects keeps up to date. */
export type ObjectKeeper<T> = {
  /** Adds a Kubernetes object that is not in the cache yet. */
  readonly add: (object: T, uid: string) => void;
  readonly set: (object: T, uid: string) => void;
  readonly delete: (uid: string) => void;
  /** UIDs of all cached Kubernetes objects. */
  readonly uids: () => Iterable<string>;
};

/**
 * Keeps a cache of one Kubernetes kind up to date with list and watch, until the signal aborts. Lists again if a watch cannot resume. Calls
 * `listed` after each complete list.
 */
export async function followObjects<T>(
  connect: () => Promise<KubeConfig>,
  request: Following<T> & {
    readonly listed: () => void;
    readonly failed: (reason: unknown) => void;
    /** Milliseconds to wait before listing again after a watch or request failed. */
    readonly pauseMs?: number;
  },
): Promise<void> {
  const { signal, listed, failed, pauseMs = 5_000 } = request;
  while (!signal.aborted) {
    try {
      let version = await listObjects<T>(await connect(), request);
      listed();
      // Connects again for each watch, because client certificates are short-lived.
      while (version !== undefined) version = await watchObjects<T>(await connect(), { ...request, version });
    } catch (error) {
      if (!signal.aborted) failed(error);
    }
    await delay(pauseMs, undefined, { signal }).catch(() => undefined);
  }
}

type Following<T> = {
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  readonly keeper: ObjectKeeper<T>;
};

/** Lists all objects of a kind into the cache. Returns the resource version from which to start watching. */
async function listObjects<T>(config: KubeConfig, { path, query, signal, keeper }: Following<T>): Promise<string | undefined> {
  const gone = new Set(keeper.uids());
  let next: string | undefined;
  let version: string | undefined;
  do {
    const url = urlOf(config, path, { ...query, limit: String(PAGE_ITEMS), ...(next === undefined ? {} : { continue: next }) });
    const list: List<T> = JSON.parse(await readAnswer(url, await ask(config, url, signal)));
    for (const object of list.items ?? []) {
      const { uid } = object.metadata;
      if (gone.delete(uid)) keeper.set(object, uid);
      else keeper.add(object, uid);
    }
    version = list.metadata?.resourceVersion;
    next = list.metadata?.continue;
  } while (next !== undefined && next !== '');
  for (const uid of gone) keeper.delete(uid);
  return version;
}

/** @returns the resource version from which the next watch continues, or undefined if the objects must be listed again */
async function watchObjects<T>(
  config: KubeConfig,
  { path, query, signal, keeper, version }: Following<T> & { readonly version: string },
): Promise<string | undefined> {
  const url = urlOf(config, path, {
    ...query,
    watch: 'true',
    allowWatchBookmarks: 'true',
    timeoutSeconds: String(watchSeconds),
    resourceVersion: version,
  });
  let latest = version;
  for await (const { type, object } of readEvents<Event<T>>(url, await ask(config, url, signal))) {
    // The watch cannot continue, usually because its resource version is too old for the API server.
    if (type === 'ERROR') return undefined;
    const { uid, resourceVersion } = object.metadata;
    latest = resourceVersion ?? latest;
    if (type === 'ADDED' || type === 'MODIFIED') keeper.set(object, uid);
    else if (type === 'DELETED') keeper.delete(uid);
  }
  return latest;
}

async function ask(config: KubeConfig, url: string, signal: AbortSignal) {
  const answer = await openAnswer(config, url, { signal, timeout: silenceMs, headers: { Accept: 'application/json' } });
  if (answer.statusCode === 200) return answer;
  throw new Error(
    `the API server answered ${new URL(url).pathname} with ${answer.statusCode}: ${(await readAnswer(url, answer, 64 * 1024)).slice(0, 200)}`,
  );
}

function urlOf(config: KubeConfig, path: string, query: Readonly<Record<string, string>>): string {
  return `${config.getCurrentCluster()?.server ?? ''}${path}?${new URLSearchParams(query).toString()}`;
}
