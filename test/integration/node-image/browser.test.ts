import { knownReleases, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { findBrowser, requireInstallable, type BrowserFacts } from '../../../node-image/setup/browser.mjs';
import { parseSetupArguments } from '../../../node-image/setup/arguments.mjs';
import { scratchOfFile } from '../../scratch.ts';

const scratch = scratchOfFile();

function program(folder: string, name: string, mode = 0o755): string {
  const path = join(scratch, folder, name);
  mkdirSync(join(scratch, folder), { recursive: true });
  writeFileSync(path, '');
  chmodSync(path, mode);
  return path;
}

describe('which browser set-up uses', () => {
  const chrome = program('chrome', 'google-chrome');
  const chromium = program('chromium', 'chromium');
  program('file', 'chromium', 0o644);
  const inFolder = (name: string) => join(scratch, name);

  test.each<[string, NodeJS.ProcessEnv, string | undefined]>([
    ['none if PATH has no browser', { PATH: scratch }, undefined],
    ['none if PATH is not set', {}, undefined],
    ['Chromium before Chrome, in any order of PATH', { PATH: `${inFolder('chrome')}:${inFolder('chromium')}` }, chromium],
    ['Chrome', { PATH: inFolder('chrome') }, chrome],
    ['not a file that is not executable', { PATH: inFolder('file') }, undefined],
    ['the one that the variable names', { PATH: inFolder('chromium'), SLIPWAY_TEST_BROWSER: chrome }, chrome],
    ['none if the named one is missing', { PATH: inFolder('chromium'), SLIPWAY_TEST_BROWSER: '/nowhere' }, undefined],
  ])('%s', (_, env, expected) => {
    expect(findBrowser(env, 'linux')).toBe(expected);
  });
});

describe('a missing browser', () => {
  const may: BrowserFacts = { root: true, debian: true, named: undefined };

  test('can be installed by root on Debian', () => {
    expect(() => requireInstallable(may)).not.toThrow();
  });

  test.each<[string, Partial<BrowserFacts>, RegExp, RegExp]>([
    ['a user without root is told what root can install', { root: false }, /only root may install/, /apt-get install chromium/],
    ['on another system the user is told to install one', { debian: false }, /none on PATH/, /install Chromium or Google Chrome/],
    ['a wrong path in the variable is reported', { named: '/nowhere' }, /SLIPWAY_TEST_BROWSER names \/nowhere/, /correct it/],
  ])('%s', (_, facts, what, next) => {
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
  ])('with the arguments %j and the variables %j, it looks for one: %s', (argv, env, expected) => {
    expect(parseSetupArguments(argv, env).only.has('browser')).toBe(expected);
  });
});

test.each([
  [['--for-tests'], {}, [releaseBefore]],
  [['--for-tests'], { SLIPWAY_TEST_FULL: '1' }, knownReleases.slice(0, -1)],
  [['--for-tests', '--kubernetes-version', releaseBefore], {}, []],
  [['--for-tests', '--only', 'tools'], {}, []],
  [['--kubernetes-version', 'v1.35.12', '--kubernetes-version', 'v1.36.8'], {}, ['v1.36.8']],
])('set-up with the arguments %j and the variables %j also prepares machine images of the versions %j', (argv, env, expected) => {
  expect(parseSetupArguments(argv, env).otherVersions).toEqual(expected);
});
