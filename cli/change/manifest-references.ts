import { dirname } from 'node:path';
import { listStoredIds, type ReadReference } from '../../api/read/fill-references.ts';
import type { ManifestText } from '../../api/read/yaml-documents.ts';
import { standInFor } from '../../api/secrets/stand-in.ts';
import type { Wrong } from '../../api/validation/wrong.ts';
import { referenceReader } from '../../client/change/read-references.ts';
import { CliError, onlyFor } from '../../client/errors.ts';
import { printableLine } from '../../domain/printable.ts';
import { writeStory, writeWarning } from '../terminal.ts';

/** Which of a manifest's secrets a command must have: an apply all, a plan all unless its user may only read, and a check none. */
export type SecretsNeeded = 'all' | 'unless reader' | 'none';

export const isUrl = (path: string): boolean => /^https?:\/\//.test(path) && URL.canParse(path);

const fromUrl: Wrong = {
  reason: 'Forbidden',
  message: 'a manifest from a URL may not read your variables and files',
  expected: 'download it, check what it refers to, and name the file',
};

/** Returns the reader for the references in these files. It prints the name of each variable and file that it reads. */
export function referencesOf(files: readonly Pick<ManifestText, 'source'>[], stored?: ReadonlyMap<string, string>): ReadReference {
  const read = referenceReader({
    variables: process.env,
    advise: (variable) => `export ${variable}=…`,
    // A pipe, such as that of <(sops -d prod.yaml), has no folder of its own.
    folderOf: (source) => (/^\/(dev\/(fd|stdin)|proc)\b/.test(source) ? '.' : dirname(source)),
    tell: writeStory,
    stored,
  });
  return (reference, document, path) => {
    // The patches of a ClusterClass can put text from any of the files into an object.
    const sources = document.originOf === undefined ? [document] : files;
    return sources.some(({ source = '' }) => isUrl(source)) ? fromUrl : read(reference, document, path);
  };
}

/** Returns a reader that puts a stand-in for each secret that cannot be had here. */
export function withStandIns(read: ReadReference): ReadReference {
  const told = new Set<string>();
  return (reference, document, path) => {
    const value = read(reference, document, path);
    if (typeof value === 'string' || value.reason !== 'Required value') return value;
    if (!told.has(value.message) && !('stored' in reference)) writeWarning(printableLine(`${value.message}, so its value is not checked`));
    told.add(value.message);
    return standInFor(document, path);
  };
}

/** True if a command may go on without the secrets that it lacks. */
export async function mayLackSecrets(needed: SecretsNeeded): Promise<boolean> {
  if (needed !== 'unless reader') return needed === 'none';
  const [{ withTemporal }, { mayOnlyRead }] = await Promise.all([
    import('../with-temporal.ts'),
    import('../../client/temporal/installation.ts'),
  ]);
  return withTemporal(mayOnlyRead).catch(onlyFor(CliError, () => false));
}

/** Fetches the secrets that `get manifest` has left in the store. */
export async function fetchStored(files: readonly ManifestText[], needed: SecretsNeeded): Promise<ReadonlyMap<string, string>> {
  const ids = files.flatMap(({ text, source }) => (isUrl(source) ? [] : listStoredIds(text)));
  if (ids.length === 0 || (await mayLackSecrets(needed))) return new Map();
  const [{ withTemporal }, { fetchStoredSecrets }] = await Promise.all([
    import('../with-temporal.ts'),
    import('../../client/read/stored-secrets.ts'),
  ]);
  return withTemporal((session) => fetchStoredSecrets(session, ids));
}
