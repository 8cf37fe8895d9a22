/** A period of time in epoch milliseconds. */
export type Span = { readonly start: number; readonly end: number };

/**
 * Returns the critical path: the time spans that determined an operation's total duration, in the order in which they ran. Starts with the
 * span that ended last, and goes back each time to the last one that ended before it began. This is an estimate, because a history contains
 * times but not dependencies.
 */
export function criticalPath<T extends Span>(spans: readonly T[]): readonly T[] {
  const path: T[] = [];
  let current = latest(spans);
  while (current !== undefined) {
    path.unshift(current);
    const { start } = current;
    // The preceding span must start strictly earlier than the current one, or spans of length zero would make this loop endless.
    current = latest(spans.filter((span) => span.end <= start && span.start < start));
  }
  return path;
}

/** Returns the time span that ended last. On a tie, returns the longest. */
function latest<T extends Span>(spans: readonly T[]): T | undefined {
  return spans.reduce<T | undefined>((best, span) => {
    if (best === undefined || span.end > best.end) return span;
    return span.end === best.end && span.start < best.start ? span : best;
  }, undefined);
}
