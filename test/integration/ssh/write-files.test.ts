import { randomBytes } from 'node:crypto';
import { chmod, mkdir, readdir, readFile, stat, symlink, writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import type { CommandRunner, RemoteFile } from '../../../activities/seams/command-runner.ts';
import { WriteFilesError } from '../../../activities/ssh/command-errors.ts';
import { scratchOfTest } from '../../scratch.ts';
import { runnerFor, serverOfTest } from './connect.ts';
import type { InProcessServer } from './in-process-server.ts';

const owner = `${userInfo().uid}:${userInfo().gid}`;
let server: InProcessServer;
let runner: CommandRunner;
let folder: string;

beforeEach(async () => {
  folder = scratchOfTest();
  server = await serverOfTest();
  runner = runnerFor(server);
});

function write(...files: readonly RemoteFile[]): Promise<void> {
  const owned = files.map((file) => ({ owner, ...file }));
  return runner.writeFiles(server.target, owned, { signal: new AbortController().signal, timeoutMs: 10_000 });
}

const modeOf = async (path: string): Promise<string> => ((await stat(path)).mode & 0o7777).toString(8);

describe('writing files to a Machine over SSH', () => {
  it('writing several files over SSH keeps their contents and modes, and creates their folders', async () => {
    const bytes = randomBytes(200_000);
    const [a, b, c] = [join(folder, 'new/deep/a'), join(folder, 'b'), join(folder, 'empty')];
    await write(
      { path: a, content: bytes, mode: '0600' },
      { path: b, content: 'text ü\n', mode: '0755' },
      { path: c, content: '', mode: '640' },
    );
    expect(bytes.equals(await readFile(a))).toBe(true);
    expect(await readFile(b, 'utf8')).toBe('text ü\n');
    expect(await readFile(c, 'utf8')).toBe('');
    expect([await modeOf(a), await modeOf(b), await modeOf(c)]).toEqual(['600', '755', '640']);
    expect(await modeOf(join(folder, 'new'))).toBe('755');
  });

  it('writing an existing file over SSH replaces the whole file and its mode', async () => {
    const path = join(folder, 'a');
    await writeFile(path, 'an older and longer text');
    await chmod(path, 0o644);
    const before = await stat(path);
    await write({ path, content: 'new', mode: '0600' });
    expect(await readFile(path, 'utf8')).toBe('new');
    expect(await modeOf(path)).toBe('600');
    expect((await stat(path)).ino).not.toBe(before.ino);
  });

  it('writing files over SSH accepts any file name', async () => {
    const names = ["it's", 'a "b" $HOME `id`', '-rf', 'tab\tand\nline', 'ü😀', '*', String.raw`back\slash`];
    await write(...names.map((name) => ({ path: join(folder, name), content: name, mode: '0600' })));
    expect((await readdir(folder)).toSorted()).toEqual(names.toSorted());
    for (const name of names) {
      expect(await readFile(join(folder, name), 'utf8')).toBe(name);
    }
  });

  it('a text is appended to a file over SSH only once, even if the request is repeated', async () => {
    const path = join(folder, 'a');
    const addition = { path, content: 'more\n', mode: '0600', append: true };
    await write(addition);
    await writeFile(path, 'first\n');
    for (let n = 0; n < 3; n += 1) {
      await write(addition);
    }
    expect(await readFile(path, 'utf8')).toBe('first\nmore\n');
    expect(await modeOf(path)).toBe('600');
  });

  it('two writes to the same path over SSH happen in order', async () => {
    const path = join(folder, 'a');
    const other = { path: join(folder, 'b'), content: 'b', mode: '0600' };
    await write({ path, content: 'one\n', mode: '0600' }, other, { path, content: 'two\n', mode: '0640', append: true });
    expect(await readFile(path, 'utf8')).toBe('one\ntwo\n');
    expect(await modeOf(path)).toBe('640');
  });

  it('writing files over SSH replaces a symbolic link with a file, and does not change its target', async () => {
    const [path, other] = [join(folder, 'link'), join(folder, 'other')];
    await writeFile(other, 'untouched');
    await symlink(other, path);
    await write({ path, content: 'new', mode: '0600' });
    expect(await readFile(path, 'utf8')).toBe('new');
    expect(await readFile(other, 'utf8')).toBe('untouched');
  });

  it('writing files over SSH names a file that cannot be written, and leaves no part of it', async () => {
    await mkdir(join(folder, 'folder'));
    const files = ['a', 'folder', 'c'].map((name) => ({ path: join(folder, name), content: 'canary', mode: '0600' }));
    const failure = await write(...files).catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(WriteFilesError);
    expect(failure).toMatchObject({ path: join(folder, 'folder'), isFinal: false });
    expect(String(failure)).toContain('it is a folder. 0 of the files were written');
    expect(String(failure)).not.toContain('canary');
    expect(await readdir(folder)).toEqual(['folder']);
  });

  it('writing files over SSH reports an owner that does not exist', async () => {
    const writing = write({ path: join(folder, 'a'), content: '', mode: '0600', owner: 'nobody-of-that-name' });
    await expect(writing).rejects.toThrow(/invalid user/);
    expect(await readdir(folder)).toEqual([]);
  });

  it('writing files over SSH opens no connection for an empty list', async () => {
    await write();
    expect(server.accepted()).toBe(0);
  });
});
