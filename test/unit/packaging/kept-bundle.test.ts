import { renameSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { readBundle, workflowsBundle, writeBundle } from '../../../packaging/kept-bundle.mjs';
import { scratchOfTest } from '../../scratch.ts';

let root: string;
let source: string;

beforeEach(() => {
  root = scratchOfTest();
  source = join(root, 'main.ts');
  writeFileSync(source, 'one');
  writeBundle(root, workflowsBundle, { modules: [source], code: 'bundled' });
});

it('the cached workflow bundle is used while its modules are unchanged', () => {
  expect(readBundle(root, workflowsBundle)?.code).toBe('bundled');
});

it('the cached workflow bundle is used if only the timestamp of a module has changed', () => {
  utimesSync(source, 1, 1);
  expect(readBundle(root, workflowsBundle)?.code).toBe('bundled');
});

it('the cached workflow bundle is not used after a module has changed', () => {
  writeFileSync(source, 'two');
  utimesSync(source, 1, 1);
  expect(readBundle(root, workflowsBundle)).toBeUndefined();
});

it.each([
  ['a module is gone', () => source],
  ['it does not exist', () => join(root, 'node_modules')],
])('the cached workflow bundle is not used if %s', (_, path) => {
  rmSync(path(), { recursive: true });
  expect(readBundle(root, workflowsBundle)).toBeUndefined();
});

it('the cached workflow bundle is not used if node_modules links to another checkout', () => {
  renameSync(join(root, 'node_modules'), join(root, 'elsewhere'));
  symlinkSync(join(root, 'elsewhere'), join(root, 'node_modules'));
  expect(readBundle(root, workflowsBundle)).toBeUndefined();
});
