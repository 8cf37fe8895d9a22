import { defined } from '../../api/defined.ts';
import type { HelmRelease } from '../../api/helm-release.ts';
import type { Revision } from '../../domain/helm/decide-helm.ts';
import type { ApiClients } from '../kubernetes/api-client.ts';
import { ifThere } from '../kubernetes/errors.ts';

type Named = Pick<HelmRelease, 'releaseName' | 'namespace'>;

/** Label of the revisions that Slipway has made. helm puts it on their Secrets. */
export const fingerprintLabel = 'slipway.dev/fingerprint';

/** Lists a release's revisions, oldest first. `helm history` would not show their labels. */
export async function listRevisions(
  clients: ApiClients,
  { releaseName, namespace }: Named,
  signal: AbortSignal,
): Promise<readonly Revision[]> {
  const { items } = await clients.core(signal).listNamespacedSecret({ namespace, labelSelector: `owner=helm,name=${releaseName}` });
  return items
    .map(({ metadata }) => metadata?.labels ?? {})
    .map((labels) => ({
      number: Number(labels['version']),
      status: labels['status'] ?? '',
      ...defined({ fingerprint: labels[fingerprintLabel] }),
    }))
    .toSorted((a, b) => a.number - b.number);
}

/** Deletes helm's record of a revision. The next upgrade takes over the objects that the revision has made, because they name the release. */
export async function discardRevision(
  clients: ApiClients,
  { releaseName, namespace }: Named,
  revision: number,
  signal: AbortSignal,
): Promise<void> {
  await ifThere(clients.core(signal).deleteNamespacedSecret({ namespace, name: `sh.helm.release.v1.${releaseName}.v${revision}` }));
}
