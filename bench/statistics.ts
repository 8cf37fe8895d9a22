/** Returns the median; for an even number of values the mean of the two in the middle, and NaN for none. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? Number.NaN) + (sorted[Math.ceil(middle)] ?? Number.NaN)) / 2;
}

export const formatSeconds = (seconds: number): string => `${seconds.toFixed(1)} s`;
export const formatShare = (share: number): string => `${(share * 100).toFixed(1)} %`;
