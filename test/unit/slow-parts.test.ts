import { globSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { slowParts } from '../slow-parts.mjs';

const files = globSync('test/{full,workflow/full,workflow/fault-matrix,workflow/stories}/**/*.test.ts', {
  cwd: join(import.meta.dirname, '../..'),
});
const paths = Object.values(slowParts).flat();

test('each slow test file is in exactly one part', () => {
  expect(files.filter((file) => paths.filter((path) => file.startsWith(path)).length !== 1)).toEqual([]);
});

test('each path of a part has tests', () => {
  expect(paths.filter((path) => !path.startsWith('test/e2e/') && !files.some((file) => file.startsWith(path)))).toEqual([]);
});
