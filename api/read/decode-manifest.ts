import { decodeText } from '../decode-text.mjs';
import { LIMITS } from '../limits.ts';
import type { Position } from './manifest-document.ts';
import type { ManifestProblem } from './manifest-problem.ts';
import { readUpTo } from './read-up-to.ts';
import { problemOfText } from './text-problem.ts';
import { findPacking } from '../validation/foreign-text.ts';
import type { Wrong } from '../validation/wrong.ts';
import { TOO_LARGE } from './yaml-documents.ts';

/** The text of a file, or why it cannot be read as text. */
type Decoded = { readonly text: string } | { readonly problem: ManifestProblem };

/** Largest size of a manifest file in bytes. It is twice the UTF-8 limit, because UTF-16 needs two bytes for each ASCII character. */
const FILE_BYTES = 2 * LIMITS.manifestBytes;

/**
 * Decodes a manifest file to text. Stops reading and refuses the file as soon as it exceeds the size limit.
 * @param source the file's name, for messages
 */
export const decodeManifest = async (bytes: AsyncIterable<Uint8Array>, source: string): Promise<Decoded> => {
  const read = await readUpTo(bytes, FILE_BYTES);
  if (read === undefined) return { problem: problemOfText({ source, wrong: TOO_LARGE }) };
  const packed = findPacking(read);
  if (packed !== undefined) return { problem: problemOfText({ source, wrong: packed }) };
  const text = decodeText(read);
  return isText(read) ? { text } : { problem: problemOfText({ source, position: findWrongCharacter(text), wrong: NOT_UTF8 }) };
};

/** False for invalid bytes, and for zeros, which UTF-16 without a byte order mark has. */
const isText = (bytes: Uint8Array): boolean => {
  try {
    return !decodeText(bytes, { fatal: true }).includes('\0');
  } catch {
    return false;
  }
};

/** Does not guess the file's encoding, because any of many code pages could fit. */
const NOT_UTF8: Wrong = { message: 'the file is not UTF-8: this character cannot be read', expected: 'save the file as UTF-8' };

const findWrongCharacter = (text: string): Position => {
  const [before = ''] = text.replace('\0', '\uFFFD').split('\uFFFD', 1);
  const lines = before.split('\n');
  return { line: lines.length, column: (lines.at(-1) ?? '').length + 1 };
};
