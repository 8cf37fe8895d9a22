import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { idOf, type MirrorObject } from '../../../domain/mirror/mirror-object.ts';
import type { MirrorApi } from '../../../activities/seams/mirror-api.ts';
import type { ObservedNode } from '../../../domain/state/observation.ts';

/** `definition` counts how often the definitions were deleted. */
type Stored = { objects: MirrorObject[]; nodes: readonly ObservedNode[]; definition: number };

/** Stands in for the API servers that simulated clusters lack. Stories and their worker share it as a file, so it outlives a killed worker. */
export class MirrorTable {
  readonly #database: DatabaseSync;

  constructor(home: string) {
    this.#database = new DatabaseSync(join(home, 'mirrors.db'), { timeout: 60_000 });
    this.#database.exec('CREATE TABLE IF NOT EXISTS mirrors (cluster TEXT PRIMARY KEY, stored TEXT)');
  }

  read(cluster: string): Stored {
    const text = this.#database.prepare('SELECT stored FROM mirrors WHERE cluster = ?').get(cluster)?.['stored'];
    return typeof text === 'string' ? JSON.parse(text) : { objects: [], nodes: [], definition: 0 };
  }

  change(cluster: string, change: (stored: Stored) => Partial<Stored>): void {
    this.#database.exec('BEGIN IMMEDIATE');
    try {
      const stored = this.read(cluster);
      this.#database.prepare('REPLACE INTO mirrors VALUES (?, ?)').run(cluster, JSON.stringify({ ...stored, ...change(stored) }));
      this.#database.exec('COMMIT');
    } finally {
      // The worker's write fails while its disk is full.
      if (this.#database.isTransaction) this.#database.exec('ROLLBACK');
    }
  }

  /** Changes the objects for which `edit` returns another one, as kubectl would. */
  edit(cluster: string, edit: (object: MirrorObject) => MirrorObject | false): void {
    this.change(cluster, ({ objects }) => ({
      objects: objects.map((object) => (edit(object) ? written(edit(object) || object) : object)),
    }));
  }

  apiOf(cluster: string): MirrorApi {
    return {
      stamp: () => JSON.stringify(this.read(cluster)),
      read: () => this.read(cluster),
      define: async () => String(this.read(cluster).definition),
      write: async ({ action, object }) =>
        this.change(cluster, ({ objects }) => {
          const there = objects.find((each) => idOf(each) === idOf(object));
          if (there?.metadata.resourceVersion !== object.metadata.resourceVersion) return {};
          return { objects: [...objects.filter((each) => each !== there), ...(action === 'remove' ? [] : [written(object)])] };
        }),
      tell: async () => undefined,
      remove: async () => this.change(cluster, () => ({ objects: [] })),
    };
  }
}

function written(object: MirrorObject): MirrorObject {
  const { uid = crypto.randomUUID(), generation = 0 } = object.metadata;
  return { ...object, metadata: { ...object.metadata, uid, generation: generation + 1, resourceVersion: crypto.randomUUID() } };
}

/** `kubectl delete` of an object that has a finalizer. */
export function asDeleted(object: MirrorObject): MirrorObject {
  return { ...object, metadata: { deletionTimestamp: new Date().toISOString(), ...object.metadata } };
}
