import { mkdir, rename, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test, vi } from 'vitest';
import { createSoftwareFiles } from '../../../activities/hosts/software-files.ts';
import type { Software } from '../../../api/versions.mjs';
import { findSoftwareFiles, nameSoftwareFile, sha256File } from '../../../config/software-files.mjs';
import { scratchOfTest } from '../../scratch.ts';

const version = 'v1.37.3';
const [amd64, arm64] = [
  { version, architecture: 'amd64' },
  { version, architecture: 'arm64' },
];

function open() {
  const folder = scratchOfTest();
  const write = async (software: Software): Promise<string> => {
    await writeFile(join(folder, 'new'), `for ${software.architecture}`);
    const path = join(folder, await nameSoftwareFile(software, join(folder, 'new')));
    await rename(join(folder, 'new'), path);
    return path;
  };
  const setUp = vi.fn<(flags: readonly string[]) => Promise<string | undefined>>(async () => 'error: Go is not installed');
  return {
    folder,
    write,
    setUp,
    software: createSoftwareFiles({
      folder,
      findFiles: findSoftwareFiles,
      digestOf: sha256File,
      programsOf: (each) => join(folder, each),
      setUp,
    }),
  };
}

test('software files that were copied to the worker serve hosts of both architectures without set-up', async () => {
  const { write, setUp, software } = open();
  for (const each of [amd64, arm64]) await write(each);
  expect(software.has(version)).toBe(true);
  for (const each of [amd64, arm64]) {
    const read = await (await software.open(each)).files[0]?.open();
    expect(read && (await text(read()))).toBe(`for ${each.architecture}`);
  }
  expect(setUp).not.toHaveBeenCalled();
});

test('a version is missing until it has a software file, or an older Slipway has set it up', async () => {
  const { folder, software } = open();
  expect(software.has(version)).toBe(false);
  await mkdir(join(folder, version));
  expect(software.has(version)).toBe(true);
});

test('set-up writes a missing software file once for all hosts, and its error reaches the user', async () => {
  const { write, setUp, software } = open();
  await expect(software.open(arm64)).rejects.toThrow(/--arch arm64\nSet-up said: error: Go is not installed$/);
  setUp.mockClear().mockImplementation(async () => void (await write(arm64)));
  await Promise.all([software.open(arm64), software.open(arm64)]);
  expect(setUp.mock.calls).toEqual([[['--only', 'hosts', '--kubernetes-version', version, '--arch', 'arm64']]]);
});

test('a software file that was cut short is refused, also after it has been used', async () => {
  const { write, software } = open();
  const path = await write(amd64);
  await software.open(amd64);
  await truncate(path, 3);
  await expect(software.open(amd64)).rejects.toThrow(`${path} does not match the checksum in its name`);
});
