import { sealText } from '../../api/secrets/sealed-text.ts';
import { describeInstallation } from '../local/worker.ts';
import type { TemporalSession } from '../temporal/session.ts';

const timeoutMs = 60_000;

/** Encrypts private keys or pools so that only this installation's worker can read them. */
export async function sealForInventory(
  session: TemporalSession,
  texts: readonly string[],
  purpose: 'host-key' | 'host-pool' = 'host-key',
): Promise<readonly string[]> {
  const { sealingKey } = await describeInstallation(session, timeoutMs);
  return texts.map((text) => sealText(sealingKey, text, purpose));
}
