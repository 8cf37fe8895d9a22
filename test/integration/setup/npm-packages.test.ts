import { describe, expect, test } from 'vitest';
import { isInstalled } from '../../../setup/npm-packages.mjs';

const locked = {
  packages: {
    '': { version: '0.0.1' },
    'node_modules/yaml': { version: '2.9.1', integrity: 'sha512-a' },
    'node_modules/binding-darwin': { version: '1.0.0', integrity: 'sha512-b', optional: true },
  },
};
const yaml = { 'node_modules/yaml': { version: '2.9.1', integrity: 'sha512-a' } };

describe("set-up's comparison of the installed npm packages with the lock file", () => {
  test.each([
    ['passes if only an optional package for another system is missing', { packages: yaml }, true],
    ['passes if an extra package is installed', { packages: { ...yaml, 'node_modules/extra': { version: '1.0.0' } } }, true],
    ['fails if nothing is installed', {}, false],
    ['fails if a package has another version', { packages: { 'node_modules/yaml': { version: '2.9.0', integrity: 'sha512-a' } } }, false],
    [
      'fails if a package has another integrity hash',
      { packages: { 'node_modules/yaml': { version: '2.9.1', integrity: 'sha512-z' } } },
      false,
    ],
    [
      'fails if an optional package has another version',
      { packages: { ...yaml, 'node_modules/binding-darwin': { version: '0.9.0', integrity: 'sha512-b' } } },
      false,
    ],
  ])('the check of the installed npm packages against the lock file %s', (_, installed, expected) => {
    expect(isInstalled(locked, installed)).toBe(expected);
  });
});
