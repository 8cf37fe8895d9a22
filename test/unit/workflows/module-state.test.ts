import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

/**
 * All workflows of a worker share one copy of each module (packaging/workflow-code.mjs). A value that one workflow
 * stored there would be visible to others, and missing in a replay.
 */
const folders = ['workflows', 'domain'] as const;

/** Finds variables and collections at the top level of a module that can change. */
const mutable = /^(?:export )?(?:let|var) .*|^(?:export )?const \w+(?:: (?!Readonly)[^=]+)? = new (?:Map|Set|WeakMap|WeakSet)\b.*/gm;

function declarations(text: string): readonly string[] {
  return [...text.matchAll(mutable)].map(([line]) => line);
}

test.each([
  ['let last = 0;'],
  ['export let last: string | undefined;'],
  ['const seen = new Set<string>();'],
  ['const known: Map<string, number> = new Map();'],
])('the check for state in workflow modules finds the mutable declaration %s', (line) => {
  expect(declarations(`import { a } from './a.ts';\n${line}\n`)).toEqual([line]);
});

test.each(folders)('no module in %s has mutable state', (folder) => {
  const root = fileURLToPath(new URL(`../../../${folder}/`, import.meta.url));
  const files = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));
  expect(files.length).toBeGreaterThan(0);
  expect(files.flatMap((file) => declarations(readFileSync(`${root}${file}`, 'utf8')).map((line) => `${folder}/${file}: ${line}`))).toEqual(
    [],
  );
});
