import { sealText } from '../../api/secrets/sealed-text.ts';
import { describeInstallation } from '../local/worker.ts';
import type { TemporalSession } from '../temporal/session.ts';

const timeoutMs = 60_000;

/** Encrypts private keys so that only this installation's worker can read them. */
export async function sealForInventory(session: TemporalSession, keys: readonly string[]): Promise<readonly string[]> {
  const { sealingKey } = await describeInstallation(session, timeoutMs);
  return keys.map((key) => sealText(sealingKey, key, 'host-key'));
}
