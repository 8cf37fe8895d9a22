import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import { markOf, type ClusterMark, type Shown } from '../../domain/adopt/moved-on.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { KEY_NAMES } from '../../api/rotate-keys.ts';
import { fingerprintOf } from '../pki/fingerprint.ts';
import { trustedKeys } from '../pki/key-ring.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { raceAbort } from '../runtime/race-abort.ts';
import type { Services } from '../services/services.ts';
import { withinTime } from '../runtime/within-time.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import { parseJson } from '../store/store-json.ts';

export type ClusterMarks = ReturnType<typeof createClusterMarks>;

/** The mark is on a Lease, because exports and comparisons with backups leave those out. */
const place = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', namespace: 'kube-system', name: 'slipway-state' } as const;
const [markKey, signatureKey] = ['slipway.dev/state', 'slipway.dev/signature'] as const;
const leaseSchema = z.object({ metadata: z.object({ annotations: z.object({ [markKey]: z.string(), [signatureKey]: z.string() }) }) });
const markSchema = z.object({
  operationCount: z.int(),
  revision: z.int(),
  version: z.int(),
  templates: z.record(z.string(), z.string()),
  keys: z.object({ ring: z.number() }).exactOptional(),
  isProtected: z.literal(true).exactOptional(),
});

/** How long a cluster has to answer. It is short, because a starting worker waits for that. */
const patienceMs = 4_000;

function briefly<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  return withinTime(new AbortController().signal, patienceMs, (signal) => raceAbort(signal, work(signal)));
}

/** Reads and writes the mark by which a cluster shows how far Slipway has changed it (ADR 52). */
export function createClusterMarks(deps: Pick<Services, 'workload' | 'provider' | 'box' | 'secrets' | 'retired'>) {
  const { workload, provider, box, secrets, retired } = deps;
  /** Signs with the store's key, so that no mark counts that a Pod, another installation or another cluster's backup has brought. */
  const sign = (uid: string, text: string): string => box.fingerprint(`mark of cluster ${uid}: ${text}`);

  const readMark = async (scope: ClusterScope, signal: AbortSignal): Promise<{ readonly mark?: ClusterMark }> => {
    const leases: unknown[] = [];
    await workload.readObjects(apiAccess(scope), place, { signal, onPage: (page) => leases.push(...page) });
    const { [markKey]: text = '', [signatureKey]: signature } = leaseSchema.safeParse(leases[0]).data?.metadata.annotations ?? {};
    return defined({ mark: signature === sign(scope.cluster.uid, text) ? markSchema.safeParse(parseJson(text)).data : undefined });
  };

  /** A cluster with another authority does not show its mark. Reads the ring last, because a key leaves use before it is retired. */
  const usesRetiredKey = async (uid: string): Promise<boolean> => {
    await briefly(retired.fetch).catch(() => undefined);
    const listed = await retired.list(uid);
    if (listed.size === 0) return false;
    const [inUse] = trustedKeys(await secrets.loadKeyRing(uid));
    return KEY_NAMES.some((name) => listed.has(fingerprintOf(inUse[name])));
  };

  return {
    /** Returns what can be read of a cluster. `answers` is false if its API does not tell whether it has a mark. Never rejects. */
    async read(scope: ClusterScope): Promise<Shown & { readonly answers: boolean }> {
      const [marked, listed, isOld] = await Promise.all([
        briefly((signal) => readMark(scope, signal)).catch(() => undefined),
        briefly((signal) => provider.machines.list(scope.cluster, signal)).catch(() => undefined),
        usesRetiredKey(scope.cluster.uid).catch(() => false),
      ]);
      const machines = listed?.map(({ machine: name, role }) => ({ name, role }));
      return { ...marked, ...defined({ machines }), usesRetiredKey: isOld, answers: marked !== undefined };
    },

    async write(scope: ClusterScope, state: ClusterState): Promise<void> {
      const { namespace, name, ...kind } = place;
      const { changedAt } = await secrets.loadKeyRing(scope.cluster.uid);
      const text = JSON.stringify({ ...markOf(state), keys: { ring: changedAt } } satisfies ClusterMark);
      const annotations = { [markKey]: text, [signatureKey]: sign(scope.cluster.uid, text) };
      const metadata = { namespace, name, annotations };
      await briefly((signal) => workload.apply(apiAccess(scope), [{ ...kind, metadata }], signal));
    },
  };
}
