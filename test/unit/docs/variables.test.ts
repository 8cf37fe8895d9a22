import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { variables } from '../../../api/environment.mjs';

const root = new URL('../../../', import.meta.url);

test('api/environment.mjs lists every environment variable that the source uses', () => {
  const files = globSync('{api,domain,stored,workflows,activities,simulator,workers,cli,client,config,setup,packaging}/**/*.{ts,mjs}', {
    cwd: root,
  });
  expect(files.length).toBeGreaterThan(500);
  const named = files.flatMap((file) => readFileSync(new URL(file, root), 'utf8').match(/\bSLIPWAY_[A-Z_]+/g) ?? []);
  expect([...new Set(named)].filter((name) => !Object.hasOwn(variables, name))).toEqual([]);
});
