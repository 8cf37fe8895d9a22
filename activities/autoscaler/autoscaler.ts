import { setTimeout as delay } from 'node:timers/promises';
import type { KubeConfig } from '@kubernetes/client-node';
import { decideAutoscaling, watchedOnly } from '../../domain/autoscaler/decide/decide-autoscaling.ts';
import { groupsOfCluster } from '../../domain/autoscaler/read/groups-of-cluster.ts';
import type { AutoscalerInput } from '../../domain/autoscaler/input.ts';
import { inputOf } from '../../domain/autoscaler/read/input-of.ts';
import { toLedgerEntry, type LedgerEntry } from '../../domain/autoscaler/explain/ledger-entry.ts';
import { forgetRequests, NO_MEMORY, type AutoscalerMemory } from '../../domain/autoscaler/memory.ts';
import { requestChanges } from '../../domain/autoscaler/decide/request-changes.ts';
import { hasNodeGroups, hasScheduler } from '../../domain/autoscaler/read/settings-of.ts';
import { autoscaleGroup, type GroupChange } from '../../domain/commands/autoscale.ts';
import type { HostEntry } from '../../domain/hosts/host.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { unfinishedOperations } from '../../domain/state/operations-of.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import type { ApiAccess } from '../seams/workload-cluster.ts';
import type { ClusterRecord } from '../../stored/cluster-record.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import type { Uptime } from '../watch/uptime.ts';
import { ClusterObjects } from './cluster-objects.ts';
import { NotScaledError } from './errors.ts';
import type { AutoscalerLedger } from './ledger.ts';
import type { PoolState } from '../../domain/hosts/order.ts';

/** Timeout for listing all objects of a large cluster. */
const patienceMs = 60_000;
const pollMs = 100;

/** The worker's processor architecture, as in Nodes' labels. */
const architecture = process.arch === 'x64' ? 'amd64' : process.arch;

type Followed = {
  /** URL of the endpoint through which the objects are watched. */
  readonly server: string;
  readonly objects: ClusterObjects;
  readonly stopped: AbortController;
  memory: AutoscalerMemory;
  /** Cached state of the cluster workflow, with the version that the cluster's stored record had when the state was queried. */
  seen?: { readonly state: ClusterState; readonly version: number };
  /** True if the cluster has node groups and is autoscaled. False if a user has only asked what the autoscaler would do. */
  isScaled: boolean;
};

/** The input of an autoscaler decision. `warnings` lists annotations of node groups that cannot be parsed. */
export type Look = {
  readonly input: AutoscalerInput;
  readonly warnings: readonly string[];
  /** Returns why the cluster workflow would refuse this change of a node group now, or undefined if it would accept it. */
  readonly whyRefused: (change: GroupChange) => string | undefined;
};

export type Autoscaler = {
  /** Receives each cluster's record from the periodic health check. Autoscales the cluster as long as it has node groups. */
  readonly meet: (record: ClusterRecord) => void;
  /**
   * Collects the autoscaler's current input for a cluster, such as its Pods, Nodes and node groups.
   * @throws if the cluster cannot be scaled or its API does not list all objects in time
   */
  readonly look: (cluster: string, signal: AbortSignal) => Promise<Look>;
  readonly close: () => Promise<void>;
};

/**
 * Creates the autoscaler for the clusters of this provider host. It watches them outside Temporal, so that idle cluster workflows do no
 * work. It stores each decision to scale with its input, and starts a workflow to carry it out.
 */
