import { fieldOf, keyOf, type ApiResource, type ReadReport, type StoredObject } from '../../domain/backup/objects/api-resource.ts';
import {
  type ObjectSelection,
  selectResources,
  findOmission,
  summarizeOmissions,
  type Omission,
} from '../../domain/backup/objects/select-objects.ts';
import { discover, listObjects, listPath, type Api } from '../kubernetes/read-api.ts';
import { stringifyExactly } from '../../api/exact-json.ts';
import type { ServedBackup } from './serve-backup.ts';
import { type VolumeFacts, decideVolume, exportClaim } from '../../domain/backup/objects/decide-volume.ts';
import { toApplicable } from '../../domain/backup/objects/to-applicable.ts';
import { withinTime } from '../runtime/within-time.ts';

export type Reading = {
  readonly served: ServedBackup;
  readonly selection: ObjectSelection;
  /** Connects to the cluster as it is now. Fails if it is gone. */
  readonly connect: () => Promise<Api>;
  readonly write: (text: string) => Promise<void>;
};

/** No resource has the name that a person has given. */
class KindNotFoundError extends Error {
  override readonly name = 'KindNotFoundError';
}

/** @throws KindNotFoundError */
export function requireResources({ resources, aggregated }: Awaited<ReturnType<typeof discover>>, selection: ObjectSelection) {
  const { selected, unknown } = selectResources(resources, selection);
  const notes = aggregated.length === 0 ? [] : [`a backup has no objects of aggregated APIs: ${aggregated.join(', ')}`];
  if (unknown.length > 0) throw new KindNotFoundError([`the backup has no kind ${unknown.join(', ')}`, ...notes].join('; '));
  return { selected, notes: selection.kinds === undefined ? notes : [] };
}

/** Writes the selected objects in a form that can be applied, each as a line of JSON. */
export async function exportObjects(reading: Reading): Promise<ReadReport> {
  const { served, selection, write } = reading;
  const { selected, notes } = requireResources(await discover(served), selection);
  const decided = new Set<string>();
  const omitted: Omission[] = [];
  let volumes: Awaited<ReturnType<typeof readVolumes>> | undefined;

  const prepare = async (resource: ApiResource, object: StoredObject): Promise<readonly StoredObject[]> => {
    if (resource.name === 'persistentvolumes' && decided.has(object.metadata.name)) return [];
    const omission = findOmission(resource, object, selection);
    if (omission !== undefined) {
      omitted.push(omission);
      return [];
    }
    if (object['type'] === 'kubernetes.io/service-account-token') notes.push(`Secret ${keyOf(object)} gets a new token`);
    const facts = resource.name === 'persistentvolumeclaims' ? (volumes ??= await readVolumes(reading))(object) : undefined;
    if (facts === undefined) return [toApplicable(object)];
    const { action, reasons } = decideVolume(facts);
    notes.push(...reasons);
    decided.add(facts.volume.metadata.name);
    return exportClaim(facts, action);
  };

  let objects = 0;
  const unread = await served.readEach(selected, async (resource) => {
    for await (const object of listObjects(served, resource, selection)) {
      const prepared = await prepare(resource, object);
      objects += prepared.length;
      for (const each of prepared) await write(`${stringifyExactly(each)}\n`);
    }
  });
  return { objects, unread, notes: [...notes, ...summarizeOmissions(omitted, selection)] };
}

/** Returns a function that finds the facts about a claim's volume. An export needs no living cluster: without one, it frees no volume. */
async function readVolumes({ served, connect }: Reading) {
  const then = await listVolumes(served);
  const now = await withinTime(served.signal, 20_000, async (signal) => {
    const [api, wanted] = [{ ...(await connect()), signal }, new Set<unknown>()];
    for await (const claim of listPath(api, '/api/v1/persistentvolumeclaims')) {
      if (fieldOf(claim, 'spec.volumeName') === undefined) wanted.add(classOf(claim));
    }
    return { volumes: await listVolumes(api), wanted };
  }).catch(() => undefined);
  return (claim: StoredObject): VolumeFacts | undefined => {
    const name = fieldOf(claim, 'spec.volumeName');
    const volume = then.get(name);
    return volume && { claim, volume, ...(now && { live: { volume: now.volumes.get(name), isWanted: now.wanted.has(classOf(volume)) } }) };
  };
}

const classOf = (object: unknown): unknown => fieldOf(object, 'spec.storageClassName') ?? '';

async function listVolumes(api: Api): Promise<ReadonlyMap<unknown, StoredObject>> {
  const volumes = new Map<string, StoredObject>();
  for await (const item of listPath<StoredObject>(api, '/api/v1/persistentvolumes')) {
    volumes.set(item.metadata.name, { ...toApplicable({ ...item, apiVersion: 'v1', kind: 'PersistentVolume' }), status: item['status'] });
  }
  return volumes;
}
