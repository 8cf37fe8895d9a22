import { createHmac, randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { sshFingerprint } from '../../domain/hosts/ssh-fingerprint.ts';
import type { ProvidedPki } from '../../api/desired-cluster.ts';
import type { BackupSecrets } from '../../domain/backup/backup-manifest.ts';
import type { SecretsKeys } from '../../domain/kubeadm/encryption-config.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { type ClusterPki, createClusterPki } from '../pki/cluster-pki.ts';
import { resolvePki } from '../pki/provided-pki.ts';
import type { Store } from '../seams/store.ts';
import { ClusterNotDeletedError, RecordConflictError, SecretBoxError, SecretNotFoundError } from './errors.ts';
import type { SecretBox } from './secret-box.ts';
import { createSecretValues } from './secret-values.ts';
import { createSshKey, type SshHostKey, type SshKey } from './ssh-keys.ts';
import { parseJson } from './store-json.ts';
import { clusterKey } from './store-keys.ts';
import { readDeletedAt } from './tombstones.ts';

/**
 * A cluster's secrets, encrypted in the store. The first caller generates each of them; all later calls return the
 * same.
 */
export type ClusterSecrets = {
  /**
   * Generates the cluster's certificate authorities and SSH key if they are missing. Uses the authorities in `provided`
   * instead of generating them. Of parallel callers, the first one wins. @throws ClusterDeletedError
   */
  ensure(identity: ClusterIdentity, provided?: ProvidedPki): Promise<void>;
  /** Generates only the SSH key if it is missing. @returns its authorized_keys line @throws ClusterDeletedError */
  ensureSshKey(identity: ClusterIdentity): Promise<string>;
  /** @throws SecretNotFoundError */
  loadPki(uid: string): Promise<ClusterPki>;
  /** @throws SecretNotFoundError */
  loadSshKey(uid: string): Promise<SshKey>;
  /**
   * Returns the Machine's SSH host key, and generates it if it is missing. The Machine gets it when it is created.
   * @throws ClusterDeletedError
   */
  ensureHostKey(uid: string, machineUid: string): Promise<SshHostKey>;
  /**
   * Returns all keys that the cluster ever had for its Secrets, and makes key number `number` if it is missing.
   * @throws ClusterDeletedError
   */
  ensureSecretsKeys(uid: string, number: number): Promise<SecretsKeys>;
  /** Returns the keys for Secrets and their seed, for a backup. */
  listSecretsKeys(uid: string): Promise<NonNullable<BackupSecrets['secretsKeys']>>;
  /**
   * Stores a secret text of a manifest and returns a reference "UID/fingerprint", which workflows use instead. The same
   * text always gets the same reference, so an unchanged manifest stays unchanged. `kept` is 'delivered' for objects of
   * a ClusterResourceSet: they may have hundreds of KiB and never reach a Machine's commands, so listInterned leaves
   * them out.
   * @throws ClusterDeletedError
   */
  internSecret(uid: string, plain: string, kept?: 'delivered'): Promise<string>;
  /** Returns the reference that the text would get, without storing it. */
  referenceTo(uid: string, plain: string): string;
  /** Returns the text of a reference. @throws SecretNotFoundError */
  resolveSecret(ref: string): Promise<string>;
  /** Lists the cluster's secret texts that must be removed from command output. Leaves out 'delivered' ones. */
  listInterned(uid: string): Promise<readonly string[]>;
  /** Returns all secret texts of the cluster's manifests by their references, for a backup. */
  listReferenced(
    uid: string,
  ): Promise<{ readonly interned: Readonly<Record<string, string>>; readonly delivered: Readonly<Record<string, string>> }>;
  /**
   * Stores secrets of a backup, under the backed-up cluster's UID or that of a new cluster.
   * @returns this store's references by those of the backup
   * @throws RecordConflictError if the cluster has other certificates or keys
   */
  restore(uid: string, secrets: RestorableSecrets): Promise<ReadonlyMap<string, string>>;
  /**
   * Deletes all secrets of a cluster that is marked as deleted. Its records and journal stay. @throws
   * ClusterNotDeletedError
   */
  deleteAll(uid: string): Promise<void>;
};

/** Secrets to restore. The cluster generates the keys that are left out. */
export type RestorableSecrets = Pick<BackupSecrets, 'interned' | 'delivered'> &
  Partial<Pick<BackupSecrets, 'pki' | 'ssh' | 'hostKeys' | 'secretsKeys'>>;

const REFERENCE = /^(?<uid>[a-z0-9-]{1,63})\/(?<fingerprint>[0-9a-f]{64})$/;

const certificateSchema = z.object({ certificatePem: z.string(), privateKeyPem: z.string() });
const pkiSchema = z.object({
  ca: certificateSchema,
  frontProxyCa: certificateSchema,
  etcdCa: certificateSchema,
  serviceAccount: z.object({ privateKeyPem: z.string(), publicKeyPem: z.string() }),
});
const sshSchema = z.object({ privateKey: z.string(), publicKey: z.string() });

export function createClusterSecrets(dependencies: {
  readonly store: Store;
  readonly box: SecretBox;
  /** Returns the current time in epoch milliseconds, from which new certificates are valid. */
  readonly now?: () => number;
}): ClusterSecrets {
  const { store, now = Date.now } = dependencies;
  const values = createSecretValues(dependencies);
  const resolveSecret = async (ref: string): Promise<string> => {
    const { uid, fingerprint } = REFERENCE.exec(ref)?.groups ?? {};
    // The error does not quote an invalid reference, because it may be a secret itself.
    if (uid === undefined || fingerprint === undefined) throw new SecretNotFoundError('the value is not a reference to a secret');
    const delivered = deliveredKey(uid, fingerprint);
    return values.load((await store.get(delivered)) === undefined ? internedKey(uid, fingerprint) : delivered);
  };
  const internSecret: ClusterSecrets['internSecret'] = async (uid, plain, kept) => {
    const fingerprint = dependencies.box.fingerprint(plain);
    const key = kept === undefined ? internedKey(uid, fingerprint) : deliveredKey(uid, fingerprint);
    await values.ensure({ uid, key, make: async () => plain });
    return `${uid}/${fingerprint}`;
  };
  const ensureSshKey = async ({ uid, name }: ClusterIdentity): Promise<string> => {
    const make = async (): Promise<string> => JSON.stringify(createSshKey(`slipway-${name}`));
    return decode(sshSchema, await values.ensure({ uid, key: sshKey(uid), make }), sshKey(uid)).publicKey;
  };
  const listSecretsKeys: ClusterSecrets['listSecretsKeys'] = async (uid) => {
    const prefix = secretsKey(uid, '');
    const keys = await store.list(prefix);
    return Object.fromEntries(await Promise.all(keys.map(async (key) => [key.slice(prefix.length), await values.load(key)] as const)));
  };
  return {
    ensureSshKey,
    listSecretsKeys,
    async ensureSecretsKeys(uid, number) {
      // Derives each key from a seed that no Machine gets. A store that was restored from an older backup then makes the same key
      // again, and can still read the newer backups.
      const seed = await values.ensure({ uid, key: secretsKey(uid, 'seed'), make: async () => randomBytes(32).toString('base64') });
      const make = async (): Promise<string> => createHmac('sha256', Buffer.from(seed, 'base64')).update(String(number)).digest('base64');
      if (number > 0) await values.ensure({ uid, key: secretsKey(uid, String(number)), make });
      const { seed: _seed, ...keys } = await listSecretsKeys(uid);
      return keys;
    },
    async ensure(identity, provided = {}) {
      const { uid } = identity;
      // Creates the certificate authorities first, so that no SSH key is generated if that fails.
      await values.ensure({
        uid,
        key: pkiKey(uid),
        make: async () => JSON.stringify(await createClusterPki(now(), await resolvePki(provided, resolveSecret), provided.validityDays)),
      });
      await ensureSshKey(identity);
    },
    loadPki: async (uid) => decode(pkiSchema, await values.load(pkiKey(uid)), pkiKey(uid)),
    loadSshKey: async (uid) => decode(sshSchema, await values.load(sshKey(uid)), sshKey(uid)),
    async ensureHostKey(uid, machineUid) {
      const key = hostKey(uid, machineUid);
      const make = async (): Promise<string> => JSON.stringify(createSshKey(machineUid));
      const host = decode(sshSchema, await values.ensure({ uid, key, make }), key);
      return { ...host, fingerprint: sshFingerprint(host.publicKey) };
    },
    internSecret,
    referenceTo: (uid, plain) => `${uid}/${dependencies.box.fingerprint(plain)}`,
    resolveSecret,
    async listInterned(uid) {
      const keys = await store.list(clusterKey(uid, 'secrets', 'interned', ''));
      return Promise.all(keys.map((key) => values.load(key)));
    },
    async listReferenced(uid) {
      const read = async (kept: 'interned' | 'delivered'): Promise<Readonly<Record<string, string>>> => {
        const prefix = clusterKey(uid, 'secrets', kept, '');
        const keys = await store.list(prefix);
        return Object.fromEntries(
          await Promise.all(keys.map(async (key) => [`${uid}/${key.slice(prefix.length)}`, await values.load(key)] as const)),
        );
      };
      const [interned, delivered] = await Promise.all([read('interned'), read('delivered')]);
      return { interned, delivered };
    },
    async restore(uid, { pki, ssh, hostKeys = {}, secretsKeys = {}, interned, delivered }) {
      const put = async (key: string, value: object | string): Promise<void> => {
        const text = await values.ensure({ uid, key, make: async () => (typeof value === 'string' ? value : JSON.stringify(value)) });
        const stored: unknown = typeof value === 'string' ? text : JSON.parse(text);
        if (!isDeepStrictEqual(stored, value)) {
          throw new RecordConflictError(
            `${key} in the store differs from the backup's. Nothing was changed. Look for a second cluster with that UID.`,
          );
        }
      };
      if (pki !== undefined) await put(pkiKey(uid), pki);
      if (ssh !== undefined) await put(sshKey(uid), ssh);
      for (const [machine, key] of Object.entries(hostKeys)) await put(hostKey(uid, machine), key);
      for (const [name, key] of Object.entries(secretsKeys)) await put(secretsKey(uid, name), key);
      const references = new Map<string, string>();
      for (const [before, text] of Object.entries(interned)) references.set(before, await internSecret(uid, text));
      for (const [before, text] of Object.entries(delivered)) references.set(before, await internSecret(uid, text, 'delivered'));
      return references;
    },
    async deleteAll(uid) {
      if ((await readDeletedAt(store, uid)) === undefined) {
        throw new ClusterNotDeletedError(
          `cluster ${uid} is not marked as deleted, and would be unreachable without its keys. Nothing was changed. Mark it as deleted first.`,
        );
      }
      const keys = await store.list(clusterKey(uid, 'secrets', ''));
      await Promise.all(keys.map((key) => store.delete(key)));
    },
  };
}

function decode<T>(schema: z.ZodType<T>, text: string, key: string): T {
  const decoded = schema.safeParse(parseJson(text));
  if (decoded.success) return decoded.data;
  throw new SecretBoxError(`the secret ${key} has an unknown format; nothing was changed`);
}

function pkiKey(uid: string): string {
  return clusterKey(uid, 'secrets', 'pki');
}

function sshKey(uid: string): string {
  return clusterKey(uid, 'secrets', 'ssh');
}

function hostKey(uid: string, machineUid: string): string {
  return clusterKey(uid, 'secrets', 'host-keys', machineUid);
}

function secretsKey(uid: string, name: string): string {
  return clusterKey(uid, 'secrets', 'secrets-keys', name);
}

function deliveredKey(uid: string, fingerprint: string): string {
  return clusterKey(uid, 'secrets', 'delivered', fingerprint);
}

function internedKey(uid: string, fingerprint: string): string {
  return clusterKey(uid, 'secrets', 'interned', fingerprint);
}
