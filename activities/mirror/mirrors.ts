import { setTimeout as delay } from 'node:timers/promises';
import { Mirror, type MirroredCluster } from './mirror.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { ClusterRecord } from '../../stored/cluster-record.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import { type ClusterState, isInitialized } from '../../domain/state/cluster-state.ts';
import type { MirrorApi } from '../seams/mirror-api.ts';
import type { Store } from '../seams/store.ts';
import { anyHost, servingHost } from '../../domain/state/serving-host.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { canonicalHash } from '../../domain/rollout/canonical-hash.ts';
import { clusterKey } from '../store/store-keys.ts';
import { encodeJson } from '../store/store-json.ts';
import { isRecovering, pendingRecovery } from '../../domain/state/recovery.ts';
import { scrub } from '../../domain/secrets/scrub.ts';

/** Milliseconds between two looks at a mirror and its workflow, and after a failure. */
const pausesMs = { usual: 500, failed: 2000 };

/** Exists while a cluster may have a mirror, so that a later worker removes one that was switched off. Holds the epoch. */
const keyOf = (uid: string): string => clusterKey(uid, 'mirror');

/** Returns undefined for a cluster without an API server of its own. */
export type ConnectMirror = (scope: ClusterScope & Pick<ClusterState, 'desired'>, signal: AbortSignal) => MirrorApi | undefined;

export type MirrorsDeps = Pick<MirroredCluster, 'send'> & {
  readonly host: string;
  readonly store: Store;
  readonly connect: ConnectMirror;
  /** Returns a text that changes whenever a cluster's workflow does something, without waking it. Undefined: it does not run. */
  readonly findStamp: (cluster: string) => Promise<string | undefined>;
  readonly findCluster: (name: string) => Promise<ClusterState | undefined>;
  readonly warn: (message: string, facts: Readonly<Record<string, string>>) => void;
};

/** Keeps the mirrors of this provider host's clusters. It works outside Temporal, so that an idle cluster's workflow does nothing. */
export function createMirrors(deps: MirrorsDeps) {
  const { store } = deps;
  const [closed, kept, met] = [new AbortController(), new Set<string>(), new Set<string>()];

  const meet = ({ identity, desired, allocation, deletedAt }: ClusterRecord): void => {
    const { uid } = identity;
    if (allocation === undefined || deletedAt !== undefined || kept.has(uid) || (met.has(uid) && desired.mirror === undefined)) return;
    if (![deps.host, anyHost].includes(servingHost({ ...allocation, desired }))) return;
    met.add(uid);
    kept.add(uid);
    const keep = async (): Promise<void> => {
      if (desired.mirror !== undefined || (await store.get(keyOf(uid))) !== undefined) await keepMirror(deps, identity, closed.signal);
    };
    // After a failure, the health watch brings the record again.
    void keep()
      .catch(() => met.delete(uid))
      .finally(() => kept.delete(uid));
  };

  return {
    /** Begins to keep a cluster's mirror, if it has one. */
    meet,
    /** Must be called with each saved record before its steps start, because a recovery brings old objects back. */
    recorded: async (record: ClusterRecord): Promise<void> => {
      const recovery = record.desired.mirror && pendingRecovery(record.standing ?? {});
      if (recovery !== undefined) await store.put(keyOf(record.identity.uid), encodeJson(recovery.acceptedAt));
      meet(record);
    },
    close: (): void => closed.abort(),
  };
}

/** The cluster is deleted, released, or without a workflow. */
class NotManagedError extends Error {}

function followState({ findStamp, findCluster }: MirrorsDeps, { name, uid }: ClusterIdentity): () => Promise<ClusterState> {
  let known: { readonly stamp: string; readonly state: ClusterState | undefined } | undefined;
  return async () => {
    const stamp = await findStamp(name);
    if (stamp !== known?.stamp) known = stamp === undefined ? undefined : { stamp, state: await findCluster(name) };
    if (known?.state?.identity.uid !== uid || known.state.phase === 'Deleting') throw new NotManagedError();
    return known.state;
  };
}

/** Runs until the mirror is removed or the cluster is no longer managed. */
async function keepMirror(deps: MirrorsDeps, cluster: ClusterIdentity, signal: AbortSignal): Promise<void> {
  const [{ store, send }, findState, key] = [deps, followState(deps, cluster), keyOf(cluster.uid)];
  const findEpoch = async (): Promise<string> => canonicalHash([cluster, [...((await store.get(key)) ?? [])]]);
  let open: { readonly server: string; readonly api: MirrorApi; readonly mirror: Mirror; readonly left: AbortController } | undefined;
  let lastFailure = '';

  /** Returns false if there is no mirror to keep. */
  const look = async (): Promise<boolean> => {
    const state = await findState();
    const { allocation, desired } = state;
    const server = allocation && isInitialized(state) && !isRecovering(state) ? apiAccess({ cluster, allocation }).server : undefined;
    // Watches of a former endpoint or etcd may hang instead of ending.
    if (open?.server !== server) {
      open?.left.abort();
      open = undefined;
    }
    if (allocation === undefined || server === undefined) return true;
    if (open === undefined) {
      const left = new AbortController();
      const api = deps.connect({ cluster, allocation, desired }, AbortSignal.any([signal, left.signal]));
      if (api === undefined) return false;
      await store.createIfAbsent(key, encodeJson(Date.now()));
      open = { server, api, left, mirror: new Mirror({ api, findState, findEpoch, send }) };
    }
    await (desired.mirror === undefined ? open.api.remove().then(() => store.delete(key)) : open.mirror.keep(state));
    return desired.mirror !== undefined;
  };

  for (;;) {
    try {
      if (!(await look())) break;
      lastFailure = '';
    } catch (error) {
      if (signal.aborted || error instanceof NotManagedError) break;
      const reason = scrub(String(error));
      if (reason !== lastFailure) deps.warn('the mirror of a cluster is behind', { cluster: cluster.name, reason });
      lastFailure = reason;
    }
    await delay(pausesMs[lastFailure === '' ? 'usual' : 'failed'], undefined, { signal });
  }
  open?.left.abort();
}
