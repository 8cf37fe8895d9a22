import type { Manifests } from '../schema/manifests.ts';
import { findResource, type Resource } from './read-resources.ts';
import type { Target } from '../schema/references.ts';

/** Returns the parsed object with this kind and name. Throws if it is missing, because validation should have reported that before. */
export const findManifest = <K extends Resource['kind']>(resources: readonly Resource[], kind: K, name?: string): Manifests[K] => {
  const found = findResource(resources, kind, name);
  if (found?.manifest === undefined) throw new Error(`The checked manifest has no ${kind} ${name ?? ''}`);
  return found.manifest;
};

/** Returns the parsed object that a reference names, for references that may point to several kinds. */
export const findReferred = <K extends Resource['kind']>(
  resources: readonly Resource[],
  kinds: readonly K[],
  { kind, name }: Target,
): Manifests[K] => {
  const known = kinds.find((one) => one === kind);
  if (known === undefined) throw new Error(`The checked manifest refers to a ${kind}`);
  return findManifest(resources, known, name);
};
