import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { mapSecretsAsync } from '../../api/secrets/map-secrets.ts';
import { sealText } from '../../api/secrets/sealed-text.ts';
import { fetchSealingKey } from '../temporal/installation.ts';
import type { TemporalSession } from '../temporal/session.ts';

const keys = new WeakMap<TemporalSession, Promise<string>>();

/**
 * Encrypts the secrets of a manifest to the store's public key, so that they do not leave this process as plain text.
 * Without secrets it does not need the key.
 */
export async function sealSecrets(session: TemporalSession, desired: DesiredCluster): Promise<DesiredCluster> {
  return mapSecretsAsync(desired, async (value) =>
    'plain' in value ? { sealed: sealText(await keyOf(session), value.plain, 'manifest') } : value,
  );
}

/** Asks for the key once for all clusters of a fleet. A failure is not kept, because a program may go on with the session. */
function keyOf(session: TemporalSession): Promise<string> {
  const key = keys.get(session) ?? fetchSealingKey(session);
  keys.set(session, key);
  key.catch(() => keys.delete(session));
  return key;
}
