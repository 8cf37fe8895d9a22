import type { MissingFile, SupportFile } from '../../domain/status/support.ts';
import type { Cleaner } from './clean-text.ts';

export type Findings = ReturnType<typeof createFindings>;

const maxCharacters = 2_000_000;

/** Collects the files of one part of a support bundle. Removes secrets from everything that is added. */
export function createFindings(clean: Cleaner) {
  const files: SupportFile[] = [];
  const missed: MissingFile[] = [];
  const missing = (path: string, reason: string): void => {
    missed.push({ path, reason: clean.text(reason).replaceAll(/\s+/g, ' ').slice(0, 500) });
  };
  const add = (path: string, content: string): void => {
    if (content.length > maxCharacters) missing(path, `the bundle has only the last ${maxCharacters} of its ${content.length} characters`);
    files.push({ path, content: content.slice(-maxCharacters) });
  };
  const json = (path: string, value: unknown): void => add(path, `${clean.json(value)}\n`);
  /** Returns the result of `look`. If it fails, lists `path` as missing from the support bundle, with the reason, and returns undefined. */
  const attempt = async <T>(path: string, look: () => Promise<T>): Promise<T | undefined> => {
    try {
      return await look();
    } catch (error) {
      missing(path, error instanceof Error ? error.message : String(error));
      return undefined;
    }
  };
  return {
    files,
    missed,
    missing,
    json,
    attempt,
    text: (path: string, content: string): void => add(path, clean.text(content)),
    attemptJson: (path: string, look: () => Promise<unknown>) => attempt(path, async () => json(path, await look())),
  };
}
