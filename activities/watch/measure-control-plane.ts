import { setTimeout as delay } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import { judgeReading, readAgainAfterMs, type Reading, type ReadingFindings, type Readings } from '../../domain/health/judge-reading.ts';
import { measureSpace } from '../../domain/quorum/etcd-member.ts';
import { quotaOf } from '../../domain/state/etcd-space.ts';
import type { CertificateEnd } from '../../domain/state/expiring.ts';
import { joinedControlPlanes } from '../../domain/state/machine.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import { askFirstServing } from '../etcd/ask-serving.ts';
import { certificateExpiry } from '../pki/certificate-authority.ts';
import type { Bootstrapper } from '../seams/bootstrapper.ts';
import type { EtcdMembers } from '../seams/etcd-members.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';
import type { LookRequest } from './look-for-drift.ts';

/** Timeout for one reading. A Machine that just stopped may never answer. */
const patienceMs = 15_000;
/** How long a health check waits for a reading that it has started. It must notice a stopped Machine within one or two seconds. */
const waitMs = 1000;

type Request = Pick<LookRequest, 'cluster' | 'machines' | 'desired'>;

/** Returns the findings from the latest reading of a cluster's certificates and etcd's size. Undefined: none has ended yet. */
export type MeasureControlPlane = (request: Request, signal: AbortSignal) => Promise<ReadingFindings | undefined>;

/** Reads certificates and etcd's size over SSH when `readAgainAfterMs` says so, and keeps the result for the health checks in between. */
export function createMeasureControlPlane(deps: {
  readonly secrets: Pick<ClusterSecrets, 'loadPki'>;
  readonly bootstrapper: Pick<Bootstrapper, 'certificatesExpireAt'>;
  readonly members: Pick<EtcdMembers, 'observe'>;
  readonly now: () => number;
}): MeasureControlPlane {
  const { secrets, bootstrapper, members, now } = deps;
  /** Readings by the UID of their cluster. */
  const readings = new ClusterCache<Readings>();
  const underWay = new Set<string>();

  const readEnds = async ({ cluster, machines }: Request, signal: AbortSignal): Promise<readonly CertificateEnd[]> => {
    const { ca, etcdCa, frontProxyCa } = await secrets.loadPki(cluster.uid);
    const authorities = Object.entries({ kubernetes: ca, 'etcd-ca': etcdCa, 'front-proxy-ca': frontProxyCa });
    const ofMachines = joinedControlPlanes(machines).map(async (machine) => {
      const endsAt = await bootstrapper.certificatesExpireAt(sshTarget({ cluster, machine }), 'control-plane', signal).catch(
        // Keeps the date of a Machine that does not answer now, unless its certificates were renewed since.
        () => {
          const [{ at = 0, ends = [] } = {}] = readings.get(cluster.uid) ?? [];
          return at > (machine.renewedAt ?? 0)
            ? ends.find(({ kind, name }) => kind === 'machine' && name === machine.name)?.endsAt
            : undefined;
        },
      );
      return endsAt === undefined ? [] : [{ kind: 'machine' as const, name: machine.name, endsAt }];
    });
    return [
      ...authorities.map(([name, { certificatePem }]) => ({ kind: 'authority' as const, name, endsAt: certificateExpiry(certificatePem) })),
      ...(await Promise.all(ofMachines)).flat(),
    ];
  };

  const readSpace = async ({ cluster, machines, desired }: Request, signal: AbortSignal): Promise<Reading['space']> => {
    const found = await askFirstServing({ cluster, machines, signal }, (via) => members.observe(via, signal)).catch(() => undefined);
    return found && measureSpace(found, quotaOf(desired));
  };

  const read = async (request: Request, signal: AbortSignal): Promise<void> => {
    const [{ uid }, at] = [request.cluster, now()];
    const limited = AbortSignal.any([signal, AbortSignal.timeout(patienceMs)]);
    underWay.add(uid);
    try {
      const [ends, space] = await Promise.all([readEnds(request, limited), readSpace(request, limited)]);
      const [before] = readings.get(uid) ?? [];
      const reading = { at, ends, ...defined({ space }) };
      readings.set(uid, before === undefined ? [reading] : [reading, before]);
    } catch {
      // The store did not return the authorities. The next health check starts another reading.
    } finally {
      underWay.delete(uid);
    }
  };

  return async (request, signal) => {
    const { cluster, desired } = request;
    const known = readings.get(cluster.uid);
    const isDue = known === undefined || now() - known[0].at >= readAgainAfterMs(known, desired);
    if (isDue && !underWay.has(cluster.uid)) await Promise.race([read(request, signal), delay(waitMs, undefined, { ref: false })]);
    const latest = readings.get(cluster.uid);
    return latest && judgeReading(latest, desired);
  };
}
