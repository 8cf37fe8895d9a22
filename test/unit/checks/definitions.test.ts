import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { operationVerbs } from '../../../domain/state/operation-kinds.ts';

const checkout = join(import.meta.dirname, '../../..');
const read = (file: string): string => readFileSync(join(checkout, file), 'utf8');
const unindented = (text: string): string => text.replaceAll(/^ +/gm, '');

test("no source compares an operation's verb with a name, because a new kind would be missing there", () => {
  const comparison = new RegExp(`verb [!=]== '(${operationVerbs.join('|')})'|switch \\([\\w.]*verb\\)`);
  const sources = globSync('{domain,workflows,activities,workers,client,cli}/**/*.ts', { cwd: checkout });
  expect(sources).toContain('domain/state/operation-kinds.ts');
  expect(sources.filter((file) => comparison.test(read(file)))).toEqual([]);
});

test.for([
  ["### A step of a cluster's workflow", 'domain/steps/addon-steps.ts'],
  ['### An operation', 'domain/state/operation-kinds.ts'],
] as const)('the example under "%s" in CONTRIBUTING.md is in %s', ([heading, file]) => {
  const [, example = 'no example'] = /```ts\n(.*?)```/s.exec(read('CONTRIBUTING.md').split(heading)[1] ?? '') ?? [];
  expect(unindented(read(file))).toContain(unindented(example));
});
