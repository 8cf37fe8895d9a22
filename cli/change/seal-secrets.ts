import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { mapSecrets } from '../../api/secrets/map-secrets.ts';
import { sealText } from '../../api/secrets/sealed-text.ts';
import { fetchSealingKey } from '../local/worker.ts';
import type { TemporalSession } from '../temporal/session.ts';

/**
 * Encrypts the secrets of a manifest to the store's public key, so that they do not leave this process as plain text.
 * Without secrets it does not need the key.
 */
export async function sealSecrets(session: TemporalSession, desired: DesiredCluster): Promise<DesiredCluster> {
  let found = false;
  mapSecrets(desired, (value) => {
    found ||= 'plain' in value;
    return value;
  });
  if (!found) return desired;
  const sealingKey = await fetchSealingKey(session);
  return mapSecrets(desired, (value) => ('plain' in value ? { sealed: sealText(sealingKey, value.plain, 'manifest') } : value));
}
