import { createReadStream, existsSync, globSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { defined } from '../../api/defined.ts';
import type { DesiredFleet } from '../../api/fleet.ts';
import type { RenderTemplates } from '../../api/go-template.ts';
import { LIMITS } from '../../api/limits.ts';
import { decodeManifest } from '../../api/read/decode-manifest.ts';
import type { ManifestProblem } from '../../api/read/manifest-problem.ts';
import type { MissingInput } from '../../api/read/missing-input.ts';
import { type ClusterManifest, parseFiles } from '../../api/read/parse-files.ts';
import { problemOfText } from '../../api/read/text-problem.ts';
import type { ManifestText } from '../../api/read/yaml-documents.ts';
import type { Wrong } from '../../api/validation/wrong.ts';
import { InvalidManifestError, messageOf, UsageError } from '../../client/errors.ts';
import { sendRequest } from '../../config/http.mjs';
import type { FileFlags } from '../flags.ts';
import { printable } from '../../domain/printable.ts';
import { renderProblems } from '../render/problems.ts';
import { counted } from '../render/text.ts';
import { colorsFor, writeProblem, writeStory, writeWarning } from '../terminal.ts';
import { findSkippedFiles, manifestName } from './skipped-files.ts';
import { fetchStored, isUrl, mayLackSecrets, referencesOf, withStandIns, type SecretsNeeded } from './manifest-references.ts';

/** Where to read manifests from: files, folders, URLs, or "-" for standard input. `what` names the input in error messages. */
export type ManifestPaths = {
  readonly paths: readonly string[];
  /** Undefined: the command has no -R. */
  readonly recursive?: boolean | undefined;
  readonly what?: string;
};

/** Matches paths through hidden files and folders, such as .sops.yaml, .github and the files of editors. */
const hiddenPath = /(^|\/)\./;

const DOWNLOAD_TIMEOUT_MS = 60_000;

const tooLarge: Wrong = {
  reason: 'Too long',
  message: 'the files together are larger than 16 MiB',
  expected: 'split them into several fleets',
};

/**
 * Reads manifests from files, folders, URLs and standard input.
 * @throws UsageError if one cannot be read; InvalidManifestError if they are too large or have an unknown encoding
 */
export async function readManifests({ paths, recursive, what = 'the manifest' }: ManifestPaths): Promise<readonly ManifestText[]> {
  const files: ManifestText[] = [];
  let length = 0;
  const listed = await Promise.all(paths.flatMap(expandPath).map(async (path) => listFiles(path, what, recursive)));
  for (const path of new Set(listed.flat())) {
    const file = await readManifest(path, what);
    length += file.text.length;
    // Stops reading manifests at the size limit, so that a large folder is not read completely.
    if (length > LIMITS.allFilesBytes) throw explainProblems([file], [problemOfText({ source: file.source, wrong: tooLarge })]);
    files.push(file);
  }
  return files;
}

/** Expands comma-separated lists and globs such as `*.yaml` in a manifest path, as kubectl does. An existing path is used literally. */
function expandPath(path: string): readonly string[] {
  if (path === '-' || isUrl(path) || existsSync(path)) return [path];
  // These errors do not quote the text, because it may hold a Secret or a password.
  if (/\n|^\s*\{\s*"/.test(path)) {
    throw new UsageError({ what: '-f takes a path, not the text of a file', next: ['pipe the text into -f -'] });
  }
  if (/^\w+:\/\//.test(path)) {
    throw new UsageError({
      what: '-f has a URL that is not a valid one of http or https',
      next: ['in a password, write / as %2F, # as %23 and ? as %3F'],
    });
  }
  if (path.includes(',')) return path.split(',').flatMap(expandPath);
  const matches = globSync(path);
  return matches.length > 0 ? matches.toSorted() : [path];
}

async function listFiles(path: string, what: string, recursive: boolean | undefined): Promise<readonly string[]> {
  const entries = await readdir(path, { withFileTypes: true, recursive: recursive === true }).catch(() => undefined);
  if (entries === undefined) return [path];
  const files = entries
    .filter((entry) => !entry.isDirectory() && manifestName.test(entry.name))
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((file) => !hiddenPath.test(relative(path, file)));
  if (files.length > 0) return files.toSorted();
  const next = recursive === false && entries.some((entry) => entry.isDirectory()) ? ['add -R to read subfolders'] : [];
  throw new UsageError({ what: `${what} ${path} is a folder without .yaml, .yml and .json files`, unchanged: 'nothing was started', next });
}

/** Downloads a URL. Like kubectl, it honours the proxy environment variables and a user name and password in the URL. */
async function* download(address: string): AsyncIterable<Uint8Array> {
  const limits = { silenceMs: DOWNLOAD_TIMEOUT_MS, signal: AbortSignal.timeout(DOWNLOAD_TIMEOUT_MS) };
  const { statusCode, statusText, body } = await sendRequest(new URL(address), { ...limits, followsRedirects: true });
  if (statusCode >= 300) {
    await body.dump();
    throw new Error(`the server answered ${statusCode} ${statusText}`);
  }
  yield* body;
}

/**
 * Opens a manifest file, URL or stdin, and returns its bytes and its name for messages. The name omits a URL's credentials and query,
 * because they may be secret.
 */
function open(path: string): readonly [bytes: AsyncIterable<Uint8Array>, source: string] {
  if (path === '-') return [process.stdin, 'stdin'];
  if (!isUrl(path)) return [createReadStream(path), path];
  const { origin, pathname } = new URL(path);
  return [download(path), `${origin}${pathname}`];
}

async function readManifest(path: string, what: string): Promise<ManifestText> {
  if (path === '-' && process.stdin.isTTY) writeStory(`reading ${what} from standard input (end with Ctrl-D)`);
  const [bytes, source] = open(path);
  const decoded = await decodeManifest(bytes, source).catch((cause: unknown) => {
    throw new UsageError({
      what: `${what} ${source} cannot be read: ${messageOf(cause)}`,
      unchanged: 'nothing was started',
      cause,
    });
  });
  if ('problem' in decoded) throw explainProblems([{ source }], [decoded.problem]);
  return { text: decoded.text, source };
}

/** The manifests of a command. `fleet` is undefined if they describe one cluster and no Fleet. */
export type ReadManifests = {
  readonly manifests: readonly [ClusterManifest, ...ClusterManifest[]];
  readonly fleet?: DesiredFleet;
  readonly missing: readonly MissingInput[];
};

/** Reads and parses the manifests of `plan` and `apply`, and warns of the files that it skips. `source` names the files in messages. */
export async function readClusters(
  { filename: paths, recursive, cluster }: FileFlags,
  needed: SecretsNeeded = 'all',
): Promise<ReadManifests & { readonly source: string }> {
  const files = await readManifests({ paths, recursive: recursive === true });
  const skipped = await findSkippedFiles(
    paths.flatMap(expandPath),
    files.map(({ source }) => source),
    recursive === true,
  );
  for (const same of Map.groupBy(skipped, ({ remedy }) => remedy).values()) {
    const others = same.length === 1 ? '' : ` (like ${counted(same.length - 1, 'other file')})`;
    writeWarning(printable(`${same[0]?.source} ${same[0]?.why}${others}; ${same[0]?.remedy}`));
  }
  return { ...(await parseOrExplain(files, cluster, skipped, needed)), source: nameFiles(files) };
}

/** @throws InvalidManifestError if an apply would remove something that may only be missing from the input */
export async function checkMissingInput(read: ReadManifests): Promise<void> {
  if (read.missing.length === 0) return;
  const { withTemporal } = await import('../with-temporal.ts');
  const { refuseDoubtfulRemovals } = await import('../../client/change/refuse-removals.ts');
  await withTemporal((session) => refuseDoubtfulRemovals(session, read));
}

/** Renders the templates of ClusterClasses. Loads the code for helm only if there are some. */
export const renderTemplates: RenderTemplates = async (jobs) => (await import('./render-templates.ts')).renderWithHelm(jobs);

/**
 * Parses manifests and prints warnings to stderr. With `only`, returns the manifest of that cluster as if it were alone.
 * @throws InvalidManifestError after printing all problems; UsageError if there is no cluster of that name
 */
export async function parseOrExplain(
  files: readonly ManifestText[],
  only?: string,
  skipped: readonly MissingInput[] = [],
  needed: SecretsNeeded = 'all',
): Promise<ReadManifests> {
  const readReference = referencesOf(files, await fetchStored(files, needed));
  const strict = await parseFiles(files, renderTemplates, { skipped, readReference });
  const mayLack = !strict.ok && files.some(({ text }) => text.includes('${')) && (await mayLackSecrets(needed));
  const result = mayLack ? await parseFiles(files, renderTemplates, { skipped, readReference: withStandIns(readReference) }) : strict;
  if (!result.ok) throw explainProblems(files, result.problems);
  tellWarnings(result.warnings);
  const [first, ...more] = result.manifests.filter(({ cluster }) => only === undefined || cluster.name === only);
  if (first === undefined) {
    throw new UsageError({ what: `there is no Cluster "${only}" in ${nameFiles(files)}`, unchanged: 'nothing was started' });
  }
  return { manifests: [first, ...more], missing: result.missing, ...defined({ fleet: only === undefined ? result.fleet : undefined }) };
}

export function tellWarnings(warnings: readonly ManifestProblem[]): void {
  const colors = colorsFor(process.stderr);
  if (warnings.length > 0) writeStory(`${colors.yellow('Warnings')}\n${renderProblems(warnings, colors)}`);
}

type Named = Pick<ManifestText, 'source'>;

/** Returns a short name for a list of manifest files, for example "prod.yaml" or "prod.yaml and 2 more files". */
export function nameFiles([first, ...more]: readonly Named[]): string {
  const others = more.length === 0 ? '' : ` and ${counted(more.length, 'more file')}`;
  return `${first?.source ?? ''}${others}`;
}

/** Prints all problems of a manifest, and returns an error with their number. */
export function explainProblems(files: readonly Named[], problems: readonly ManifestProblem[]): InvalidManifestError {
  writeProblem(renderProblems(problems, colorsFor(process.stderr)));
  return new InvalidManifestError({
    what: `${nameFiles(files)} ${files.length === 1 ? 'has' : 'have'} ${counted(problems.length, 'error')}`,
    unchanged: 'nothing was started',
    next: ['fix the problems listed above, then run the command again'],
  });
}
