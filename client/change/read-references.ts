import { readFileSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { decodeText } from '../../api/decode-text.mjs';
import { LIMITS } from '../../api/limits.ts';
import { fieldOfSecret, type ReadReference } from '../../api/read/fill-references.ts';
import { textAt, type ManifestDocument } from '../../api/read/manifest-document.ts';
import type { Wrong } from '../../api/validation/wrong.ts';
import { messageOf } from '../errors.ts';

type Sources = {
  readonly variables: Readonly<Record<string, string | undefined>>;
  /** How to supply a variable that is missing. */
  readonly advise: (variable: string) => string;
  /** Returns the folder in which the paths of a manifest's file begin, or why it may read no file. */
  readonly folderOf: (source: string) => string | Wrong;
  /** Is called once for each object and each variable or file that it reads, because the manifest may be a stranger's. */
  readonly tell: (notice: string) => void;
  /** The secrets that the manifest has left in the store, by their IDs. */
  readonly stored?: ReadonlyMap<string, string> | undefined;
};

const notStored: Wrong = {
  reason: 'Required value',
  message: 'the secret of this reference cannot be read from the store',
  expected: 'write the value itself. Only the command line reads such references, and only while their cluster exists',
};

/** Returns a reader of this computer's variables and files for the references of manifests. */
export function referenceReader({ variables, advise, folderOf, tell, stored }: Sources): ReadReference {
  const told = new Set<string>();
  const tellOnce = (document: ManifestDocument, what: string): void => {
    const notice = `${textAt(document, ['kind'])}/${textAt(document, ['metadata', 'name'])} reads ${what}`;
    if (!told.has(notice)) tell(notice);
    told.add(notice);
  };
  return (reference, document, path) => {
    if ('stored' in reference) {
      const text = stored?.get(reference.stored);
      if (text === undefined) return notStored;
      tellOnce(document, `a stored secret of cluster ${reference.stored.split('/')[0]}`);
      return fieldOfSecret(text, reference.field);
    }
    if ('file' in reference) {
      const folder = folderOf((document.originOf?.(path).document ?? document).source ?? '');
      if (typeof folder !== 'string') return folder;
      const file = resolve(folder, reference.file.replace(/^~(?=\/)/, homedir));
      const text = readText(file);
      if (typeof text === 'string') tellOnce(document, `the file ${file}`);
      return text;
    }
    const { variable, fallback } = reference;
    const value = Object.hasOwn(variables, variable) ? variables[variable] : undefined;
    if (value !== undefined && value.trim() !== '') {
      tellOnce(document, `the variable ${variable}`);
      return value;
    }
    const message = `the variable ${variable} is ${value === undefined ? 'not set' : 'empty'}`;
    return fallback || { reason: 'Required value', message, expected: advise(variable) };
  };
}

/** Returns a file's text. A single line loses its line end, which editors and `echo` add to a token. */
function readText(file: string): string | Wrong {
  const refuse = (why: string): Wrong => ({
    reason: 'Required value',
    message: `the file ${file} ${why}`,
    expected: 'write the value into that file as text, or correct the path',
  });
  try {
    const found = statSync(file, { throwIfNoEntry: false });
    if (found === undefined) return refuse('does not exist');
    if (!found.isFile() || found.size > LIMITS.manifestBytes) return refuse('is not a regular file of at most 2 MiB');
    const text = decodeText(readFileSync(file), { fatal: true });
    return text.trim() === '' ? refuse('is empty') : text.replace(/^([^\r\n]*)\r?\n$/, '$1');
  } catch (error) {
    return refuse(`cannot be read: ${messageOf(error)}`);
  }
}
