import type { DeliveredObject } from '../../api/delivered-objects.ts';
import { isMap, valueIn } from '../../api/read/manifest-document.ts';
import {
  annotationOf,
  describeLeft,
  isAlwaysKept,
  isGivenUp,
  keptAnnotation,
  keysOf,
  nameObject,
  objectKey,
  policyAnnotation,
} from '../../domain/helm/release-data.ts';
import type { InstalledRelease } from '../../domain/state/installed-release.ts';
import type { ApiClients } from '../kubernetes/api-client.ts';
import { ifThere } from '../kubernetes/errors.ts';
import type { Reading } from '../kubernetes/read-data.ts';
import { examineObjects, type Examined } from './find-data.ts';
import { readManifest, splitManifest } from './read-manifest.ts';
import { readRecord, replaceManifest, type StoredRevision } from './revisions.ts';

/** A release in a real cluster, and the data that a person has given up. */
export type ReleaseInCluster = Reading & {
  readonly clients: ApiClients;
  readonly release: InstalledRelease;
  readonly mayLose: readonly string[];
};

const keep = { [policyAnnotation]: 'keep', [keptAnnotation]: 'true' };
const unkeep = { [policyAnnotation]: null, [keptAnnotation]: null };

const isMarked = (object: DeliveredObject): boolean => annotationOf(object, keptAnnotation) !== undefined;

async function annotate({ clients, signal }: ReleaseInCluster, { holder }: Examined, annotations: object): Promise<void> {
  const { apiVersion, kind, name, namespace } = holder;
  await ifThere(clients.objects(signal).send({ apiVersion, kind, metadata: { name, namespace, annotations } }, 'merge'));
}

/**
 * Marks the objects of a revision that an upgrade or a rollback must not delete, and returns them. It marks all that hold data, because only
 * helm knows for certain which ones the next revision drops. `needed` stay in any case.
 */
export async function protectData(
  target: ReleaseInCluster,
  revision: StoredRevision | undefined,
  needed: readonly DeliveredObject[] = [],
): Promise<readonly Examined[]> {
  const { namespace } = target.release;
  const neededKeys = keysOf(needed, namespace);
  const kept: Examined[] = [];
  for (const each of await examineObjects(target, await readManifest(readRecord(revision).manifest), namespace)) {
    const { written, live, holder, hasData } = each;
    const stays =
      [written, live].some(isAlwaysKept) || neededKeys.has(objectKey(holder)) || (hasData && !isGivenUp(holder, target.mayLose));
    if (stays) kept.push(each);
    if (stays ? annotationOf(live, policyAnnotation) !== 'keep' : isMarked(live)) await annotate(target, each, stays ? keep : unkeep);
  }
  return kept;
}

/** Like `protectData`, but also marks the objects in helm's record, because an uninstall reads the annotation only there. */
export async function protectFromUninstall(target: ReleaseInCluster, revision: StoredRevision): Promise<readonly Examined[]> {
  const kept = await protectData(target, revision);
  const keys = new Set(kept.map(({ holder }) => objectKey(holder)));
  const stays = (object: DeliveredObject): boolean => keys.has(objectKey(nameObject(object, target.release.namespace)));
  const rewrite = (object: DeliveredObject): DeliveredObject => {
    if (isAlwaysKept(object)) return object;
    const before = valueIn(object, ['metadata', 'annotations']);
    const others = Object.entries(isMap(before) ? before : {}).filter(([key]) => !Object.hasOwn(keep, key));
    const metadata = { ...object.metadata, annotations: { ...Object.fromEntries(others), ...(stays(object) && keep) } };
    return { ...object, metadata };
  };
  const { manifest } = readRecord(revision);
  const documents: string[] = [];
  for (const document of splitManifest(manifest)) {
    const objects = await readManifest(document);
    const isConcerned = objects.some((object) => stays(object) || isMarked(object));
    documents.push(...(isConcerned ? objects.map((object) => `\n${JSON.stringify(rewrite(object))}\n`) : [document]));
  }
  if (documents.join('---') !== manifest) await replaceManifest(target.clients, revision, documents.join('---'), target.signal);
  return kept;
}

/** Makes this release the owner of the `objects` that Slipway kept from an earlier release, as after a rename. Returns them. */
export async function adoptKept(target: ReleaseInCluster, objects: readonly DeliveredObject[]): Promise<readonly Examined[]> {
  const { releaseName, namespace } = target.release;
  const left = (await examineObjects(target, objects, namespace)).filter(({ live }) => isMarked(live));
  for (const each of left) {
    await annotate(target, each, { 'meta.helm.sh/release-name': releaseName, 'meta.helm.sh/release-namespace': namespace });
  }
  return left;
}

/** Removes the marks from the kept objects that the release still has in `objects`. Returns a warning for the data that it has left. */
export async function endProtection(
  target: ReleaseInCluster,
  kept: readonly Examined[],
  objects: readonly DeliveredObject[],
): Promise<readonly string[]> {
  const byKey = new Map(objects.map((object) => [objectKey(nameObject(object, target.release.namespace)), object]));
  const warnings: string[] = [];
  for (const each of kept) {
    const written = byKey.get(objectKey(each.holder));
    if (written === undefined) warnings.push(...(each.hasData ? [describeLeft(each.holder)] : []));
    else if (!isAlwaysKept(each.live)) await annotate(target, each, isAlwaysKept(written) ? { [keptAnnotation]: null } : unkeep);
  }
  return warnings;
}
