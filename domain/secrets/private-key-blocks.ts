/** Placeholder for a removed private key. */
const REMOVED = '[removed: private key]';

const BEGIN = /-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----/;
const END = /-----END [A-Z0-9 ]*PRIVATE KEY-----/;

/** Patterns for the base64 body of a private key that is written on one line, with escaped line ends. */
const BODY_BEFORE = /(?<![A-Za-z0-9+/= ])(?:\\+[nr]|[A-Za-z0-9+/= ])+$/;
const BODY_AFTER = /^(?:\\+[nr]|[A-Za-z0-9+/= ])+/;

/** True if a line looks like part of a PEM key's body, with or without a log prefix. Any other line ends a key without END line. */
function isKeyBody(line: string): boolean {
  const text = line.trim();
  return /^[A-Za-z0-9+/=]*$/.test(text) || /[A-Za-z0-9+/=]{20}/.test(text) || /^(?:Proc-Type|DEK-Info):/.test(text);
}

/**
 * Returns a function that removes PEM private keys from text, line by line; it returns undefined for a line inside a key. Output is
 * often cut to its last lines, so a block without its BEGIN or END line also counts as a key.
 */
export function createPrivateKeyFilter(): (line: string) => string | undefined {
  let inside = false;

  const filter = (line: string): string | undefined => {
    if (inside) {
      const end = END.exec(line);
      if (end !== null) {
        inside = false;
        const rest = line.slice(end.index + end[0].length);
        return rest === '' ? undefined : filter(rest);
      }
      if (isKeyBody(line)) return undefined;
      inside = false;
    }
    const begin = BEGIN.exec(line);
    const end = END.exec(line);
    if (end !== null && (begin === null || end.index < begin.index)) {
      const before = line.slice(0, end.index).replace(BODY_BEFORE, '');
      return `${before}${REMOVED}${filter(line.slice(end.index + end[0].length)) ?? ''}`;
    }
    if (begin === null) return line;
    const before = line.slice(0, begin.index);
    const after = line.slice(begin.index + begin[0].length);
    if (END.test(after)) {
      inside = true;
      return `${before}${REMOVED}${filter(after) ?? ''}`;
    }
    const rest = after.replace(BODY_AFTER, '');
    // If other text follows the base64 on this line, as in JSON with escaped line ends, the private key was truncated and ends there.
    inside = rest === '';
    return `${before}${REMOVED}${rest}`;
  };

  return filter;
}

/** Returns the text without private keys, including keys whose BEGIN or END line is missing. */
export function removePrivateKeys(text: string): string {
  const filter = createPrivateKeyFilter();
  const kept: string[] = [];
  for (const line of text.split('\n')) {
    if (END.test(line) && !BEGIN.test(line)) {
      // This END line of a private key has no BEGIN line, so the preceding base64 lines are the key's body and are removed too.
      while (kept.length > 0 && /^\s*[A-Za-z0-9+/=]+\s*$/.test(kept.at(-1) ?? '')) {
        kept.pop();
      }
    }
    const shown = filter(line);
    if (shown !== undefined) kept.push(shown);
  }
  return kept.join('\n');
}
