import { keyOf, type ReadReport, type StoredObject } from '../../domain/backup/objects/api-resource.ts';
import { isSelected } from '../../domain/backup/objects/select-objects.ts';
import { requireResources, type Reading } from './export-objects.ts';
import { discover, listObjects } from '../kubernetes/read-api.ts';
import { compareObjects } from '../../domain/backup/objects/compare-objects.ts';
import { readSelector, selects } from '../../api/label-selector.ts';

/** Writes an ObjectChange as a line of JSON for each selected object that differs between the backup and the cluster. */
export async function diffObjects({ served, selection, connect, write }: Reading): Promise<ReadReport> {
  const live = await connect();
  const [before, after] = await Promise.all([discover(served), discover(live)]);
  const resources = [...new Map([...after.resources, ...before.resources].map((resource) => [resource.name, resource])).values()];
  const { selected, notes } = requireResources({ ...before, resources }, selection);
  // Labels are compared here, so that an object that has only lost its label does not count as deleted.
  const { selector = '', ...unlabelled } = selection;
  const labels = readSelector(selector) ?? {};
  let objects = 0;
  const unread = await served.readEach(selected, async (resource) => {
    const current = after.resources.find(({ name }) => name === resource.name);
    const comparable = current?.otherVersions?.includes(resource.apiVersion) === true ? resource : current;
    const counts = (object: StoredObject | undefined): boolean =>
      object !== undefined && isSelected(resource, object, selection) && selects(labels, object.metadata.labels ?? {});
    const stored = before.resources.includes(resource) ? listObjects(served, resource, unlabelled) : undefined;
    for await (const pair of pairUp(stored, comparable && listObjects(live, comparable, unlabelled))) {
      const change = pair.some(counts) ? compareObjects(resource, ...pair) : undefined;
      if (change === undefined) continue;
      objects += 1;
      await write(`${JSON.stringify(change)}\n`);
    }
  });
  return { objects, unread, notes };
}

type Objects = AsyncIterator<StoredObject, undefined> | undefined;

const nextOf = async (objects: Objects): Promise<StoredObject | undefined> => (await objects?.next())?.value;

/** Walks two lists that are sorted by key, so that neither has to fit into memory. */
async function* pairUp(left: Objects, right: Objects): AsyncGenerator<readonly [StoredObject | undefined, StoredObject | undefined]> {
  let [a, b] = [await nextOf(left), await nextOf(right)];
  while (a !== undefined || b !== undefined) {
    const order = a && b ? Buffer.compare(Buffer.from(keyOf(a)), Buffer.from(keyOf(b))) : 0;
    yield [order > 0 ? undefined : a, order < 0 ? undefined : b];
    if (order <= 0) a = await nextOf(left);
    if (order >= 0) b = await nextOf(right);
  }
}
