import { describe, expect, test } from 'vitest';
import { isInstalled } from '../../../node-image/setup/npm-packages.mjs';

const locked = {
  packages: {
    '': { version: '0.0.1' },
    'node_modules/yaml': { version: '2.9.1', integrity: 'sha512-a' },
    'node_modules/binding-darwin': { version: '1.0.0', integrity: 'sha512-b', optional: true },
  },
};
const yaml = { 'node_modules/yaml': { version: '2.9.1', integrity: 'sha512-a' } };

describe('whether the npm packages are installed', () => {
  test.each([
    ['all are installed, except an optional one for another system', { packages: yaml }, true],
    ['one more package is installed than the lock file has', { packages: { ...yaml, 'node_modules/extra': { version: '1.0.0' } } }, true],
    ['nothing is installed', {}, false],
    ['one has another version', { packages: { 'node_modules/yaml': { version: '2.9.0', integrity: 'sha512-a' } } }, false],
    ['one has other content', { packages: { 'node_modules/yaml': { version: '2.9.1', integrity: 'sha512-z' } } }, false],
    [
      'an optional one has another version',
      { packages: { ...yaml, 'node_modules/binding-darwin': { version: '0.9.0', integrity: 'sha512-b' } } },
      false,
    ],
  ])('are judged against the lock file if %s: %o', (_, installed, expected) => {
    expect(isInstalled(locked, installed)).toBe(expected);
  });
});
