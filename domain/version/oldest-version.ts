import { compareVersions } from '../../api/validation/versions.ts';
import { readVersion } from './minors.ts';

type Versioned = { readonly version: string };

export function oldestVersion(list: readonly Versioned[]): string | undefined {
  return sorted(list)[0];
}

export function newestVersion(list: readonly Versioned[]): string | undefined {
  return sorted(list).at(-1);
}

function sorted(list: readonly Versioned[]): readonly string[] {
  return [...new Set(list.map(({ version }) => version))].toSorted((a, b) => compareVersions(readVersion(a), readVersion(b)));
}

export function isOlder(a: string, b: string): boolean {
  // Equal version strings are not parsed, which saves time: most versions in a cluster are equal, and a plan compares them often.
  return a !== b && compareVersions(readVersion(a), readVersion(b)) < 0;
}
