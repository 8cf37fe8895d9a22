import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseSetupArguments } from '../../../setup/arguments.mjs';
import { findPostgresql, requirePostgresqlInstallable } from '../../../setup/postgresql.mjs';
import { temporaryDirectory } from '../store/temporary-directory.ts';

test('set-up uses the PostgreSQL server on PATH, else the newest installed one, and never a client alone', async () => {
  const root = await temporaryDirectory();
  const programs = { own: ['initdb', 'postgres'], '9': ['initdb', 'postgres'], '15': ['initdb', 'postgres'], '17': ['psql'] };
  for (const [folder, names] of Object.entries(programs)) {
    await mkdir(join(root, folder, 'bin'), { recursive: true });
    for (const name of names) await writeFile(join(root, folder, 'bin', name), '', { mode: 0o755 });
  }
  expect(findPostgresql({ PATH: join(root, 'own', 'bin') }, [root])).toBe(join(root, 'own', 'bin'));
  expect(findPostgresql({ PATH: join(root, '17', 'bin') }, [join(root, 'none'), root])).toBe(join(root, '15', 'bin'));
  expect(findPostgresql({}, [])).toBeUndefined();
});

test('set-up requires PostgreSQL only if it prepares for the tests', () => {
  expect(parseSetupArguments([], {}).only.has('postgresql')).toBe(false);
  expect(parseSetupArguments(['--for-tests'], {}).only.has('postgresql')).toBe(true);
});

test.each([
  [{ root: false, apt: true }, 'sudo apt-get install postgresql'],
  [{ root: true, apt: false }, 'put its initdb on PATH'],
])('if set-up cannot install PostgreSQL itself (host: %j), the error suggests %j', (facts, next) => {
  const expected = { code: 19, next: expect.arrayContaining([expect.stringContaining(next)]) };
  expect(() => requirePostgresqlInstallable(facts)).toThrow(expect.objectContaining(expected));
});
