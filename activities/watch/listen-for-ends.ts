import { setTimeout as delay } from 'node:timers/promises';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { ControlPlaneWatch } from './watch-control-planes.ts';

/** Milliseconds to wait before subscribing to a Docker engine's events again after their stream has ended or failed. */
const againMs = 5_000;

/**
 * Checks a cluster as soon as one of its machines has stopped, as reported by `ends`. The periodic check of all
 * clusters finds events that were missed.
 */
export async function listenForEnds(
  watch: Pick<ControlPlaneWatch, 'lookAt'>,
  {
    ends,
    signal,
    failed,
  }: {
    readonly ends: (signal: AbortSignal) => AsyncIterable<Pick<ClusterIdentity, 'name' | 'uid'>>;
    readonly signal: AbortSignal;
    readonly failed: (reason: string) => void;
  },
): Promise<void> {
  while (!signal.aborted) {
    try {
      for await (const cluster of ends(signal)) void watch.lookAt(cluster, signal);
    } catch (error) {
      if (!signal.aborted) failed(scrub(error instanceof Error ? error.message : String(error)));
    }
    await delay(againMs, undefined, { signal }).catch(() => undefined);
  }
}
