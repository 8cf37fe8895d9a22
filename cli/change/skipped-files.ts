import { createReadStream } from 'node:fs';
import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { decodeManifest } from '../../api/read/decode-manifest.ts';
import { skimText, type MissingInput } from '../../api/read/missing-input.ts';
import { findEncryption } from '../../api/validation/foreign-text.ts';
import { shellWord } from '../../client/shell-word.ts';

export const manifestName = /\.(json|ya?ml)$/;
/** Matches names such as app.YAML, app.yaml.gpg and app.yaml.j2. */
const nearlyManifestName = /\.(json|ya?ml)\b/i;
/** Matches hidden files, copies that editors leave, and the usual ways to switch a file off. */
const setAside = /^[.#]|~$|\.(bak|orig|old|disabled|off|example|sample|md)$|^(node_modules|lost\+found)$/i;

/** Largest number of skipped files and folders to look at, so that `-f .` stays fast in a large tree. */
const mostEntries = 3000;

type Reason = Pick<MissingInput, 'why' | 'remedy'>;
/** `reason` says why the CLI reads nothing in the folder. Undefined: it reads the folder's manifests. */
type Folder = { readonly path: string; readonly reason?: Reason | undefined };

const inSubfolder: Reason = { why: 'is in a subfolder, and was not read', remedy: 'add -R to read subfolders' };
const otherEnding: Reason = {
  why: 'does not end with .yaml, .yml or .json, and was not read',
  remedy: 'rename, decrypt or render it to a file with such an ending',
};
const unreadable: Reason = { why: 'cannot be read', remedy: 'repair its link or its permissions' };
const tooMany: Reason = { why: 'has too many other files to look for manifests in', remedy: 'keep the manifests in a folder of their own' };
const notCheckedOut: Reason = { why: 'is an empty submodule of Git', remedy: 'run: git submodule update --init --recursive' };
const behindLink = (path: string): Reason => ({ why: 'is behind a link, and was not read', remedy: `add -R -f ${shellWord(path)}` });

const resolveLinks = (path: string): Promise<string> => realpath(path).catch(() => path);

/**
 * Finds the files below the folders of -f that may hold manifests, but were not read.
 * @param read paths of the files that were read
 */
export async function findSkippedFiles(
  paths: readonly string[],
  read: readonly string[],
  recursive: boolean,
): Promise<readonly MissingInput[]> {
  const wasRead = new Set(await Promise.all(read.map(resolveLinks)));
  const seen = new Set(await Promise.all(paths.map(resolveLinks)));
  const folders: Folder[] = [];
  for (const path of new Set(paths)) if ((await stat(path).catch(() => undefined))?.isDirectory() === true) folders.push({ path });
  const skipped: MissingInput[] = [];
  // The loop also visits the folders that it adds.
  for (const { path, reason } of folders) {
    const entries = await readdir(path, { withFileTypes: true }).catch(() => void skipped.push({ source: path, ...unreadable }));
    if (entries?.length === 0 && (await isSubmodule(resolve(path)))) skipped.push({ source: path, ...notCheckedOut });
    for (const entry of (entries ?? []).filter(({ name }) => !setAside.test(name))) {
      const source = join(path, entry.name);
      const real = await resolveLinks(source);
      if (seen.has(real) || wasRead.has(real)) continue;
      if (seen.add(real).size > paths.length + mostEntries) return [...skipped, { source: path, ...tooMany }];
      const target = await stat(source).catch(() => void skipped.push({ source, ...unreadable }));
      if (target?.isDirectory() === true) {
        folders.push({ path: source, reason: entry.isSymbolicLink() ? behindLink(source) : recursive ? reason : (reason ?? inSubfolder) });
      }
      // app.yaml.gpg is not missing if app.yaml was read.
      if (target?.isFile() !== true || wasRead.has(await resolveLinks(source.replace(/\.\w+$/, '')))) continue;
      const content = await skimFile(source);
      if (content !== undefined) skipped.push({ source, ...content, ...((manifestName.test(source) ? reason : undefined) ?? otherEnding) });
    }
  }
  return skipped;
}

/** Returns what a file may hold; undefined if it is no manifest. */
async function skimFile(path: string): Promise<ReturnType<typeof skimText>> {
  const decoded = await decodeManifest(createReadStream(path), path).catch(() => undefined);
  const text = decoded !== undefined && 'text' in decoded ? decoded.text : undefined;
  const isNamedSo = nearlyManifestName.test(basename(path));
  if (text === undefined || findEncryption(text) !== undefined || /^\{\s*"data": "ENC\[/.test(text)) return isNamedSo ? {} : undefined;
  // Scripts and notes may quote a manifest, but do not begin like one.
  const firstLine = /^(?!#|---)\S.*/m.exec(text)?.[0] ?? '';
  return isNamedSo || /^(apiVersion:|kind:|\{)/.test(firstLine) ? skimText(text) : undefined;
}

/** Returns whether the .gitmodules of `above`, or of a folder above that, names this absolute path. */
async function isSubmodule(path: string, above = dirname(path)): Promise<boolean> {
  const modules = await readFile(join(above, '.gitmodules'), 'utf8').catch(() => '');
  if ([...modules.matchAll(/^\s*path\s*=\s*(.*\S)/gm)].some(([, named = '']) => resolve(above, named) === path)) return true;
  return above !== dirname(above) && isSubmodule(path, dirname(above));
}
