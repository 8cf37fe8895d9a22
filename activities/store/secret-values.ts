import type { Store } from '../seams/store.ts';
import { SecretNotFoundError } from './errors.ts';
import type { SecretBox } from './secret-box.ts';
import { assertNotDeleted } from './tombstones.ts';

/** Encrypted texts in the store. Each is bound to its store key, so a value that is copied to another key cannot be decrypted. */
export type SecretValues = {
  /**
   * Returns the stored value, or stores and returns the result of `make`. Parallel callers all get the value that was
   * stored first. @throws ClusterDeletedError
   */
  ensure(request: { readonly uid: string; readonly key: string; readonly make: () => Promise<string> }): Promise<string>;
  /** @throws SecretNotFoundError */
  load(key: string): Promise<string>;
};

export function createSecretValues(dependencies: { readonly store: Store; readonly box: SecretBox }): SecretValues {
  const { store, box } = dependencies;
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
    load,
    async ensure({ uid, key, make }) {
      await assertNotDeleted(store, uid);
      const existing = await find(key);
      if (existing !== undefined) return existing;
      await store.createIfAbsent(key, box.encrypt(await make(), key));
      try {
        // Checks again after writing the secret that the cluster is not deleted. A deletion writes its tombstone before it lists the
        // secrets, so a secret that is too late for that list is deleted here.
        await assertNotDeleted(store, uid);
      } catch (error) {
        await store.delete(key);
        throw error;
      }
      return load(key);
    },
  };
}
