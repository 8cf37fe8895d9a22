/**
 * Converts a time of the Kubernetes API ("2026-12-20T10:00:00Z") to epoch milliseconds. Takes half the time of
 * `Date.parse`, which matters for all Pods of a cluster.
 */
export function parseTime(text: string): number {
  if (text.length !== 20 || !text.endsWith('Z')) return Date.parse(text);
  return Date.UTC(
    digits(text, 0) * 100 + digits(text, 2),
    digits(text, 5) - 1,
    digits(text, 8),
    digits(text, 11),
    digits(text, 14),
    digits(text, 17),
  );
}

function digits(text: string, at: number): number {
  return (text.charCodeAt(at) - 48) * 10 + text.charCodeAt(at + 1) - 48;
}
