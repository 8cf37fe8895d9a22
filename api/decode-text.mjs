// @ts-check

/**
 * Decodes a file that a user has named: as UTF-16 if its byte order mark says so, as Windows PowerShell writes it, and otherwise as UTF-8.
 * The text has no mark.
 * @param {Uint8Array} bytes
 * @param {{fatal?: boolean}} [options] `fatal` throws a TypeError for invalid bytes, which otherwise become U+FFFD
 */
export function decodeText(bytes, options) {
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.subarray(0, 2).toHex()] ?? 'utf-8';
  return new TextDecoder(encoding, options).decode(bytes);
}
