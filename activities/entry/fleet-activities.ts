import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { compareManifest, type Comparison, whyUnfinished } from '../../domain/fleet/fleet-plan.ts';
import { type FleetState, membersOf, type StoredManifest } from '../../domain/fleet/fleet-state.ts';
import {
  judgeHealth,
  judgeState,
  unmanaged,
  type Verdict,
  type Expected,
  isTakenBack,
  replicasOf,
} from '../../domain/fleet/judge-member.ts';
import type { WatchResult } from '../../domain/fleet/record-progress.ts';
import type { Uptime } from '../watch/uptime.ts';
import { operationKind } from '../../domain/state/operation-kinds.ts';
import { createMemberWatch, type WatchRequest } from '../fleet/watch-members.ts';
import type { createObserveActivities } from './observe-activities.ts';
import type { createPlanActivities } from './plan-activities.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { Store } from '../seams/store.ts';
import type { Services } from '../services/services.ts';
import { listFleets, readFleet, saveFleet } from '../store/fleet-records.ts';
import { encodeDocument, readDocument } from '../store/documents.ts';
import type { RestingCluster } from '../temporal/lookups.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { summarizeCluster } from '../../domain/status/summarize-cluster.ts';
import { hasSpecification } from '../../domain/commands/apply.ts';
import type { OwningFleet } from '../../domain/fleet/other-fleets.ts';
import { viewFleet } from '../../domain/fleet/view-fleet.ts';
import { canonicalHash } from '../../domain/rollout/canonical-hash.ts';
import { RevisionNotFoundError } from '../runtime/request-errors.ts';
import { clusterKey } from '../store/store-keys.ts';

type Deps = Pick<Services, 'records' | 'clusters' | 'now'> & {
  readonly store: Store;
  readonly uptime: Uptime;
  readonly findResting: (name: string) => Promise<RestingCluster | undefined>;
  /** Activities that run on each cluster's provider host. */
  readonly routed: Pick<ReturnType<typeof createPlanActivities>, 'previewManifest' | 'observePlanFacts'> &
    ReturnType<typeof createObserveActivities>;
};

const watchedKeyOf = (fleet: string): string => `fleets-watched/${fleet}.json`;

const manifestKeyOf = (uid: string, id: string): string => clusterKey(uid, 'manifests', `${id}.json`);

