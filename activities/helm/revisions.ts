import { gunzipSync, gzipSync } from 'node:zlib';
import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import type { HelmRelease } from '../../api/helm-release.ts';
import type { Revision } from '../../domain/helm/decide-helm.ts';
import type { ApiClients } from '../kubernetes/api-client.ts';
import { ifThere } from '../kubernetes/errors.ts';

type Named = Pick<HelmRelease, 'releaseName' | 'namespace'>;

/** A revision with the name of its Secret, and helm's record as that Secret holds it. */
export type StoredRevision = Revision & { readonly secret: { readonly namespace: string; readonly name: string }; readonly record: string };

/** Labels of the revisions that Slipway has made. helm puts them on their Secrets. */
export const [fingerprintLabel, revisionLabel] = ['slipway.dev/fingerprint', 'slipway.dev/revision'] as const;

/** Lists a release's revisions, oldest first. `helm history` would not show their labels. */
export async function listRevisions(
  clients: ApiClients,
  { releaseName, namespace }: Named,
  signal: AbortSignal,
): Promise<readonly StoredRevision[]> {
  const { items } = await clients.core(signal).listNamespacedSecret({ namespace, labelSelector: `owner=helm,name=${releaseName}` });
  return items
    .map(({ metadata: { name = '', labels = {} } = {}, data }) => ({
      number: Number(labels['version']),
      status: labels['status'] ?? '',
      ...defined({ fingerprint: labels[fingerprintLabel], labelled: Number(labels[revisionLabel]) || undefined }),
      secret: { namespace, name },
      record: data?.['release'] ?? '',
    }))
    .toSorted((a, b) => a.number - b.number);
}

/** Deletes helm's record of a revision. The next upgrade takes over the objects that the revision has made, because they name the release. */
export async function discardRevision(clients: ApiClients, { secret }: StoredRevision, signal: AbortSignal): Promise<void> {
  await ifThere(clients.core(signal).deleteNamespacedSecret(secret));
}

const recordSchema = z.looseObject({ manifest: z.string().default(''), config: z.unknown().optional() });

/** Returns a revision's rendered objects and, as `config`, its values. helm and the API server each add a layer of base64. */
export function readRecord(revision: StoredRevision | undefined): z.output<typeof recordSchema> {
  if (revision === undefined) return { manifest: '' };
  return recordSchema.parse(JSON.parse(gunzipSync(Buffer.from(atob(revision.record), 'base64')).toString()));
}

export async function replaceManifest(clients: ApiClients, revision: StoredRevision, manifest: string, signal: AbortSignal): Promise<void> {
  const release = btoa(gzipSync(JSON.stringify({ ...readRecord(revision), manifest }), { level: 9 }).toString('base64'));
  await clients.objects(signal).send({ apiVersion: 'v1', kind: 'Secret', metadata: revision.secret, data: { release } }, 'merge');
}
