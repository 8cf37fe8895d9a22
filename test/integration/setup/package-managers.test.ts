import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { installDebianPackages } from '../../../setup/apt.mjs';
import { installPackages } from '../../../setup/npm-packages.mjs';
import { exitCodes } from '../../../setup/problems.mjs';
import { fakePrograms } from '../../fake-programs.ts';
import { scratchOfTest } from '../../scratch.ts';

afterEach(() => void vi.unstubAllEnvs());

test.for([
  ['npm', 'npm error code ENOTFOUND', { code: exitCodes.registry }],
  ['npm', 'npm error code EACCES', { code: exitCodes.step }],
  ['apt-get', 'E: Failed to fetch a package', { code: exitCodes.registry }],
  ['apt-get', 'E: dpkg was interrupted', { name: 'CommandError' }],
] as const)('if %s says "%s", set-up repeats that in an error like %j', async ([program, said, error]) => {
  const checkout = scratchOfTest();
  vi.stubEnv('PATH', fakePrograms({ [program]: `echo '${said}' >&2; exit 1` }).PATH);
  const task = { checkout, log: join(checkout, 'log'), packages: ['one'], detail: () => undefined };
  const installed = program === 'npm' ? installPackages(task) : installDebianPackages(task);
  await expect(installed).rejects.toMatchObject({ ...error, message: expect.stringContaining(said) });
});
