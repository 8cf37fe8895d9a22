import type { Readable } from 'node:stream';

export type StoredObject = { readonly key: string; readonly bytes: number };

/** Where the CLI can fetch a backup: a file on the worker's host, or a presigned URL with which anyone can read it until it expires. */
export type ObjectLocation = { readonly kind: 'file'; readonly path: string } | { readonly kind: 'url'; readonly url: string };

/**
 * Stores backups. Keys are slash-separated. Objects are immutable, and readers see a complete object or none. Calls
 * fail with BackupCredentialsError, BackupDestinationFullError, BackupDestinationMissingError or
 * BackupDestinationUnreachableError; a failed call leaves existing objects unchanged.
 */
export interface BackupDestination {
  /** Address for messages, "/srv/backups" or "s3://bucket/prefix". Contains no secret. */
  readonly location: string;
  /** Returns true if the backups are on a disk of this computer. */
  isLocal?(): Promise<boolean>;
  /**
   * Stores an object, which becomes visible only when it is complete. Returns false if the key exists: the stored
   * object stays, and `body` is closed, possibly unread.
   */
  put(
    key: string,
    body: Readable,
    options: { readonly signal: AbortSignal; readonly onProgress: (bytes: number) => void },
  ): Promise<boolean>;
  /** Returns the object's first bytes, or undefined if there is no such object. */
  readBeginning(key: string, bytes: number, signal: AbortSignal): Promise<Buffer | undefined>;
  /** Returns the object's content, or undefined if there is no such object. */
  open(key: string, signal: AbortSignal): Promise<Readable | undefined>;
  /** Lists complete objects whose keys start with `prefix`, sorted by key. `prefix` ends with a slash. */
  list(prefix: string, signal: AbortSignal): Promise<readonly StoredObject[]>;
  /** Deletes an object. Succeeds if there is no such object. */
  delete(key: string, signal: AbortSignal): Promise<void>;
  /** Removes incomplete uploads that started earlier than `before` (epoch milliseconds). Returns how many it removed. */
  removeAbandoned(before: number, signal: AbortSignal): Promise<number>;
  locate(key: string): Promise<ObjectLocation>;
}
