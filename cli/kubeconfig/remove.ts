import { existsSync } from 'node:fs';
import { isMap, isSeq, type YAMLMap } from 'yaml';
import {
  currentContext,
  entryText,
  findEntry,
  listEntries,
  nameOfEntry,
  readKubeconfig,
  removeEntries,
  setCurrentContext,
  type KubeconfigDocument,
} from './document.ts';
import { withLockedFiles } from './lock-files.ts';
import { writeChanged } from './merge.ts';

export type Removed =
  /** No kubeconfig file has entries of the cluster. */
  | { readonly kind: 'none' }
  | { readonly kind: 'removed'; readonly files: readonly string[]; readonly wasCurrent: boolean }
  /** The kubeconfig has entries with the deleted cluster's name, but they belong to another cluster. */
  | { readonly kind: 'another'; readonly file: string };

/** A deleted cluster. `server`: address of its API server in kubeconfigs. */
export type GoneCluster = { readonly name: string; readonly uid: string; readonly server: string };

/**
 * Removes the entries of a deleted cluster from kubeconfig files: the cluster, its contexts, and users that only these
 * contexts use. Clears current-context if it was one of them.
 * @throws CliError if a file is locked, malformed or cannot be written
 */
export async function removeClusterEntries(gone: GoneCluster, files: readonly string[], waitMs?: number): Promise<Removed> {
  const present = files.filter((path) => existsSync(path));
  // Checks for the cluster's entries before locking the kubeconfig files, because most deletions find none and then need no lock.
  if (!present.map(readKubeconfig).some((document) => clusterEntry(document, gone) !== undefined)) return { kind: 'none' };
  return withLockedFiles(present, () => removeFrom(present.map(readKubeconfig), gone), waitMs);
}

function removeFrom(documents: readonly KubeconfigDocument[], gone: GoneCluster): Removed {
  const holders = documents.filter((document) => clusterEntry(document, gone) !== undefined);
  const [first] = holders;
  if (first === undefined) return { kind: 'none' };
  const other = holders.find((document) => !isOf(document, gone));
  if (other !== undefined) return { kind: 'another', file: other.path };
  const cluster = entryName(gone.name);
  const uses = (entry: YAMLMap): boolean => entryText(entry, ['context', 'cluster']) === cluster;
  const contexts = documents.flatMap((document) => listEntries(document, 'contexts'));
  const removed = contexts.filter(uses);
  const contextNames = new Set(removed.map(nameOfEntry));
  const stillUsed = new Set(contexts.filter((entry) => !uses(entry)).map(userOf));
  const users = new Set(removed.map(userOf).filter((user) => isOurs(user, cluster) && !stillUsed.has(user)));
  const wasCurrent = documents.some((document) => contextNames.has(currentContext(document)));
  for (const document of documents) {
    removeEntries(document, 'clusters', (entry) => nameOfEntry(entry) === cluster);
    removeEntries(document, 'contexts', uses);
    removeEntries(document, 'users', (entry) => users.has(nameOfEntry(entry)));
    if (contextNames.has(currentContext(document))) setCurrentContext(document, '');
  }
  return { kind: 'removed', files: writeChanged(documents), wasCurrent };
}

function clusterEntry(document: KubeconfigDocument, { name }: GoneCluster): YAMLMap | undefined {
  return findEntry(document, 'clusters', entryName(name));
}

/**
 * Returns whether an entry belongs to the deleted cluster. Compares the UID in its extension "slipway", or the server's address if
 * the entry has no UID.
 */
function isOf(document: KubeconfigDocument, gone: GoneCluster): boolean {
  const entry = clusterEntry(document, gone);
  if (entry === undefined) return false;
  const extensions = entry.getIn(['cluster', 'extensions']);
  const own = isSeq(extensions)
    ? extensions.items.filter((item) => isMap(item)).find((item) => nameOfEntry(item) === 'slipway')
    : undefined;
  const uid = own && entryText(own, ['extension', 'uid']);
  return uid === undefined ? entryText(entry, ['cluster', 'server']) === gone.server : uid === gone.uid;
}

function userOf(context: YAMLMap): string | undefined {
  return entryText(context, ['context', 'user']);
}

function isOurs(user: string | undefined, cluster: string): boolean {
  return user === cluster || user?.endsWith(`@${cluster}`) === true;
}

/**
 * Returns "slipway-NAME", the name of the cluster, user and context entries in an administrator's kubeconfig. The user and context entries
 * of other users are named "USER@slipway-NAME".
 */
export function entryName(cluster: string): string {
  return `slipway-${cluster}`;
}
