/**
 * Characters that a terminal or browser would interpret instead of showing them: control characters and marks that
 * change the writing direction.
 */
const unprintable = /(?![\t\n])[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;

/**
 * Returns text from other sources, such as reasons and command output, without characters that a terminal interprets.
 * Keeps line breaks and tabs.
 */
export function printable(text: string): string {
  return text.replaceAll('\r\n', '\n').replaceAll(unprintable, (character) => `\\u{${character.charCodeAt(0).toString(16)}}`);
}

/** Returns text from other sources on one line, without characters that a terminal interprets, cut to `width` characters. */
export function printableLine(text: string, width = 200): string {
  const line = printable(text).replaceAll(/\s+/g, ' ').trim();
  return line.length > width ? `${line.slice(0, width - 1)}…` : line;
}

/** Like `printable`, for a cell or another part of a line. Keeps spaces, which may align it. */
export function printablePart(text: string): string {
  return printable(text).replaceAll(/[\t\n]+/g, ' ');
}

/** Escapes what `JSON.stringify` leaves of the characters that a terminal interprets. The value stays the same. */
export function printableJson(json: string): string {
  return json.replaceAll(unprintable, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Returns the first line of a message, without a final sentence that only announces the next lines ("Its last lines:"). */
export function firstLine(text: string): string {
  const [first = '', next] = text.trim().split('\n', 2);
  return next === undefined ? first : first.replace(/(?<=\.) [^.]*:$/, '');
}