/** Activities of a fleet: they compare its manifests with the clusters, watch the clusters, and keep its state in the store. */
export function createFleetActivities({ store, records, clusters, findResting, routed, uptime, now }: Deps) {
  /** Reads a resting cluster from the store, because a query may make a worker replay the cluster's history. */
  const readResting = async (name: string) => {
    const resting = await findResting(name);
    const record = resting && (await records.load(resting.summary.cluster.uid));
    return resting !== undefined && record?.revision === resting.summary.cluster.revision ? { ...resting, record } : undefined;
  };

  const readSpecification = async (name: string) => {
    const resting = await readResting(name);
    if (resting !== undefined) return { ...resting.record, ...resting.record.standing, unfinished: whyUnfinished(resting.summary) };
    const state = await clusters.find(name);
    return state && { ...state, unfinished: whyUnfinished(summarizeCluster(state)) };
  };

  const judge = async (name: string, since: number, expected?: Expected): Promise<Verdict> => {
    const state = await clusters.find(name);
    if (state === undefined && (await records.findByName(name)) !== undefined) return unmanaged;
    const verdict = judgeState(state, since, expected);
    if (verdict !== undefined || state?.allocation === undefined) return verdict ?? { action: 'changing', reasons: [] };
    const { identity, allocation, machines, desired } = state;
    const [observation, facts] = await Promise.all([
      routed.observeCluster({ cluster: { identity, allocation } }),
      desired.checks && routed.observePlanFacts({ cluster: identity, allocation, machines, checks: desired.checks }),
    ]);
    return judgeHealth(state, observation, facts?.checks ?? [], now());
  };

  const seemsHealthy = async (name: string, since: number, expected?: Expected): Promise<boolean> => {
    const resting = await readResting(name);
    if (resting?.isHealthy !== true || resting.record.desired.checks !== undefined) return false;
    const { desired, standing } = resting.record;
    if (!hasSpecification(desired, expected?.specification) || isTakenBack({ desired, ...standing }, expected?.replicas)) return false;
    return resting.summary.operations.every(
      ({ phase, verb, startedAt }) => phase !== 'Blocked' && (operationKind({ verb }).goal !== 'cure' || Date.parse(startedAt) < since),
    );
  };

  const watch = createMemberWatch({
    judge,
    seemsHealthy,
    lastWatched: {
      load: async (fleet) => (await readDocument(store, 'fleetWatched', watchedKeyOf(fleet)))?.at,
      save: (fleet, at) => store.put(watchedKeyOf(fleet), encodeDocument('fleetWatched', { at })),
    },
    uptime,
    now,
  });

  return {
    /** Compares manifests with their clusters, without asking the clusters' API servers. */
    async compareManifests(request: {
      readonly manifests: readonly DesiredCluster[];
      readonly fetchId?: string;
      readonly isOfReader?: true;
    }): Promise<readonly Comparison[]> {
      const { manifests, fetchId, isOfReader } = request;
      return inBatches(manifests, 10, async (desired) => {
        const cluster = await readSpecification(desired.name);
        const manifest = await routed
          .previewManifest({ desired, ...defined({ uid: cluster?.identity.uid, fetchId, isOfReader }) })
          .catch((error: unknown) => {
            throw error instanceof Error ? Object.assign(error, { message: `cluster ${desired.name}: ${error.message}` }) : error;
          });
        return { ...compareManifest(manifest, cluster), ...defined({ unfinished: cluster?.unfinished }) };
      });
    },

    /** Keeps a manifest until its cluster's turn, because all of a fleet's may not fit into one payload. */
    async storeManifest({ uid, desired }: { readonly uid: string; readonly desired: DesiredCluster }): Promise<StoredManifest> {
      const id = canonicalHash(desired);
      await store.put(manifestKeyOf(uid, id), encodeDocument('revision', { revision: 1, desired, actor: '', reason: '', at: now() }));
      return { id, replicas: replicasOf(desired) };
    },

    /** @throws RevisionNotFoundError */
    async loadManifest({ uid, id }: { readonly uid: string; readonly id: string }): Promise<DesiredCluster> {
      const found = await readDocument(store, 'revision', manifestKeyOf(uid, id));
      if (found !== undefined) return found.desired;
      throw new RevisionNotFoundError('the store has lost the manifest that waited for this cluster; apply the fleet again');
    },

    async watchMembers(request: WatchRequest): Promise<WatchResult> {
      return watch(request, cancellationSignal());
    },

    /** True if the store has a cluster of this name, whether or not a workflow manages it at the moment. */
    async isClusterStored({ name }: { readonly name: string }): Promise<boolean> {
      return (await records.findByName(name)) !== undefined;
    },

    /** Returns the state of a fleet. If there is no such fleet, returns the names of those that exist. */
    async loadFleet({ name }: { readonly name?: string }): Promise<{ readonly state?: FleetState; readonly names?: readonly string[] }> {
      const state = name === undefined ? undefined : await readFleet(store, name);
      return state === undefined ? { names: await listFleets(store) } : { state };
    },

    /** Returns the fleets that have any of these clusters. */
    async findFleets(request: { readonly clusters: readonly string[] }): Promise<readonly OwningFleet[]> {
      const named = new Set(request.clusters);
      const fleets = await inBatches(await listFleets(store), 10, (name) => readFleet(store, name));
      return fleets
        .filter((state) => state !== undefined)
        .flatMap((state) => {
          const own = membersOf(state)
            .map(({ identity }) => identity.name)
            .filter((name) => named.has(name));
          return own.length === 0 ? [] : [{ name: state.name, phase: viewFleet(state).phase, clusters: own }];
        });
    },

    recordFleet: (state: FleetState): Promise<void> => saveFleet(store, state),
  };
}
