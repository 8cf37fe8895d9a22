import { setTimeout as delay } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { HealthReport } from '../../domain/state/control-plane-health.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { confirmHealth, isSameHealth } from '../../domain/health/confirm-health.ts';
import { findCommonCause } from '../../domain/health/common-cause.ts';
import { judgeControlPlane } from '../../domain/health/judge-control-plane.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { Prober } from '../hosts/prober.ts';
import type { ControlPlaneLook } from './look-at-control-plane.ts';
import type { ClusterRecord } from '../../stored/cluster-record.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import { anyHost, servingHost } from '../../domain/state/serving-host.ts';

/** Milliseconds between two health checks of a cluster. A change is only reported once a second check confirms it. */
const lookEveryMs = 20_000;
/**
 * Delays of the two extra health checks after a machine stops. Two are needed, because at first the machine may still be listed as running,
 * or may only be restarting.
 */
const looksAfterMs = [300, 1_000] as const;
/** Number of clusters that are checked in parallel. */
const sideBySide = 8;

/** A cluster that has finished its creation and has a running workflow. It may belong to any provider host. */
export type ListedCluster = { readonly name: string; /** True if the cluster's workflow reports no problem. */ readonly healthy: boolean };

type Watched = {
  /** The last health report that the cluster's workflow received. */ readonly told: HealthReport;
  /** Health of the cluster according to the previous check. */ readonly seen?: HealthReport;
};

export type ControlPlaneWatch = {
  /** Checks all clusters of this provider host once. @throws if the clusters cannot be listed */
  look(signal: AbortSignal): Promise<void>;
  /** Checks one cluster, because one of its machines has stopped. Never rejects. */
  lookAt(cluster: Pick<ClusterIdentity, 'name' | 'uid'>, signal: AbortSignal): Promise<void>;
};

/**
 * Checks the control planes of idle clusters, and reports new or solved problems to the cluster's workflow. Sends
 * nothing if nothing has changed, so that an idle workflow does no work.
 */
export function createControlPlaneWatch(deps: {
  readonly host: string;
  readonly listClusters: () => Promise<readonly ListedCluster[]>;
  /** Returns a cluster's state. The health watch caches the answer as long as the cluster stays healthy. */
  readonly findCluster: (name: string, isHealthy: boolean) => Promise<ClusterState | undefined>;
  readonly tell: (cluster: string, report: HealthReport) => Promise<void>;
  readonly records: Pick<ClusterRecords, 'load'>;
  readonly look: ControlPlaneLook;
  readonly prober: Pick<Prober, 'refresh' | 'judge'>;
  /** Called with the record of each cluster that is checked. */
  readonly met?: (record: ClusterRecord) => void;
  readonly warn: (message: string, facts: Readonly<Record<string, string>>) => void;
}): ControlPlaneWatch {
  const { host, records, prober } = deps;
  /** Latest health reports by cluster name. The value is undefined for clusters that another provider host checks. */
  const watched = new Map<string, Watched | undefined>();

  /**
   * Returns a cluster's latest health reports, or undefined if this worker does not monitor the cluster. For an unhealthy cluster it
   * queries the cluster workflow, because another worker may have sent a newer report.
   */
  const meet = async ({ name, healthy }: ListedCluster): Promise<Watched | undefined> => {
    const before = watched.get(name);
    if (watched.has(name) && (before === undefined || (healthy && isWell(before.told)))) return before;
    const state = await deps.findCluster(name, healthy && before === undefined);
    // Skips clusters that are not Provisioned. While a cluster is being created, its steps notice problems themselves.
    if (state?.phase !== 'Provisioned') return undefined;
    const seen = before?.told.uid === state.identity.uid ? before.seen : undefined;
    const met = [host, anyHost].includes(servingHost(state)) ? { told: lastReport(state), ...defined({ seen }) } : undefined;
    watched.set(name, met);
    return met;
  };

  const lookAt = async (listed: ListedCluster, signal: AbortSignal): Promise<void> => {
    const { name } = listed;
    // Start time of the health check. The cluster workflow uses it to ignore problems that an operation has fixed since.
    const lookedAt = Date.now();
    const known = await meet(listed);
    if (known === undefined) return;
    const record = await records.load(known.told.uid);
    if (record !== undefined) deps.met?.(record);
    if (record?.allocation === undefined || record.deletedAt !== undefined) {
      watched.delete(name);
      return;
    }
    const { identity: cluster, machines, allocation, desired } = record;
    const paused = record.standing?.paused && { isPaused: true as const };
    const facts = await deps.look({ cluster, machines, allocation, desired, ...paused }, signal);
    const seen = judgeControlPlane({ machines, desired }, { ...facts, probes: prober.judge(cluster.uid) }, known.told);
    if (signal.aborted) return;
    const found = confirmHealth(known.told, { before: known.seen ?? known.told, seen });
    const reports = [...watched.values()].flatMap((each) => each?.told ?? []);
    const confirmed = { ...found, ...defined({ common: findCommonCause(found, reports) }) };
    if (!isSameHealth(confirmed, known.told)) await deps.tell(name, { ...confirmed, lookedAt });
    watched.set(name, { told: confirmed, seen });
  };

  const lookOrWarn = (listed: ListedCluster, signal: AbortSignal): Promise<void> =>
    lookAt(listed, signal).catch((error: unknown) =>
      deps.warn('the health check of a control plane failed to run', { cluster: listed.name, error: describe(error) }),
    );

  return {
    async lookAt({ name, uid }, signal) {
      if (watched.has(name) && watched.get(name)?.told.uid !== uid) return;
      // Marks the cluster as healthy, so that the check can skip querying its workflow if the cached report shows no problem.
      const listed = { name, healthy: true };
      for (const waitMs of looksAfterMs) {
        await delay(waitMs, undefined, { signal }).catch(() => undefined);
        if (!signal.aborted) await lookOrWarn(listed, signal);
      }
    },
    async look(signal) {
      const waiting = [...(await deps.listClusters())];
      await prober.refresh().catch((error: unknown) => deps.warn('liveness probes could not be read', { error: describe(error) }));
      const names = new Set(waiting.map(({ name }) => name));
      for (const name of watched.keys()) if (!names.has(name)) watched.delete(name);
      const lane = async (): Promise<void> => {
        for (let listed = waiting.shift(); listed !== undefined && !signal.aborted; listed = waiting.shift()) {
          await lookOrWarn(listed, signal);
        }
      };
      await Promise.all(Array.from({ length: sideBySide }, lane));
    },
  };
}

