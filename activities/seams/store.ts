/**
 * Persists data that must survive the loss of Temporal's database and its retention limit. Keys are slash-separated
 * paths of [a-z0-9.-]; values are bytes. SecretBox encrypts secrets before they get here.
 */
export interface Store {
  /** ID of the installation, generated when the store is created. */
  readonly id: string;
  get(key: string): Promise<Uint8Array | undefined>;
  /** Returns the last `bytes` bytes of a value without reading the rest, or all of a shorter value. */
  getEnd(key: string, bytes: number): Promise<Uint8Array | undefined>;
  /** Writes the value atomically: a reader sees the old or the new value, never a part. */
  put(key: string, value: Uint8Array): Promise<void>;
  /** Stores a value under a new key. Returns false and changes nothing if the key exists. */
  createIfAbsent(key: string, value: Uint8Array): Promise<boolean>;
  /** Appends a line atomically, also when several processes append. Readers must skip empty lines and a truncated line. */
  appendLine(key: string, line: string): Promise<void>;
  delete(key: string): Promise<void>;
  /** Lists keys that start with `prefix`, sorted. `without` names folders one or two levels below a `prefix` that ends with a slash. */
  list(prefix: string, without?: ReadonlySetLike<string>): Promise<readonly string[]>;
}

/** Key-value access to a directory or database that may not have a store ID yet. */
export type StoreValues = Omit<Store, 'id'>;