export function createAutoscaler(deps: {
  readonly connect: (access: ApiAccess) => Promise<KubeConfig>;
  readonly findCluster: (name: string) => Promise<ClusterState | undefined>;
  readonly records: Pick<ClusterRecords, 'load'>;
  /** Lists the hosts of the inventory. */
  readonly listHosts: () => Promise<readonly HostEntry[]>;
  readonly listPools: () => Promise<readonly PoolState[]>;
  readonly ledger: Pick<AutoscalerLedger, 'add'>;
  /** Starts the workflow that carries out a stored decision. Each cluster has at most one at a time. */
  readonly carryOut: (cluster: ClusterIdentity, decided: LedgerEntry) => Promise<void>;
  readonly uptime: Pick<Uptime, 'since'>;
  readonly now: () => number;
  readonly warn: (message: string, facts: Readonly<Record<string, string>>) => void;
}): Autoscaler {
  const followed = new Map<string, Followed>();
  const underWay = new Set<Promise<unknown>>();
  const track = (work: Promise<unknown>): void => {
    const tracked = work.finally(() => underWay.delete(tracked));
    underWay.add(tracked);
  };

  const follow = ({ identity: cluster, allocation }: Pick<ClusterState, 'identity' | 'allocation'>): Followed | undefined => {
    const before = followed.get(cluster.uid);
    if (allocation === undefined) return before;
    const access = apiAccess({ cluster, allocation });
    if (before?.server === access.server) return before;
    leave(cluster.uid);
    const stopped = new AbortController();
    const objects = new ClusterObjects({
      connect: () => deps.connect(access),
      signal: stopped.signal,
      failed: (path, reason) =>
        deps.warn('the autoscaler cannot read all objects of a cluster', {
          cluster: cluster.name,
          path,
          reason: reason instanceof Error ? reason.message : String(reason),
        }),
    });
    const next: Followed = { server: access.server, objects, stopped, memory: NO_MEMORY, isScaled: false };
    followed.set(cluster.uid, next);
    track(objects.ended);
    // Stops watching a cluster that a user has only asked about. `meet` does that too, but is not called for a cluster that is deleted.
    setTimeout(() => {
      if (followed.get(cluster.uid) === next && !next.isScaled) leave(cluster.uid);
    }, patienceMs).unref();
    return next;
  };

  const leave = (uid: string): void => {
    followed.get(uid)?.stopped.abort();
    followed.delete(uid);
  };

  const take = async (state: ClusterState, { objects, memory }: Followed): Promise<AutoscalerInput> => {
    const isOnHosts = state.desired.machineDeployments.some(({ infrastructure }) => infrastructure.ssh !== undefined);
    const pools = isOnHosts ? await deps.listPools() : [];
    const hosts = isOnHosts ? await deps.listHosts() : [];
    const now = deps.now();
    const seed = Math.trunc(now / 1000).toString(36);
    return watchedOnly(inputOf(state, { objects, hosts, pools, memory, now, seed, architecture }), deps.uptime.since());
  };

  /**
   * Returns the state of the cluster's workflow. Skips the query and returns the cached state if the cluster's record is unchanged and no
   * operation runs.
   */
  const findState = async ({ uid, name }: ClusterIdentity, own: Followed): Promise<ClusterState | undefined> => {
    const { version, deletedAt } = { version: undefined, deletedAt: undefined, ...(await deps.records.load(uid)) };
    // Stops autoscaling a deleted cluster here, because the periodic health check may never report the deletion.
    if (deletedAt !== undefined) leave(uid);
    if (own.seen !== undefined && own.seen.version === version && unfinishedOperations(own.seen.state).length === 0) return own.seen.state;
    const state = await deps.findCluster(name);
    if (state !== undefined && version !== undefined) own.seen = { state, version };
    return state;
  };

  const decide = async (cluster: ClusterIdentity, own: Followed): Promise<number> => {
    const { uid } = cluster;
    const state = await findState(cluster, own);
    if (state === undefined || state.identity.uid !== uid || !own.objects.isComplete) {
      // A Node may be needed while the autoscaler cannot see it.
      own.memory = { ...own.memory, unneededSince: {} };
      return pollMs * 10;
    }
    const input = await take(state, own);
    const decision = decideAutoscaling(input);
    const changes = requestChanges(decision, input.nodeGroups);
    const accepted = changes.filter((change) => autoscaleGroup(state, change, input.now).action === 'accept');
    const refused = changes.filter((change) => !accepted.includes(change)).map(({ group }) => group);
    own.memory = forgetRequests(decision.memory, input.memory, refused);
    if (accepted.length > 0) {
      const entry = toLedgerEntry(await deps.ledger.add(uid, input), input, decision);
      await deps.carryOut(state.identity, { ...entry, changes: accepted });
    }
    return input.settings.scanInterval;
  };

  const keepDeciding = async (cluster: ClusterIdentity, own: Followed): Promise<void> => {
    const { signal } = own.stopped;
    while (!signal.aborted) {
      const waitMs = await decide(cluster, own).catch((error: unknown) => {
        deps.warn('the autoscaler failed to scale a cluster', {
          cluster: cluster.name,
          reason: error instanceof Error ? error.message : String(error),
        });
        return 10_000;
      });
      await delay(waitMs, undefined, { signal }).catch(() => undefined);
    }
  };

  return {
    meet(record) {
      const { identity, deletedAt, desired } = record;
      const isWanted = deletedAt === undefined && hasScheduler(desired) && hasNodeGroups(desired);
      if (!isWanted) return leave(identity.uid);
      const own = follow(record);
      if (own === undefined || own.isScaled) return;
      own.isScaled = true;
      track(keepDeciding(identity, own));
    },
    async look(cluster, signal) {
      const state = await deps.findCluster(cluster);
      const own = state !== undefined && hasScheduler(state.desired) ? follow(state) : undefined;
      if (state === undefined || own === undefined) throw new NotScaledError(cluster);
      const limited = AbortSignal.any([signal, AbortSignal.timeout(patienceMs)]);
      while (!own.objects.isComplete) await delay(pollMs, undefined, { signal: limited });
      return {
        input: await take(state, own),
        warnings: groupsOfCluster(state).warnings,
        whyRefused: (change) => {
          const decision = autoscaleGroup(state, change, deps.now());
          return decision.action === 'accept' ? undefined : decision.reasons.join('; ');
        },
      };
    },
    async close() {
      for (const uid of followed.keys()) leave(uid);
      await Promise.all(underWay);
    },
  };
}
