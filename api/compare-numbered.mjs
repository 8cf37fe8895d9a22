// @ts-check

/**
 * Compares versions such as "1.9.7" and "1.25.0", or "rc.2" and "rc.11": negative if `a` is older.
 * Uses the collation that Node.js has, because workflows compare versions too, and a library would enlarge their bundle.
 * @param {string} a
 * @param {string} b
 */
export const compareNumbered = (a, b) => a.localeCompare(b, 'en', { numeric: true });
