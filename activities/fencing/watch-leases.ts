import { setTimeout as delay } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import { hasFenceMark, isFenced, judgeLease, type NodeLease, seeLease, type SeenLease } from '../../domain/fencing/node-lease.ts';
import { mustRunOnce } from '../../domain/fencing/single-pods.ts';
import { chooseWitnesses } from '../../domain/fencing/witnesses.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import { existingMachines } from '../../domain/state/breakfix.ts';
import { type ClusterState, isInitialized } from '../../domain/state/cluster-state.ts';
import type { FenceReport } from '../../domain/state/fence.ts';
import { hasJoined } from '../../domain/state/machine.ts';
import { once } from '../../domain/state/once.ts';
import { anyHost, servingHost } from '../../domain/state/serving-host.ts';
import { type ClusterRecord, stateOf } from '../../stored/cluster-record.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { withinTime } from '../runtime/within-time.ts';
import type { ClusterScope, FenceTask } from '../seams/cluster-scope.ts';
import type { Services } from '../services/services.ts';
import { SshError } from '../ssh/errors.ts';

const everyMs = 5_000;
/** Milliseconds until the worker repeats what it has done for one Machine: a look at its Pods, or an installation that has failed. */
const againMs = 30_000;
/** How long a host may take to name its witnesses in its Lease, before the worker reports it. */
const promiseMs = 2 * 60_000;
/** The worker forgets a cluster that neither a health check nor a save has shown for this long. */
const forgetAfterMs = 30 * 60_000;
const sideBySide = 25;

type Deps = Pick<Services, 'provider' | 'maintenance' | 'workload' | 'host' | 'now'> & {
  /** Starts the Machine's workflow `fenceMachine`, unless it runs. */
  readonly startFence: (task: FenceTask & { readonly host: string }) => Promise<void>;
  readonly tell: (cluster: string, report: FenceReport) => Promise<void>;
  readonly warn: (message: string, facts: Readonly<Record<string, string>>) => void;
};

/** What the worker remembers of one Machine. Times are epoch milliseconds. */
type Memory = {
  lease?: SeenLease;
  /** The verdict on its Lease that the worker has last acted on. */
  handled?: { readonly verdict: string; readonly at: number };
  /** The witnesses that its host was last given, as JSON. `retryAt` is set if that has failed. */
  guard?: { readonly wanted: string; readonly retryAt?: number };
  /** Since when its Lease lacks the witnesses. */
  unguardedSince?: number | undefined;
};

type Watched = {
  state: ClusterState;
  scope: ClusterScope;
  metAt: number;
  readonly machines: Map<string, Memory>;
  readonly busy: Set<object>;
  readonly failing: Set<object>;
};

const witnessesOf = once(chooseWitnesses);

/**
 * Reads the Leases of each cluster's Nodes, starts a fence for each that is silent, and keeps the hosts' guards installed. It is a loop
 * beside the health watch, because that reports a silent kubelet only after more than a minute.
 */
