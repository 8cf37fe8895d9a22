import { existsSync } from 'node:fs';
import { destinationFile } from './files.ts';
import {
  currentContext,
  findEntry,
  listEntries,
  nameOfEntry,
  parseKubeconfig,
  printKubeconfig,
  putEntry,
  readKubeconfig,
  sections,
  setCurrentContext,
  type KubeconfigDocument,
  type Section,
} from './document.ts';
import { withLockedFiles } from './lock-files.ts';
import { writePrivateFile } from './private-file.ts';

export type Merged = {
  /** Paths of the kubeconfig files that were changed. */
  readonly files: readonly string[];
  readonly context: string;
};

/**
 * Merges a new kubeconfig into the user's kubeconfig files, as kubectl would. An existing entry is updated in the file that contains it;
 * new entries and current-context go to the destination file. Reads all files before it writes any.
 * @throws CliError if a file is locked, malformed or cannot be written
 */
export async function mergeKubeconfig(request: {
  /** Text of the newly issued kubeconfig, whose entries are merged into the user's files. */
  readonly issued: string;
  readonly files: readonly string[];
  readonly keepContext: boolean;
  /** Longest time to wait for a kubeconfig's lock file, in milliseconds. */
  readonly waitMs?: number;
}): Promise<Merged> {
  const { issued, files, keepContext, waitMs } = request;
  const news = parseKubeconfig('the kubeconfig that was issued', issued);
  const destination = destinationFile(files);
  const involved = files.filter((path) => path === destination || existsSync(path));
  return withLockedFiles(
    involved,
    () => {
      const documents = involved.map(readKubeconfig);
      const home = documents.find(({ path }) => path === destination);
      if (home === undefined) throw new Error('the kubeconfig to merge into is not among the files that were read');
      for (const section of ['clusters', 'users', 'contexts'] as const) copyEntries({ section, news, documents, home });
      const context = currentContext(news);
      if (!keepContext) setCurrentContext(home, context);
      return { files: writeChanged(documents), context };
    },
    waitMs,
  );
}

function copyEntries(copied: {
  readonly section: Section;
  readonly news: KubeconfigDocument;
  readonly documents: readonly KubeconfigDocument[];
  readonly home: KubeconfigDocument;
}): void {
  const { section, news, documents, home } = copied;
  for (const entry of listEntries(news, section)) {
    const name = nameOfEntry(entry) ?? '';
    const content: unknown = Object.entries<unknown>(entry.toJS(news.document)).find(([key]) => key === sections[section])?.[1];
    const owner = documents.find((candidate) => findEntry(candidate, section, name) !== undefined) ?? home;
    // Keeps other fields of a context, such as the user's namespace. Clusters and users are replaced completely, so
    // that old and new credentials are never mixed.
    putEntry(owner, { section, name, content: Object.fromEntries(Object.entries(content ?? {})), replace: section !== 'contexts' });
  }
}

/** Writes the kubeconfig files that have changed, and returns their paths. */
export function writeChanged(documents: readonly KubeconfigDocument[]): readonly string[] {
  const changed = documents
    .map((document) => ({ document, text: printKubeconfig(document) }))
    .filter(({ document, text }) => text !== document.unchanged);
  for (const { document, text } of changed) writePrivateFile(document.path, text);
  return changed.map(({ document }) => document.path);
}
