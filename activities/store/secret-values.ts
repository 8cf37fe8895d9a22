import type { Store } from '../seams/store.ts';
import { SecretNotFoundError } from './errors.ts';
import type { SecretBox } from './secret-box.ts';
import { assertNotDeleted } from './tombstones.ts';

/** Keeps encrypted texts in the store. Each is bound to its store key, so a value that is copied to another key cannot be decrypted. */
export function createSecretValues(store: Store, box: SecretBox) {
  const find = async (key: string): Promise<string | undefined> => {
    const encrypted = await store.get(key);
    return encrypted === undefined ? undefined : box.decrypt(encrypted, key).toString('utf8');
  };
  const load = async (key: string): Promise<string> => {
    const value = await find(key);
    if (value !== undefined) return value;
    throw new SecretNotFoundError(`the store holds no secret ${key}; nothing was changed`);
  };
  return {
    find,
    load,
    /** @throws ClusterDeletedError */
    async replace(uid: string, key: string, value: string): Promise<void> {
      await assertNotDeleted(store, uid);
      await store.put(key, box.encrypt(value, key));
    },
    /** Decrypts all secrets whose store keys start with `prefix`. The result is indexed by the store key without that prefix. */
    async list(prefix: string): Promise<Readonly<Record<string, string>>> {
      const keys = await store.list(prefix);
      return Object.fromEntries(await Promise.all(keys.map(async (key) => [key.slice(prefix.length), await load(key)] as const)));
    },
    /**
     * Returns the secret under this store key. If there is none, stores and returns the result of `make`. Parallel callers all get the
     * value that was stored first.
     * @throws ClusterDeletedError
     */
    async ensure(uid: string, key: string, make: () => Promise<string> | string): Promise<string> {
      await assertNotDeleted(store, uid);
      const existing = await find(key);
      if (existing !== undefined) return existing;
      await store.createIfAbsent(key, box.encrypt(await make(), key));
      try {
        // Checks again after the write that the cluster is not deleted, and removes the secret if it is. A concurrent deletion of the
        // cluster may have missed the new secret, but always writes its tombstone first.
        await assertNotDeleted(store, uid);
      } catch (error) {
        await store.delete(key);
        throw error;
      }
      return load(key);
    },
  };
}
