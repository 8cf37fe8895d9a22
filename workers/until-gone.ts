import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';

/** Number of consecutive checks that must miss a file before it counts as removed. A network file system may be away for a moment. */
const looks = 3;

/** Resolves with true once the file has been removed, or with false if the signal aborts first. */
export async function untilGone(
  path: string,
  { signal, lookMs = 2_000 }: { readonly signal: AbortSignal; readonly lookMs?: number },
): Promise<boolean> {
  for (let missing = 0; missing < looks; missing = existsSync(path) ? 0 : missing + 1) {
    await delay(lookMs, undefined, { signal }).catch(() => undefined);
    if (signal.aborted) return false;
  }
  return true;
}
