import { readdirSync, readFileSync } from 'node:fs';

export const readFixture = (name: string): string => readFileSync(new URL(`../../../fixtures/manifests/${name}`, import.meta.url), 'utf8');

const EXAMPLES = new URL('../../../../examples/', import.meta.url);

export const readExample = (name: string): string => readFileSync(new URL(name, EXAMPLES), 'utf8');

/** Returns the names of the examples that describe a cluster. The others are workloads. */
export const listClusterExamples = (): readonly string[] =>
  readdirSync(EXAMPLES).filter((name) => name.endsWith('.yaml') && readExample(name).includes('kind: Cluster\n'));

/** A valid manifest that sets every field that Slipway supports. */
export const FULL = readFixture('full.yaml');

/** The v1beta2 form of the manifest that sets every supported field. */
export const FULL_V1BETA2 = readFixture('full-v1beta2.yaml');

export type Edited = { readonly text: string; readonly line: number; readonly column: number };

/** Replaces the only occurrence of `find`, and throws an error if there is not exactly one. */
export const replaceOnce = (text: string, find: string, replace: string): string => {
  const parts = text.split(find);
  if (parts.length !== 2) throw new Error(`"${find}" stands ${parts.length - 1} times in the manifest, not once`);
  return parts.join(replace);
};

/** Makes a mistake in a manifest by replacing `find`. Returns the new text and the position, marked "«", where the error is expected. */
export const edit = (text: string, find: string, replace: string): Edited => {
  const marked = replaceOnce(text, find, replace);
  const offset = marked.indexOf('«');
  if (offset < 0) throw new Error(`"${replace}" does not mark the place of the problem`);
  const before = marked.slice(0, offset).split('\n');
  return { text: marked.replace('«', ''), line: before.length, column: (before.at(-1) ?? '').length + 1 };
};
