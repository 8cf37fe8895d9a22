import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { keepOutOfGit } from '../../../cli/keep-out-of-git.ts';
import { localHome, prepareHome } from '../../../client/local/home.ts';
import { scratchOfTest } from '../../scratch.ts';
import { capture } from '../../unit/cli/support/capture.ts';
import { slipwayIn } from '../../unit/cli/support/run-slipway.ts';

const env = { PATH: process.env['PATH'], GIT_CONFIG_GLOBAL: '/dev/null' };
const git = (cwd: string, ...args: readonly string[]): string =>
  execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...args], { cwd, env, encoding: 'utf8', stdio: 'pipe' });
const untracked = (cwd: string): string => git(cwd, 'status', '--porcelain', '--untracked-files=all');

let [outside, repository] = ['', ''];
let said = { text: () => '' };

beforeEach(() => {
  outside = scratchOfTest();
  repository = join(outside, 'repository');
  git(outside, 'init', '--template=', repository);
  writeFileSync(join(repository, 'tracked'), '');
  git(repository, 'add', '.');
  git(repository, 'commit', '-m', 'first');
  said = capture(process.stderr);
});
afterEach(() => void vi.unstubAllEnvs());

async function writeSecret(path: string): Promise<void> {
  await keepOutOfGit(path);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, 'secret');
}

describe.for(['with', 'without'])('%s git installed', (how) => {
  beforeEach(() => void vi.stubEnv('PATH', how === 'with' ? env.PATH : outside));

  test.for(['prod.kubeconfig', 'new/folder/keys.json', '#a [b] *? \\ ü ', '!a', ':a'])(
    'excludes %j once, and no other file',
    async (name) => {
      writeFileSync(join(repository, 'other'), '');
      await writeSecret(join(repository, name));
      await writeSecret(join(repository, name));
      expect(untracked(repository)).toBe('?? other\n');
      expect(said.text()).toBe(`added ${name} to ${repository}/.git/info/exclude, so that Git ignores its secret\n`);
    },
  );

  test('excludes a file in a linked work tree, behind a link, and in a repository inside another', async () => {
    const [tree, inner] = [join(outside, 'tree'), join(repository, 'inner')];
    git(repository, 'worktree', 'add', tree);
    git(repository, 'clone', '--separate-git-dir', join(outside, 'inner.git'), '.', inner);
    symlinkSync(tree, join(outside, 'link'));
    for (const path of [join(tree, 'a'), join(outside, 'link', 'b'), join(inner, 'c')]) await writeSecret(path);
    expect([untracked(tree), untracked(inner)]).toEqual(['', '']);
  });

  test('refuses a tracked file, also if it is ignored or behind a link', async () => {
    writeFileSync(join(repository, '.gitignore'), 'tracked\n');
    symlinkSync(join(repository, 'tracked'), join(outside, 'link'));
    for (const path of [join(repository, 'tracked'), join(outside, 'link')]) {
      await expect(keepOutOfGit(path)).rejects.toThrow('Git tracks it');
    }
  });

  test("keeps the user's last pattern, which has no line end", async () => {
    mkdirSync(join(repository, '.git/info'));
    appendFileSync(join(repository, '.git/info/exclude'), '*.own');
    await writeSecret(join(repository, 'a'));
    expect(readFileSync(join(repository, '.git/info/exclude'), 'utf8')).toBe('*.own\n/a\n');
  });
});

test('says nothing of a file that is ignored or outside, and refuses one that .gitignore takes back', async () => {
  writeFileSync(join(repository, '.gitignore'), '*.key\n!*.json\n');
  for (const path of [join(repository, 'a.key'), join(outside, 'a')]) await writeSecret(path);
  expect(said.text()).toBe('');
  await expect(keepOutOfGit(join(repository, 'keys.json'))).rejects.toThrow('a pattern with "!"');
});

test('Git ignores a SLIPWAY_HOME inside a checkout', () => {
  const home = localHome({ SLIPWAY_HOME: join(repository, 'home') });
  prepareHome(home);
  writeFileSync(home.database, '');
  expect(untracked(repository)).toBe('');
});

test.for(['backup key export -f', 'backup open prod -f', 'store key generate -f', 'support-bundle prod -f'])(
  '"%s" refuses a path that Git tracks, before any effect',
  async (command) => {
    const path = join(repository, 'tracked');
    rmSync(path);
    const { code, stderr } = await slipwayIn(join(outside, 'home'))([...command.split(' '), path]);
    expect([code, stderr, existsSync(path)]).toEqual([2, expect.stringContaining('Git tracks it'), false]);
  },
);

test('a command refuses to print secrets into a tracked file', () => {
  const file = openSync(join(repository, 'tracked'), 'w');
  const bin = join(import.meta.dirname, '../../../cli/bin.mjs');
  const { status, stderr } = spawnSync(process.execPath, [bin, 'backup', 'export', 'prod', '--namespace', 'a'], {
    env: { ...env, SLIPWAY_HOME: join(outside, 'home') },
    stdio: ['ignore', file, 'pipe'],
  });
  closeSync(file);
  expect([status, String(stderr)]).toEqual([2, expect.stringContaining('Git tracks it')]);
});
