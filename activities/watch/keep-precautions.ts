import type { WatchedNode } from '../../domain/health/judge-nodes.ts';
import { excludeControlPlanes } from '../../domain/lost-host/evictions.ts';
import { choosePrecautions } from '../../domain/lost-host/precautions.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { keepTolerationPolicy, shortenTolerations, spreadDns, type PrecautionApi } from '../kubernetes/take-precautions.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import type { LookRequest } from './look-for-drift.ts';

const dnsEveryMs = 55_000;
/** Milliseconds between two listings of all Deployments' Pods, for each hundred Machines. */
const podsEveryMs = 10 * 60_000;
/** Milliseconds between two writes of the admission policy. Each is a line in the audit log. */
const policyEveryMs = 10 * 60_000;
const retryMs = 55_000;

export type PrecautionDeps = {
  readonly workload: PrecautionApi['workload'];
  readonly now: () => number;
  readonly warn: (message: string, facts: Readonly<Record<string, string>>) => void;
};

/**
 * Returns a function that keeps up a cluster's precautions against a lost host. That also brings them to adopted clusters and to those of
 * earlier releases. It never rejects. The health check does not wait for it, because a large cluster's Pods take minutes.
 */
export function createPrecautionKeeper({ workload, now, warn }: PrecautionDeps) {
  /** When a task runs next, in epoch milliseconds, by cluster UID and task. */
  const nextAt = new ClusterCache<number>();
  return async (request: LookRequest, nodes: readonly WatchedNode[], stopped: AbortSignal): Promise<void> => {
    const precautions = choosePrecautions(request);
    if (precautions === undefined || request.isPaused) return;
    const repeat = async (task: string, everyMs: number, work: (api: PrecautionApi) => Promise<void>): Promise<void> => {
      const key = `${request.cluster.uid} ${task}`;
      if (now() < (nextAt.get(key) ?? 0)) return;
      nextAt.set(key, now() + everyMs);
      try {
        await work({ workload, access: apiAccess(request), signal: AbortSignal.any([stopped, AbortSignal.timeout(everyMs)]) });
      } catch (error) {
        nextAt.set(key, now() + retryMs);
        const facts = { cluster: request.cluster.name, error: scrub(error instanceof Error ? error.message : String(error)) };
        if (!stopped.aborted) warn(`the worker could not ${task}, and tries again in a minute`, facts);
      }
    };
    await Promise.all([
      repeat('spread CoreDNS', dnsEveryMs, (api) => spreadDns(api, precautions, { nodes, now: now() })),
      repeat('label the control planes', dnsEveryMs, async ({ access, signal }) => {
        for (const patch of excludeControlPlanes(nodes)) await workload.patchObject(access, patch, signal);
      }),
      repeat('keep the policy for tolerations', policyEveryMs, (api) => keepTolerationPolicy(api, precautions)),
      repeat('shorten the tolerations of Pods', podsEveryMs * Math.ceil(request.machines.length / 100), (api) =>
        shortenTolerations(api, precautions),
      ),
    ]);
  };
}
