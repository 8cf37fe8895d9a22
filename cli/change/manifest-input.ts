import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { decodeManifest } from '../../api/read/decode-manifest.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { WantedHost } from '../../api/host-pool.ts';
import { LIMITS } from '../../api/limits.ts';
import type { ManifestProblem } from '../../api/read/manifest-problem.ts';
import { parseDocuments } from '../../api/read/parse-manifest.ts';
import { problemOfText } from '../../api/read/text-problem.ts';
import { readFiles, TOO_LARGE, type ManifestText } from '../../api/read/yaml-documents.ts';
import { InvalidManifestError, UsageError } from '../errors.ts';
import { renderProblems } from '../render/problems.ts';
import { shellWord } from '../render/shell-word.ts';
import { colorsFor, writeProblem, writeStory } from '../terminal.ts';

/** Paths of manifests: files, folders, or "-" for standard input. `what`: name of the input in messages. */
export type ManifestPaths = { readonly paths: readonly string[]; readonly what?: string };

/** Matches files that are read from a folder, as `kubectl apply -f` does. Ignores hidden files of editors and file managers. */
const manifestName = /^[^.].*\.(json|ya?ml)$/;

/**
 * Reads manifests from files, folders and standard input.
 * @throws UsageError if one cannot be read; InvalidManifestError if they are too large or have an unknown encoding
 */
export async function readManifests({ paths, what = 'the manifest' }: ManifestPaths): Promise<readonly ManifestText[]> {
  const files: ManifestText[] = [];
  let length = 0;
  const listed = await Promise.all([...new Set(paths)].map(async (path) => listFiles(path, what)));
  for (const path of listed.flat()) {
    const file = await readManifest(path, what);
    length += file.text.length;
    // Stops at the limit, so that a large folder is not read completely.
    if (length > LIMITS.manifestBytes) throw explainProblems([file], [problemOfText({ source: file.source, wrong: TOO_LARGE })]);
    files.push(file);
  }
  return files;
}

async function listFiles(path: string, what: string): Promise<readonly string[]> {
  const entries = await readdir(path, { withFileTypes: true }).catch(() => undefined);
  if (entries === undefined) return [path];
  const names = entries.filter((entry) => !entry.isDirectory() && manifestName.test(entry.name)).map(({ name }) => name);
  if (names.length > 0) return names.toSorted().map((name) => join(path, name));
  throw new UsageError({ what: `${what} ${path} is a folder without .yaml, .yml and .json files`, unchanged: 'nothing was started' });
}

async function readManifest(path: string, what: string): Promise<ManifestText> {
  if (/^https?:\/\//.test(path)) {
    throw new UsageError({
      what: `${what} ${path} is an address, and only files are read`,
      unchanged: 'nothing was started',
      next: [`curl -fsSLo manifest.yaml ${shellWord(path)}   (then the same command with -f manifest.yaml)`],
    });
  }
  if (path === '-' && process.stdin.isTTY) writeStory(`reading ${what} from standard input (end with Ctrl-D)`);
  const [bytes, source] = path === '-' ? [process.stdin, 'stdin'] : [createReadStream(path), path];
  const decoded = await decodeManifest(bytes, source).catch((cause: unknown) => {
    throw new UsageError({
      what: `${what} ${path} cannot be read: ${cause instanceof Error ? cause.message : String(cause)}`,
      unchanged: 'nothing was started',
      cause,
    });
  });
  if ('problem' in decoded) throw explainProblems([{ source }], [decoded.problem]);
  return { text: decoded.text, source };
}

/** `hosts`: hosts in the manifest. They belong to the installation, not to the cluster. */
export type ReadManifest = { readonly cluster: DesiredCluster; readonly hosts: readonly WantedHost[] };

/**
 * Parses manifests and prints warnings to stderr.
 * @throws InvalidManifestError after printing all problems
 */
export function parseOrExplain(files: readonly ManifestText[]): ReadManifest {
  const result = parseDocuments(readFiles(files), files[0]?.source);
  const colors = colorsFor(process.stderr);
  if (result.ok) {
    if (result.warnings.length > 0) writeStory(`${colors.yellow('Warnings')}\n${renderProblems(result.warnings, colors)}`);
    return { cluster: result.cluster, hosts: result.hosts ?? [] };
  }
  throw explainProblems(files, result.problems);
}

type Named = Pick<ManifestText, 'source'>;

/** Returns for example "prod.yaml" or "prod.yaml and 2 more files". */
export function nameFiles([first, ...more]: readonly Named[]): string {
  const others = more.length === 0 ? '' : ` and ${more.length} more ${more.length === 1 ? 'file' : 'files'}`;
  return `${first?.source ?? ''}${others}`;
}

/** Prints all problems, and returns an error with their number. */
export function explainProblems(files: readonly Named[], problems: readonly ManifestProblem[]): InvalidManifestError {
  writeProblem(renderProblems(problems, colorsFor(process.stderr)));
  return new InvalidManifestError({
    what: `${nameFiles(files)} ${files.length === 1 ? 'has' : 'have'} ${problems.length} ${problems.length === 1 ? 'error' : 'errors'}`,
    unchanged: 'nothing was started',
    next: ['mend what is listed above, then run the command again'],
  });
}
