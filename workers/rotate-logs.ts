import { createReadStream, createWriteStream } from 'node:fs';
import { stat, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { LOG_KEPT_BYTES } from '../config/tool-paths.mjs';

/** Logs of the processes that `slipway up` starts. The service's log needs no rotation, because each start replaces it. */
const logs = ['worker.log', 'temporal.log', 'web-ui.log', 'simulator.log'];

/** Rotates the logs in `folder` until the signal aborts. The worker does that for all local processes, because the service is optional. */
export async function keepRotatingLogs(
  folder: string,
  how: { readonly signal: AbortSignal; readonly failed: (reason: string) => void; readonly everyMs?: number },
): Promise<void> {
  const { signal, failed, everyMs = 60_000 } = how;
  while (!signal.aborted) {
    for (const name of logs) await rotate(join(folder, name)).catch((error: unknown) => failed(String(error)));
    await delay(everyMs, undefined, { signal }).catch(() => undefined);
  }
}

/**
 * Copies the end of a large log to `<log>.1` and empties the log. A rename would not help, because the process keeps its file open. A line
 * that is written between the two steps is lost.
 */
async function rotate(log: string): Promise<void> {
  const size = (await stat(log).catch(() => undefined))?.size ?? 0;
  if (size <= LOG_KEPT_BYTES) return;
  try {
    await pipeline(createReadStream(log, { start: size - LOG_KEPT_BYTES }), createWriteStream(`${log}.1`, { mode: 0o600 }));
  } finally {
    // Also empties the log if the disk has no room for the copy, because the store and Temporal need that room more.
    await truncate(log);
  }
}