export function createLeaseWatch({ provider, maintenance, workload, host, now, startFence, tell, warn }: Deps) {
  const clusters = new Map<string, Watched>();
  const memoryOf = ({ machines }: Watched, name: string): Memory => machines.getOrInsertComputed(name, () => ({}));

  const reportUnguarded = async (watched: Watched, leases: ReadonlyMap<string, NodeLease>): Promise<void> => {
    const { state } = watched;
    const late = state.machines.filter(hasJoined).filter(({ name }) => {
      const memory = memoryOf(watched, name);
      const lacks = (witnessesOf(state).get(name)?.length ?? 0) > 0 && leases.get(name)?.witnesses === undefined;
      const isUp = state.paused === undefined && memory.lease !== undefined && judgeLease(memory.lease, now()) !== 'silent';
      memory.unguardedSince = lacks && isUp ? (memory.unguardedSince ?? now()) : undefined;
      return now() - (memory.unguardedSince ?? Infinity) >= (state.unguarded?.machines.includes(name) === true ? 0 : promiseMs);
    });
    const machines = late.map(({ name }) => name);
    if (machines.join() === (state.unguarded?.machines ?? []).join()) return;
    await tell(state.identity.name, { uid: state.identity.uid, event: 'unguarded', machines });
  };

  const lookAtLeases = async (watched: Watched, signal: AbortSignal): Promise<void> => {
    const { state, scope } = watched;
    const access = apiAccess(scope);
    const listed = await withinTime(signal, everyMs - 500, (limited) => maintenance.listLeases(access, undefined, limited));
    const leases = new Map(listed.map((lease) => [lease.node, lease]));
    const due = existingMachines(state).flatMap(({ name }) => {
      const [memory, lease] = [memoryOf(watched, name), leases.get(name)];
      const isWaiting = state.fences?.some(({ machine }) => machine === name) === true;
      if (lease !== undefined) memory.lease = seeLease(memory.lease, lease, now());
      const verdict = lease === undefined || memory.lease === undefined ? 'missing' : judgeLease(memory.lease, now());
      const isRepeated = (verdict === 'silent' || isWaiting) && now() - (memory.handled?.at ?? 0) >= againMs;
      const isDue = verdict !== 'unknown' && (memory.handled?.verdict !== verdict || isRepeated);
      return isDue ? [{ name, memory, verdict, isWaiting, renewedAt: verdict === 'silent' ? lease?.renewedAt : undefined }] : [];
    });
    const nodes = new Map((due.length === 0 ? [] : await workload.readNodes(access, signal)).map((node) => [node.name, node]));
    await inBatches(due, sideBySide, async ({ name, memory, verdict, isWaiting, renewedAt }) => {
      const isOut = isFenced(nodes.get(name));
      const isBack = hasFenceMark(nodes.get(name)) && verdict === 'renewed';
      const hasWork = isBack || (verdict === 'silent' && !isOut && (await maintenance.listPods(access, name, signal)).some(mustRunOnce));
      if (hasWork || isWaiting) await startFence({ ...scope, host: servingHost(state), machine: name, ...defined({ renewedAt }) });
      // A Node that is back is looked at again until its taint is gone, because the fence that has set it may still have been running.
      memory.handled = { verdict: isBack ? 'returning' : verdict, at: now() };
    });
    await reportUnguarded(watched, leases);
  };

  const guardHosts = async (watched: Watched, signal: AbortSignal): Promise<void> => {
    const { state, scope } = watched;
    const guarded = state.paused === undefined ? state.machines.filter(hasJoined) : [];
    await inBatches(guarded, sideBySide, async (machine) => {
      const [memory, witnesses] = [memoryOf(watched, machine.name), witnessesOf(state).get(machine.name)];
      const wanted = JSON.stringify(witnesses ?? null);
      if (memory.guard?.wanted === wanted && now() < (memory.guard.retryAt ?? Infinity)) return;
      try {
        await provider.machines.guardHost?.({ ...scope, machine, ...defined({ witnesses }) }, signal);
        memory.guard = { wanted };
      } catch (error) {
        memory.guard = { wanted, retryAt: now() + againMs };
        if (!(error instanceof SshError)) report('the guard of a host could not be installed', watched, signal)(error);
      }
    });
  };

  const report =
    (message: string, { state }: Watched, signal: AbortSignal) =>
    (error: unknown) => {
      if (!signal.aborted) warn(message, { cluster: state.identity.name, error: scrub(String(error)) });
    };

  return {
    /** Takes a cluster's newest record, from a health check or a save. */
    meet(record: ClusterRecord): void {
      const [state, { identity: cluster, allocation, deletedAt }] = [stateOf(record), record];
      const isWatched = state !== undefined && state.phase !== 'Deleting' && deletedAt === undefined && state.movedOn === undefined;
      if (!isWatched || allocation === undefined || !isInitialized(state)) return void clusters.delete(cluster.uid);
      if (!abilitiesOf(state.desired.controlPlane.infrastructure).needsFencing || ![host, anyHost].includes(servingHost(state))) return;
      const latest = { state, scope: { cluster, allocation }, metAt: now() };
      const watched = Object.assign(
        clusters.getOrInsert(cluster.uid, { ...latest, machines: new Map(), busy: new Set(), failing: new Set() }),
        latest,
      );
      const existing = new Set(existingMachines(state).map(({ name }) => name));
      for (const name of watched.machines.keys()) if (!existing.has(name)) watched.machines.delete(name);
    },

    /** Reads the Leases of all clusters once. */
    async look(signal: AbortSignal): Promise<void> {
      await Promise.all([...clusters.values()].map((watched) => lookAtLeases(watched, signal)));
    },

    /** Runs until the signal aborts. A cluster that answers slowly delays no other. */
    async run(signal: AbortSignal): Promise<void> {
      const running = new Set<Promise<void>>();
      while (await delay(everyMs, true, { signal }).catch(() => false)) {
        for (const [uid, watched] of clusters) {
          if (now() - watched.metAt > forgetAfterMs) clusters.delete(uid);
          for (const work of [lookAtLeases, guardHosts].filter((each) => !watched.busy.has(each))) {
            watched.busy.add(work);
            const ended: Promise<void> = work(watched, signal)
              .then(() => void watched.failing.delete(work))
              .catch((error: unknown) => {
                // An API that is away fails every look, so only the first is logged.
                if (!watched.failing.has(work)) report('the Leases of a cluster could not be watched', watched, signal)(error);
                watched.failing.add(work);
              })
              .finally(() => [watched.busy.delete(work), running.delete(ended)]);
            running.add(ended);
          }
        }
      }
      await Promise.all(running);
    },
  };
}
