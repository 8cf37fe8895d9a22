/** Returns the number of edits that turn one word into the other: insert, delete, replace, or swap two neighbours. */
const distance = (a: string, b: string): number => {
  let [before, previous]: [readonly number[], readonly number[]] = [[], Array.from({ length: b.length + 1 }, (_, j) => j)];
  for (let i = 1; i <= a.length; i += 1) {
    const row = [i];
    for (let j = 1; j <= b.length; j += 1) {
      const replace = (previous[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const swapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1] ? (before[j - 2] ?? 0) + 1 : Infinity;
      row.push(Math.min((row[j - 1] ?? 0) + 1, (previous[j] ?? 0) + 1, replace, swapped));
    }
    [before, previous] = [previous, row];
  }
  return previous[b.length] ?? 0;
};

/** Returns the known word that is closest to a mistyped word, ignoring case; undefined if none is close enough. */
export const findNearest = (
  word: string,
  known: readonly string[],
  maxEdits = Math.max(1, Math.floor(word.length / 4)),
): string | undefined => {
  if (word.length > 64) return undefined;
  const ranked = known.map((name) => ({ name, edits: distance(word.toLowerCase(), name.toLowerCase()) })).sort((a, b) => a.edits - b.edits);
  const best = ranked[0];
  return best !== undefined && best.edits <= maxEdits ? best.name : undefined;
};

/** Returns advice for a name that is none of `names`. */
export const choose = (name: string, names: readonly string[]): string => {
  const nearest = findNearest(name, names);
  if (nearest !== undefined) return `did you mean ${nearest}?`;
  return names.length === 0 ? 'leave it out' : `use one of ${names.join(', ')}`;
};
