import { sealText } from '../../api/secrets/sealed-text.ts';
import type { TemporalSession } from '../temporal/session.ts';
import { fetchSealingKey } from '../local/worker.ts';

/** Encrypts private keys or pools so that only this installation's worker can read them. */
export async function sealForInventory(
  session: TemporalSession,
  texts: readonly string[],
  purpose: 'host-key' | 'host-pool' = 'host-key',
): Promise<readonly string[]> {
  const sealingKey = await fetchSealingKey(session);
  return texts.map((text) => sealText(sealingKey, text, purpose));
}
