import { compareVersions } from '../../api/validation/versions.ts';
import { readVersion } from './minors.ts';

type Versioned = { readonly version: string };

/** Returns the oldest version in the list. Undefined: the list is empty. */
export function oldestVersion(list: readonly Versioned[]): string | undefined {
  return list
    .map(({ version }) => version)
    .reduce<string | undefined>((oldest, version) => (oldest === undefined ? version : older(oldest, version)), undefined);
}

/** Returns the newest version in the list. Undefined: the list is empty. */
export function newestVersion(list: readonly Versioned[]): string | undefined {
  return list
    .map(({ version }) => version)
    .reduce<string | undefined>(
      (newest, version) => (newest === undefined || older(newest, version) === newest ? version : newest),
      undefined,
    );
}

/** Returns the older of two versions, or the first if they are equal. */
export function older(a: string, b: string): string {
  // Equal version strings are not parsed, which saves time: most versions in a cluster are equal, and a plan compares them often.
  return a === b || compareVersions(readVersion(a), readVersion(b)) <= 0 ? a : b;
}
