/** A period of time in epoch milliseconds. */
export type Span = { readonly start: number; readonly end: number };

/**
 * Returns the critical path: the chain of time spans that determined an operation's duration, oldest first. It is estimated from start and
 * end times, because the history does not record dependencies.
 */
export function criticalPath<T extends Span>(spans: readonly T[]): readonly T[] {
  const path: T[] = [];
  let current = latest(spans);
  while (current !== undefined) {
    path.unshift(current);
    const { start } = current;
    // Requires a strictly earlier start, because a time span of length zero could otherwise precede itself and the loop would never end.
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
