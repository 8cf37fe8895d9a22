import { cpSync, mkdirSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { hasCodeChangedSince } from '../../../cli/local/changed-code.ts';
import { scratchOfTest } from '../../scratch.ts';

const folders = ['activities', 'api', 'config', 'domain', 'simulator', 'stored', 'workers', 'workflows'];
let root: string;
let started: number;

beforeEach(() => {
  root = scratchOfTest();
  for (const folder of folders) {
    mkdirSync(join(root, folder, 'deeper'), { recursive: true });
    writeFileSync(join(root, folder, 'deeper', 'file.ts'), 'before');
  }
  started = Math.max(...folders.map((folder) => statSync(join(root, folder, 'deeper', 'file.ts')).ctimeMs));
});

/** Writes a file with a timestamp later than all earlier ones, despite the file system's limited resolution. */
async function later(write: () => void): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, 50));
  write();
}

test('source files that existed when the Temporal worker started do not count as changed code', async () => {
  expect(hasCodeChangedSince(root, started)).toBe(false);
  await later(() => writeFileSync(join(root, 'README.md'), 'no code'));
  expect(hasCodeChangedSince(root, started)).toBe(false);
});

test.each(folders)('a file written to %s/ after the Temporal worker started counts as changed code', async (folder) => {
  await later(() => writeFileSync(join(root, folder, 'deeper', 'file.ts'), 'after'));
  expect(hasCodeChangedSince(root, started)).toBe(true);
});

test('a package installed after the Temporal worker started counts as changed code, even if its files have an old date', async () => {
  await later(() => {
    cpSync(join(root, 'domain', 'deeper', 'file.ts'), join(root, 'domain', 'new.ts'));
    utimesSync(join(root, 'domain', 'new.ts'), new Date('1985-10-26'), new Date('1985-10-26'));
  });
  expect(hasCodeChangedSince(root, started)).toBe(true);
});