/** Rebuilds, from a cluster workflow's state, the last health report that the workflow received. */
function lastReport({ identity: { uid }, health }: ClusterState): HealthReport {
  const { lost = [], quorumLost, expiring, etcdSpace, returning, drift, nodes, unseen, common } = health ?? {};
  const unwrapped = { quorumLost: quorumLost?.message, expiring: expiring?.certificates, returning: returning?.machines };
  return { uid, lost, ...defined({ ...unwrapped, etcdSpace, drift, nodes, unseen, common }) };
}

function isWell({ lost, quorumLost, expiring, etcdSpace, drift, nodes, unseen }: HealthReport): boolean {
  const toRenew = expiring?.find(({ kind }) => kind === 'machine');
  return lost.length === 0 && [quorumLost, toRenew, etcdSpace, drift, nodes, unseen].every((part) => part === undefined);
}

function describe(error: unknown): string {
  return scrub(error instanceof Error ? error.message : String(error));
}

type Loop = { readonly signal: AbortSignal; readonly failed: (reason: string) => void };
type MachineEnds = (signal: AbortSignal) => AsyncIterable<Pick<ClusterIdentity, 'name' | 'uid'>>;

/** Checks all clusters periodically until the signal aborts. */
export async function keepWatching(watch: Pick<ControlPlaneWatch, 'look'>, { signal, failed }: Loop): Promise<void> {
  while (!signal.aborted) {
    await watch.look(signal).catch((error: unknown) => failed(describe(error)));
    // An abort ends the delay early, and the loop's condition then ends the loop.
    await delay(lookEveryMs, undefined, { signal }).catch(() => undefined);
  }
}

/** Milliseconds to wait before subscribing to a Docker engine's events again after their stream has ended or failed. */
const listenAgainMs = 5_000;

/**
 * Checks a cluster's health as soon as one of its machines stops. If such an event is missed, the periodic check notices the stop. A
 * failure that repeats is reported once, because a worker for hosts and clouds may never have Docker.
 */
export async function listenForEnds(
  watch: Pick<ControlPlaneWatch, 'lookAt'>,
  { ends, againAfterMs = listenAgainMs, signal, failed }: Loop & { readonly ends: MachineEnds; readonly againAfterMs?: number },
): Promise<void> {
  let lastReason: string | undefined;
  while (!signal.aborted) {
    try {
      for await (const cluster of ends(signal)) {
        lastReason = undefined;
        void watch.lookAt(cluster, signal);
      }
    } catch (error) {
      const reason = describe(error);
      if (!signal.aborted && reason !== lastReason) failed(reason);
      lastReason = reason;
    }
    await delay(againAfterMs, undefined, { signal }).catch(() => undefined);
  }
}
