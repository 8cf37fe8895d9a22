import { createHmac, randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { ZodType } from 'zod';
import { sshFingerprint } from '../../domain/hosts/ssh-fingerprint.ts';
import type { ProvidedPki } from '../../api/desired-cluster.ts';
import { type BackupSecrets, type KeyRing } from '../../domain/backup/backup-manifest.ts';
import type { SecretsKeys } from '../../domain/kubeadm/encryption-config.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { createClusterPki, type ClusterPki } from '../pki/cluster-pki.ts';
import { resolvePki } from '../pki/provided-pki.ts';
import type { Store } from '../seams/store.ts';
import { ClusterNotDeletedError, RecordConflictError, SecretBoxError, SecretNotFoundError } from './errors.ts';
import type { SecretBox } from './secret-box.ts';
import { createSecretValues } from './secret-values.ts';
import { keyRingSchema, pkiSchema, sshKeySchema } from '../../stored/schemas/keys.ts';
import { createSshKey, type SshHostKey, type SshKey } from '../pki/ssh-keys.ts';
import { parseJson } from './store-json.ts';
import { clusterKey } from './store-keys.ts';
import { listRetired } from './retired-keys.ts';
import { fingerprintOf } from '../pki/fingerprint.ts';
import { readDeletedAt } from './tombstones.ts';
import { seedOf } from '../../api/rotate-keys.ts';
import { bundlePki, trustedKeys, trustedSshKeys } from '../pki/key-ring.ts';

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
  /** Generates only the SSH key if it is missing. @returns the lines for authorized_keys @throws ClusterDeletedError */
  ensureSshKey(identity: ClusterIdentity): Promise<string>;
  /** During a rotation, each certificate and public key is followed by the other trusted one. @throws SecretNotFoundError */
  loadPki(uid: string): Promise<ClusterPki>;
  /** @throws SecretNotFoundError */
  loadSshKey(uid: string): Promise<SshKey>;
  /** Returns the SSH key from before any rotation. Host keys and the marks of take-overs are derived from it. @throws SecretNotFoundError */
  loadFirstSshKey(uid: string): Promise<SshKey>;
  /** Its `changedAt` is 0 if the cluster's keys were never rotated. @throws SecretNotFoundError */
  loadKeyRing(uid: string): Promise<KeyRing>;
  /** @throws ClusterDeletedError */
  saveKeyRing(uid: string, ring: KeyRing): Promise<void>;
  /**
   * Returns the Machine's SSH host key, and generates it if it is missing. The Machine gets it when it is created.
   * @throws ClusterDeletedError
   */
  ensureHostKey(uid: string, machineUid: string): Promise<SshHostKey>;
  /**
   * Returns all encryption keys that the cluster ever had for Kubernetes Secrets. Generates key `number` if it is missing.
   * @throws ClusterDeletedError
   */
  ensureSecretsKeys(uid: string, number: number): Promise<SecretsKeys>;
  /** Returns the encryption keys for Kubernetes Secrets and the seed that they are derived from, for a backup. */
  listSecretsKeys(uid: string): Promise<NonNullable<BackupSecrets['secretsKeys']>>;
  /**
   * Stores a manifest's secret and returns a reference "UID/fingerprint" for workflows to use. The same text always gets the same
   * reference, so an unchanged manifest stays unchanged. Pass 'delivered' for ClusterResourceSet objects to exempt them from output
   * redaction, because they are large and never reach a Machine's commands.
   * @throws ClusterDeletedError
   */
  internSecret(uid: string, plain: string, kept?: 'delivered'): Promise<string>;
  /** Returns the reference that internSecret would return for this secret text, without storing anything. */
  referenceTo(uid: string, plain: string): string;
  /** Returns the secret text that a reference stands for. @throws SecretNotFoundError */
  resolveSecret(ref: string): Promise<string>;
  /** Lists the cluster's secret texts that must be removed from command output. Leaves out the objects of ClusterResourceSets. */
  listInterned(uid: string): Promise<readonly string[]>;
  /** Returns all secret texts of the cluster's manifests by their references, for a backup. */
  listReferenced(
    uid: string,
  ): Promise<{ readonly interned: Readonly<Record<string, string>>; readonly delivered: Readonly<Record<string, string>> }>;
  /**
   * Stores secrets of a backup, under the backed-up cluster's UID or that of a new cluster.
   * @returns a map from each secret's reference in the backup to its reference in this store
   * @throws RecordConflictError if the cluster has other certificates or keys
   */
  restore(uid: string, secrets: RestorableSecrets): Promise<ReadonlyMap<string, string>>;
  /**
   * Deletes all secrets of a cluster that is marked as deleted. Its records and journal stay. @throws
   * ClusterNotDeletedError
   */
  deleteAll(uid: string): Promise<void>;
};

