import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, onTestFinished } from 'vitest';

/** Creates a folder that is removed after this test. Works in `beforeEach` too. */
export const scratchOfTest = (): string => createFolder(onTestFinished);

/** Creates a folder that is removed after all tests of the file. Call it outside of tests and hooks. */
export const scratchOfFile = (): string => createFolder(afterAll);

function createFolder(atEnd: (remove: () => void) => void): string {
  const folder = mkdtempSync(join(tmpdir(), 'slipway-test-'));
  atEnd(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
