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
  const encoding = findEncoding(read);
  try {
    return { text: new TextDecoder(encoding, { fatal: true }).decode(read) };
  } catch {
    return { problem: problemOfText({ source, position: findWrongByte(read, encoding), wrong: describeEncoding(encoding) }) };
  }
};

/**
 * Describes a file that is not valid in its encoding. Does not guess the encoding, because any of many code pages could
 * fit.
 */
const describeEncoding = (encoding: Encoding): Wrong => ({
  message: `the file is not ${encoding === 'utf-8' ? 'UTF-8' : 'valid UTF-16'}: this character cannot be read`,
  expected: 'save the file as UTF-8',
});

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/**
 * Detects a file's encoding as the YAML specification does: UTF-16 if it starts with a UTF-16 byte order mark or one of its first two bytes
 * is 0, else UTF-8. Windows PowerShell writes UTF-16.
 */
const findEncoding = ([first, second]: Uint8Array): Encoding => {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || (first === 0 && second !== 0) ? 'utf-16be' : 'utf-8';
};

/** Finds the first byte that is invalid in the file's encoding. Uses binary search, because TextDecoder does not report the position. */
const findWrongByte = (bytes: Uint8Array, encoding: Encoding): Position => {
  let [good, bad] = [0, bytes.length];
  while (bad - good > 1) {
    const middle = Math.floor((good + bad) / 2);
    // A character that is cut off at the end of the prefix does not count as invalid.
    if (isGood(bytes.subarray(0, middle), encoding)) good = middle;
    else bad = middle;
  }
  const before = new TextDecoder(encoding).decode(bytes.subarray(0, good), { stream: true }).split('\n');
  return { line: before.length, column: (before.at(-1) ?? '').length + 1 };
};

const isGood = (bytes: Uint8Array, encoding: Encoding): boolean => {
  try {
    new TextDecoder(encoding, { fatal: true }).decode(bytes, { stream: true });
    return true;
  } catch {
    return false;
  }
};
