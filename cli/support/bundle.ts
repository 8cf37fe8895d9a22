import { scrub } from '../../domain/secrets/scrub.ts';
import type { MissingFile, SupportFile } from '../../domain/status/support.ts';

/** Collects the files of a support bundle. Removes secrets from everything that is added. */
export class Bundle {
  readonly #files = new Map<string, string>();
  readonly #missing: MissingFile[] = [];

  add({ path, content }: SupportFile): void {
    if (isInside(path)) this.#files.set(path, scrub(content));
    else this.miss(path, 'its file name points outside the bundle');
  }

  miss(path: string, reason: string): void {
    this.#missing.push({ path, reason: scrub(reason) });
  }

  /** Returns the support bundle's files sorted by path. */
  files(): readonly SupportFile[] {
    return [...this.#files].map(([path, content]) => ({ path, content })).toSorted((a, b) => (a.path < b.path ? -1 : 1));
  }

  missing(): readonly MissingFile[] {
    return this.#missing;
  }
}

/**
 * Returns whether a path stays inside the bundle. Workers name the files, and unpacking the archive must not write
 * elsewhere.
 */
function isInside(path: string): boolean {
  return /^[\w.-]+(?:\/[\w.-]+)*$/.test(path) && !path.split('/').some((part) => /^\.+$/.test(part));
}