/** Secrets to restore from a backup. Slipway generates the certificate authorities and keys that are left out. */
export type RestorableSecrets = Pick<BackupSecrets, 'interned' | 'delivered'> &
  Partial<Pick<BackupSecrets, 'pki' | 'ssh' | 'keyRing' | 'hostKeys' | 'secretsKeys'>>;

const REFERENCE = /^(?<uid>[a-z0-9-]{1,63})\/(?<fingerprint>[0-9a-f]{64})$/;

export function createClusterSecrets(dependencies: {
  readonly store: Store;
  readonly box: SecretBox;
  /** Returns the current time in epoch milliseconds, from which new certificates are valid. */
  readonly now?: () => number;
}): ClusterSecrets {
  const { store, box, now = Date.now } = dependencies;
  const values = createSecretValues(store, box);

  const resolveSecret = async (ref: string): Promise<string> => {
    const { uid, fingerprint } = REFERENCE.exec(ref)?.groups ?? {};
    // The error does not quote an invalid reference, because it may be a secret itself.
    if (uid === undefined || fingerprint === undefined) throw new SecretNotFoundError('the value is not a reference to a secret');
    const delivered = keyOf(uid, 'delivered', fingerprint);
    return values.load((await store.get(delivered)) === undefined ? keyOf(uid, 'interned', fingerprint) : delivered);
  };
  const internSecret: ClusterSecrets['internSecret'] = async (uid, plain, kept) => {
    const fingerprint = box.fingerprint(plain);
    await values.ensure(uid, keyOf(uid, kept ?? 'interned', fingerprint), () => plain);
    return `${uid}/${fingerprint}`;
  };
  const ensureKeyPair = async (uid: string, key: string, make: () => SshKey | Promise<SshKey>): Promise<SshKey> =>
    decode(sshKeySchema, await values.ensure(uid, key, async () => JSON.stringify(await make())), key);
  const findRing = async (uid: string): Promise<KeyRing | undefined> => {
    const text = await values.find(keyOf(uid, 'key-ring'));
    return text === undefined ? undefined : decode(keyRingSchema, text, keyOf(uid, 'key-ring'));
  };
  const saveKeyRing = (uid: string, ring: KeyRing) => values.replace(uid, keyOf(uid, 'key-ring'), JSON.stringify(ring));
  const loadFirstPki = async (uid: string) => decode(pkiSchema, await values.load(keyOf(uid, 'pki')), keyOf(uid, 'pki'));
  const loadFirstSshKey = async (uid: string) => decode(sshKeySchema, await values.load(keyOf(uid, 'ssh')), keyOf(uid, 'ssh'));
  const ensureSshKey = async ({ uid, name }: ClusterIdentity): Promise<string> => {
    const [first, ring] = [await ensureKeyPair(uid, keyOf(uid, 'ssh'), () => createSshKey(`slipway-${name}`)), await findRing(uid)];
    return ring === undefined ? first.publicKey : trustedSshKeys(ring).join('\n');
  };
  /** A manifest may still provide an authority that a former cluster has rotated out. */
  const withoutRetired = async (provided: Partial<ClusterPki>): Promise<Partial<ClusterPki>> => {
    const retired = await listRetired(store);
    return Object.fromEntries(Object.entries(provided).filter(([, key]) => !retired.has(fingerprintOf(key))));
  };
  const listSecretsKeys = async (uid: string) => values.list(keyOf(uid, 'secrets-keys', ''));

  return {
    ensureSshKey,
    listSecretsKeys,
    async ensureSecretsKeys(uid, number) {
      // Each new key has a seed of its own. Earlier releases derived several keys from one seed, which their backups rely on.
      const name = seedOf(number) === 0 ? 'seed' : `seed-${seedOf(number)}`;
      const seed = await values.ensure(uid, keyOf(uid, 'secrets-keys', name), () => randomBytes(32).toString('base64'));
      const make = (): string => createHmac('sha256', Buffer.from(seed, 'base64')).update(String(number)).digest('base64');
      if (number > 0) await values.ensure(uid, keyOf(uid, 'secrets-keys', String(number)), make);
      return withoutSeeds(await listSecretsKeys(uid));
    },
    async ensure(identity, provided = {}) {
      // Creates the certificate authorities first, so that no SSH key is generated if that fails.
      await values.ensure(identity.uid, keyOf(identity.uid, 'pki'), async () =>
        JSON.stringify(
          await createClusterPki(now(), await withoutRetired(await resolvePki(provided, resolveSecret)), provided.validityDays),
        ),
      );
      await ensureSshKey(identity);
    },
    async loadPki(uid) {
      const ring = await findRing(uid);
      return ring === undefined ? loadFirstPki(uid) : bundlePki(ring);
    },
    async loadSshKey(uid) {
      const ring = await findRing(uid);
      return ring === undefined ? loadFirstSshKey(uid) : trustedKeys(ring)[0].ssh;
    },
    loadFirstSshKey,
    loadKeyRing: async (uid) =>
      (await findRing(uid)) ?? { changedAt: 0, settled: { ...(await loadFirstPki(uid)), ssh: await loadFirstSshKey(uid) }, retiredSsh: [] },
    saveKeyRing,
    async ensureHostKey(uid, machineUid) {
      // Derives the key from the cluster's private key, which no Machine gets. So an older copy of the store can pin newer Machines too.
      const host = await ensureKeyPair(uid, keyOf(uid, 'host-keys', machineUid), async () => {
        const { privateKey } = await ensureKeyPair(uid, keyOf(uid, 'ssh'), () => createSshKey('slipway'));
        return createSshKey(machineUid, createHmac('sha256', privateKey).update(`host key ${machineUid}`).digest());
      });
      return { ...host, fingerprint: sshFingerprint(host.publicKey) };
    },
    internSecret,
    referenceTo: (uid, plain) => `${uid}/${box.fingerprint(plain)}`,
    resolveSecret,
    listInterned: async (uid) => Object.values(await values.list(keyOf(uid, 'interned', ''))),
    async listReferenced(uid) {
      const read = async (kept: 'interned' | 'delivered'): Promise<Readonly<Record<string, string>>> => {
        const texts = Object.entries(await values.list(keyOf(uid, kept, '')));
        return Object.fromEntries(texts.map(([fingerprint, text]) => [`${uid}/${fingerprint}`, text]));
      };
      const [interned, delivered] = await Promise.all([read('interned'), read('delivered')]);
      return { interned, delivered };
    },
    async restore(uid, { pki, ssh, keyRing, hostKeys = {}, secretsKeys = {}, interned, delivered }) {
      const put = async (key: string, value: object | string): Promise<void> => {
        const text = await values.ensure(uid, key, () => (typeof value === 'string' ? value : JSON.stringify(value)));
        const stored: unknown = typeof value === 'string' ? text : JSON.parse(text);
        if (!isDeepStrictEqual(stored, value)) {
          throw new RecordConflictError(
            `${key} in the store differs from the backup's. Nothing was changed. Look for a second cluster with that UID.`,
          );
        }
      };
      // Rotated keys differ between backups. An older backup must not bring back those that were replaced.
      const own = await findRing(uid);
      if (keyRing !== undefined && keyRing.changedAt > (own?.changedAt ?? 0)) await saveKeyRing(uid, keyRing);
      if (pki !== undefined && (own ?? keyRing) === undefined) await put(keyOf(uid, 'pki'), pki);
      else if (pki !== undefined) await values.ensure(uid, keyOf(uid, 'pki'), () => JSON.stringify(pki));
      if (ssh !== undefined) await put(keyOf(uid, 'ssh'), ssh);
      for (const [machine, key] of Object.entries(hostKeys)) await put(keyOf(uid, 'host-keys', machine), key);
      for (const [name, key] of Object.entries(secretsKeys)) await put(keyOf(uid, 'secrets-keys', name), key);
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

export function withoutSeeds(keys: SecretsKeys): SecretsKeys {
  return Object.fromEntries(Object.entries(keys).filter(([name]) => !name.startsWith('seed')));
}

function decode<T>(schema: ZodType<T>, text: string, key: string): T {
  const decoded = schema.safeParse(parseJson(text));
  if (decoded.success) return decoded.data;
  throw new SecretBoxError(`the secret ${key} has an unknown format; nothing was changed`);
}

type Kind = 'pki' | 'key-ring' | 'ssh' | 'host-keys' | 'secrets-keys' | 'interned' | 'delivered';

function keyOf(uid: string, kind: Kind, ...name: readonly string[]): string {
  return clusterKey(uid, 'secrets', kind, ...name);
}
