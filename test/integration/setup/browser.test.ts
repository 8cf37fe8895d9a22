import { knownReleases, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { findBrowser, requireInstallable, type BrowserFacts } from '../../../setup/browser.mjs';
import { parseSetupArguments } from '../../../setup/arguments.mjs';
import { scratchOfFile } from '../../scratch.ts';

const scratch = scratchOfFile();

function program(folder: string, name: string, mode = 0o755): string {
  const path = join(scratch, folder, name);
  mkdirSync(join(scratch, folder), { recursive: true });
  writeFileSync(path, '');
  chmodSync(path, mode);
  return path;
}

describe('choosing the browser for the Web UI tests', () => {
  const chrome = program('chrome', 'google-chrome');
  const chromium = program('chromium', 'chromium');
  program('file', 'chromium', 0o644);
  const inFolder = (name: string) => join(scratch, name);

  test.each<[string, NodeJS.ProcessEnv, string | undefined]>([
    ['finds no browser if PATH has none', { PATH: scratch }, undefined],
    ['finds no browser if PATH is not set', {}, undefined],
    ['prefers Chromium, even if Chrome comes first on PATH', { PATH: `${inFolder('chrome')}:${inFolder('chromium')}` }, chromium],
    ['uses Chrome if it is the only browser on PATH', { PATH: inFolder('chrome') }, chrome],
    ['ignores a file that is not executable', { PATH: inFolder('file') }, undefined],
    ['prefers the browser that SLIPWAY_TEST_BROWSER names', { PATH: inFolder('chromium'), SLIPWAY_TEST_BROWSER: chrome }, chrome],
    [
      'finds no browser if the path in SLIPWAY_TEST_BROWSER does not exist',
      { PATH: inFolder('chromium'), SLIPWAY_TEST_BROWSER: '/nowhere' },
      undefined,
    ],
  ])("the search for the Web UI tests' browser %s", (_, env, expected) => {
    expect(findBrowser(env, 'linux')).toBe(expected);
  });
});

describe('a missing browser', () => {
  const may: BrowserFacts = { root: true, debian: true, named: undefined };

  test('set-up can install a missing browser as root on Debian', () => {
    expect(() => requireInstallable(may)).not.toThrow();
  });

  test.each<[string, Partial<BrowserFacts>, RegExp, RegExp]>([
    ['a user without root is told what root can install', { root: false }, /only root may install/, /apt-get install chromium/],
    [
      'on a system other than Debian, the user is told to install Chromium or Chrome',
      { debian: false },
      /none on PATH/,
      /install Chromium or Google Chrome/,
    ],
    ['a wrong path in SLIPWAY_TEST_BROWSER is reported', { named: '/nowhere' }, /SLIPWAY_TEST_BROWSER names \/nowhere/, /correct it/],
  ])('set-up cannot install a missing browser: %s', (_, facts, what, next) => {
    const expected = { code: 18, message: expect.stringMatching(what), next: expect.arrayContaining([expect.stringMatching(next)]) };
    expect(() => requireInstallable({ ...may, ...facts })).toThrow(expect.objectContaining(expected));
  });
});

describe('whether set-up looks for a browser', () => {
  test.each<[readonly string[], NodeJS.ProcessEnv, boolean]>([
    [[], {}, false],
    [['--only', 'tools'], {}, false],
    [['--for-tests'], {}, false],
    [['--for-tests'], { SLIPWAY_TEST_FULL: '1' }, true],
    [['--only', 'tools', '--for-tests'], { SLIPWAY_TEST_FULL: '1' }, true],
    [['--only', 'browser'], {}, true],
  ])('with the arguments %j and the variables %j, set-up looks for a browser: %s', (argv, env, expected) => {
    expect(parseSetupArguments(argv, env).only.has('browser')).toBe(expected);
  });
});

test.each([
  [['--for-tests'], {}, [releaseBefore]],
  [['--for-tests'], { SLIPWAY_TEST_FULL: '1' }, knownReleases.slice(0, -1)],
  [['--for-tests', '--kubernetes-version', releaseBefore], {}, []],
  [['--for-tests', '--only', 'tools'], {}, []],
  [['--kubernetes-version', 'v1.35.12', '--kubernetes-version', 'v1.36.8'], {}, ['v1.36.8']],
])(
  'with the arguments %j and the variables %j, the extra Kubernetes versions for which set-up prepares machine images are %j',
  (argv, env, expected) => {
    expect(parseSetupArguments(argv, env).otherVersions).toEqual(expected);
  },
);
