import type { CertificateEnd } from '../../domain/state/expiring.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { readCertificates } from '../kubeadm/read-certificates.ts';
import { certificateExpiry } from '../pki/certificate-authority.ts';
import type { Bootstrapper } from '../seams/bootstrapper.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';

/** Milliseconds between two reads of a cluster's certificates. Their expiry is usually months away. */
const readEveryMs = 6 * 60 * 60 * 1000;
/** Timeout for reading the certificates. A Machine that just stopped may never answer. */
const patienceMs = 15_000;

type Request = { readonly cluster: ClusterIdentity; readonly machines: readonly Machine[] };
type Known = { readonly at: number; readonly of: string; readonly ends: readonly CertificateEnd[] };

/** Returns the cached expiry times of a cluster's certificates without waiting, or undefined if they have not been read yet. */
export type CertificateEnds = (request: Request, signal: AbortSignal) => readonly CertificateEnd[] | undefined;

/**
 * Caches the expiry times of a cluster's CA and control-plane certificates. Refreshes them every six hours and when Machines are added,
 * removed or upgraded. The refresh runs in the background, because the health check must notice a stopped Machine within one or two
 * seconds.
 */
export function createCertificateEnds(deps: {
  readonly secrets: Pick<ClusterSecrets, 'loadPki'>;
  readonly bootstrapper: Pick<Bootstrapper, 'certificatesExpireAt'>;
  readonly now: () => number;
}): CertificateEnds {
  const known = new Map<string, Known>();
  const underWay = new Set<string>();

  const read = async ({ cluster, machines }: Request, signal: AbortSignal): Promise<readonly CertificateEnd[]> => {
    const { ca, etcdCa, frontProxyCa } = await deps.secrets.loadPki(cluster.uid);
    const authorities = Object.entries({ kubernetes: ca, 'etcd-ca': etcdCa, 'front-proxy-ca': frontProxyCa });
    const found = await readCertificates({ bootstrapper: deps.bootstrapper, cluster, machines, signal });
    // Keeps the previously read expiry time of the certificates of a Machine that does not answer now.
    const unread = (known.get(cluster.uid)?.ends ?? []).filter(
      ({ kind, name }) =>
        kind === 'machine' && machines.some((machine) => machine.name === name) && !found.some(({ machine }) => machine === name),
    );
    return [
      ...authorities.map(([name, { certificatePem }]) => ({ kind: 'authority' as const, name, endsAt: certificateExpiry(certificatePem) })),
      ...found.map(({ machine, certificatesExpireAt }) => ({ kind: 'machine' as const, name: machine, endsAt: certificatesExpireAt })),
      ...unread,
    ];
  };

  const refresh = async (request: Request, of: string, signal: AbortSignal): Promise<void> => {
    const { uid } = request.cluster;
    underWay.add(uid);
    try {
      const ends = await read(request, AbortSignal.any([signal, AbortSignal.timeout(patienceMs)]));
      known.set(uid, { at: deps.now(), of, ends });
    } catch {
      // No Machine answered with its certificate dates. The next call starts another read.
    } finally {
      underWay.delete(uid);
    }
  };

  return (request, signal) => {
    const { uid } = request.cluster;
    const of = request.machines
      .map((machine) => `${machine.uid}/${machine.version}`)
      .toSorted()
      .join(' ');
    const before = known.get(uid);
    const isCurrent = before?.of === of && deps.now() - before.at < readEveryMs;
    if (!isCurrent && !underWay.has(uid)) void refresh(request, of, signal);
    return before?.ends;
  };
}
