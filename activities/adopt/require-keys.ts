import { defined } from '../../api/defined.ts';
import type { KeyAges } from '../../domain/adopt/moved-on.ts';
import { findNewest } from '../../domain/backup/newest-backup.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { readBackup } from '../backup/read-backup.ts';
import { AdmissionRefusedError } from '../runtime/request-errors.ts';
import type { Services } from '../services/services.ts';

export async function readKeyAges(secrets: Services['secrets'], uid: string): Promise<KeyAges> {
  const seeds = Object.keys(await secrets.listSecretsKeys(uid)).map((name) => Number(/^seed-(\d+)$/.exec(name)?.[1] ?? 0));
  return { ring: (await secrets.loadKeyRing(uid)).changedAt, seed: Math.max(0, ...seeds) };
}

/**
 * Gives an older copy of the store the keys that were rotated since, from the newest backup that it can open.
 * @param lacksKeys tells whether the cluster has other keys than the store has now
 * @returns a line for the user, if keys were taken
 * @throws AdmissionRefusedError if the store still lacks them, because Slipway would otherwise use keys that may have leaked
 */
export async function requireRotatedKeys(
  { catalog, keys, secrets }: Pick<Services, 'catalog' | 'keys' | 'secrets'>,
  { cluster, lacksKeys }: { readonly cluster: ClusterIdentity; readonly lacksKeys: () => Promise<boolean> },
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (!(await lacksKeys())) return [];
  const [{ backups }, known] = await Promise.all([catalog.list(cluster, signal), keys.list()]);
  const { id } = findNewest(backups.filter((backup) => known.some(({ keyId }) => keyId === backup.keyId))) ?? {};
  if (id !== undefined) {
    const { keyRing, secretsKeys } = (await readBackup(await catalog.open({ ...cluster, id }, known, signal))).secrets;
    await secrets.restore(cluster.uid, { ...defined({ keyRing, secretsKeys }), interned: {}, delivered: {} });
    if (!(await lacksKeys())) return [`the keys that were rotated after the store was copied are taken from backup ${id}`];
  }
  throw new AdmissionRefusedError(
    `the keys of cluster ${cluster.name} were rotated after the store was copied, and no backup that this store can open has the new ones. The cluster was not adopted. ` +
      `Put a newer copy of the store back, or open the newest backup with the exported backup key: slipway adopt cluster/${cluster.name} --key FILE`,
  );
}
