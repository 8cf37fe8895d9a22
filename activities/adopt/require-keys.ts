import type { NewestKeys } from '../../domain/recovery/newest-keys.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { findNewestKeys, type KeyDeps, storeSettledKeys } from '../keys/newest-keys.ts';
import { AdmissionRefusedError } from '../runtime/request-errors.ts';

/**
 * Gives the store the keys of a running cluster, which may have been rotated since the store's copy or the backup was made.
 * @param lacksKeys tells whether the cluster has other keys than the store has now
 * @throws AdmissionRefusedError if no backup has them, because Slipway would otherwise use keys that may have leaked
 */
export async function requireRotatedKeys(
  deps: KeyDeps,
  { cluster, lacksKeys }: { readonly cluster: ClusterIdentity; readonly lacksKeys?: () => Promise<boolean> },
  signal: AbortSignal,
): Promise<NewestKeys> {
  const found = await findNewestKeys(deps, { cluster, purpose: 'adoption' }, signal);
  if (found.keys.renewed.length === 0) {
    await storeSettledKeys(deps, cluster.uid, found);
    if (!(await lacksKeys?.())) return found.keys;
  }
  throw new AdmissionRefusedError(
    `the keys of cluster ${cluster.name} were rotated, and neither the store nor a backup that it can open has the new ones. The cluster was not adopted. ` +
      `Put a newer copy of the store back, or open the newest backup with a newer export of the backup key: slipway adopt cluster/${cluster.name} --key FILE. ` +
      'If neither exists, slipway recover makes new keys (docs/leaks.md)',
  );
}
