import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { providerOf } from '../../api/provider-name.ts';

/** Stands for "any provider host" in place of a host's name. No real host can have this name. */
export const anyHost = '*';

/** Returns the provider host whose Temporal workers can reach the cluster's Machines. For a cluster of SSH hosts, any provider host can. */
export function servingHost({ host, desired }: { readonly host: string; readonly desired: DesiredCluster }): string {
  return providerOf(desired.controlPlane.infrastructure) === 'ssh' ? anyHost : host;
}

/** Milliseconds without a poll after which a Temporal worker counts as gone. A single poll lasts up to a minute. */
const pollerGoneMs = 75_000;

/** True if a worker that Temporal lists for a task queue has polled it recently. That does not prove that the worker is still alive. */
export function hasPolledLately(poller: { readonly lastAccessTime?: { readonly seconds?: unknown } | null }, now: number): boolean {
  return now - Number(poller.lastAccessTime?.seconds ?? 0) * 1000 < pollerGoneMs;
}
