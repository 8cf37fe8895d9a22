import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { z } from 'zod';
import type { SavedState } from './simulator.ts';

/** Schema of the simulator's saved state. Checks only the outer fields. */
const shape = z.object({
  schemaVersion: z.literal(1),
  now: z.number(),
  clusters: z.array(z.looseObject({ uid: z.string(), name: z.string(), at: z.number(), machines: z.array(z.looseObject({})) })),
  deleted: z.array(z.string()),
});

const savedState = z.custom<SavedState>((value) => shape.safeParse(value).success);

/**
 * Reads the saved state, or returns undefined if there is none. @throws Error if the file was not written by a
 * simulator of this version
 */
export function readState(path: string): SavedState | undefined {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
  const parsed = savedState.safeParse(JSON.parse(text));
  if (parsed.success) return parsed.data;
  throw new Error(
    `${path} is not a state file of this simulator version. Nothing was started. Move the file away to start without simulated clusters.`,
  );
}

/** Writes a file atomically, and makes it accessible only to its owner. */
export function writePrivately(path: string, content: string): void {
  const temporary = `${path}.${process.pid}`;
  writeFileSync(temporary, `${content}\n`, { mode: 0o600 });
  renameSync(temporary, path);
}
