/**
 * Errors of etcdutl and bbolt that mean that a backup's snapshot is damaged. A SHA-256 mismatch is not listed: Slipway checked the hash
 * while reading the backup, so only the local copy can be damaged.
 */
const corruption = [
  /snapshot file integrity check failed/,
  /error during bucket key iteration/,
  /assertion failed: Page expected to be/,
  /failed to get all reachable pages/,
  /invalid freelist page/,
  /invalid page type/,
  /Error: (invalid database|version mismatch|checksum error)/,
] as const;

/** Returns the line in which etcdutl gives its error, without log lines and stack trace. */
export function reasonOfEtcdutl(stderr: string): string | undefined {
  return /^(?:Error|panic|fatal error): .*$/m.exec(stderr)?.[0].trim();
}

/**
 * Returns whether an error means that the snapshot is damaged. Unknown errors count as problems of this host, because
 * marking a good backup as damaged is worse than repeating a check.
 */
export function isCorruption(reason: string): boolean {
  return corruption.some((pattern) => pattern.test(reason));
}
