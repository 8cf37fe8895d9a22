import { createHash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { readObjects, type DeliveredObject } from '../../api/delivered-objects.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';

/** More YAML values than an object in etcd can have. */
const mostValues = 1_000_000;

/** Parsed documents by their hash. A chart's definitions take seconds to parse, and all clusters of a fleet have the same. */
const parsed = new ClusterCache<readonly DeliveredObject[]>(60_000);

export function splitManifest(text: string): readonly string[] {
  return text.split(/^---(?=\s)/m);
}

/** Parses what helm has rendered. Pauses after each document, so that the worker's heartbeats go on. */
export async function readManifest(text: string): Promise<readonly DeliveredObject[]> {
  const objects: DeliveredObject[] = [];
  for (const document of splitManifest(text)) {
    const key = createHash('sha256').update(document).digest('hex');
    const own = parsed.get(key) ?? readObjects(document, mostValues) ?? [];
    if (own[0]?.kind === 'CustomResourceDefinition') parsed.set(key, own);
    objects.push(...own);
    await setImmediate();
  }
  return objects;
}
