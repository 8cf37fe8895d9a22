import { appendFileSync, existsSync, fstatSync, mkdirSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { messageOf, UsageError } from '../client/errors.ts';
import { shellWord } from '../client/shell-word.ts';
import { runProgram } from '../config/run-program.mjs';
import { writeStory } from './terminal.ts';

/** A work tree with its index and its local list of excluded paths. Linked work trees share that list. */
type Checkout = { readonly root: string; readonly index: string; readonly exclude: string };

/**
 * Makes sure that Git will not track a file or folder that is about to get a secret. Call it before the command has any effect.
 * @param path undefined: the file to which the shell has redirected standard output, if there is one
 * @throws UsageError if Git tracks the path already, or cannot be made to ignore it
 */
export async function keepOutOfGit(path: string | undefined): Promise<void> {
  const named = path ?? findRedirection();
  if (named === undefined) return;
  const real = followLinks(named);
  const checkout = findCheckout(dirname(real));
  if (checkout === undefined) return;
  const name = relative(checkout.root, real);
  const refuse = (why: string, ...next: readonly string[]) =>
    new UsageError({
      what: `${named} would hold a secret, and ${why}`,
      where: `Git checkout ${checkout.root}`,
      unchanged: path === undefined ? 'nothing was written to it' : 'nothing was changed',
      next: ['name a file outside of the checkout', ...next],
    });
  if ((await askGit(checkout, ['ls-files', '--error-unmatch', '--', `:(literal)${name}`])) ?? isInIndex(checkout, name)) {
    throw refuse('Git tracks it', `or take it out of Git: git -C ${shellWord(checkout.root)} rm --cached -- ${shellWord(name)}`);
  }
  const isIgnored = () => askGit(checkout, ['check-ignore', '--quiet', '--', `./${name}`]);
  if (await isIgnored()) return;
  if (/[\r\n]/.test(name)) throw refuse('Git cannot exclude a name with a line break');
  const pattern = `/${name.replaceAll(/[\\*?[ ]/g, String.raw`\$&`)}`;
  const before = readIfAny(checkout.exclude).toString();
  const isNew = !before.split('\n').includes(pattern);
  try {
    mkdirSync(dirname(checkout.exclude), { recursive: true });
    if (isNew) appendFileSync(checkout.exclude, `${/[^\n]$/.test(before) ? '\n' : ''}${pattern}\n`);
  } catch (error) {
    throw refuse(`it cannot be excluded from Git: ${messageOf(error)}`, 'or add it to .gitignore');
  }
  if ((await isIgnored()) === false) throw refuse('a pattern with "!" makes Git track it', 'or add it to the end of .gitignore');
  if (isNew) writeStory(`added ${name} to ${checkout.exclude}, so that Git ignores its secret`);
}

/** Linux names the file behind standard output. Elsewhere, it is found if it lies in the current folder. */
function findRedirection(): string | undefined {
  const output = fstatSync(1);
  if (!output.isFile() || output.nlink === 0) return undefined;
  if (process.platform === 'linux') return followLinks('/proc/self/fd/1');
  return readdirSync('.').find((name) => {
    const { dev, ino } = statSync(name, { throwIfNoEntry: false }) ?? {};
    return dev === output.dev && ino === output.ino;
  });
}

/** Returns the real place of a path whose last parts need not exist. */
const followLinks = (path: string): string =>
  existsSync(path) || dirname(path) === path ? realpathSync.native(path) : join(followLinks(dirname(path)), basename(path));

function readIfAny(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch {
    return Buffer.alloc(0);
  }
}

/** Looks for `.git` itself, because git may not be installed where Slipway runs, as in a container with a mounted checkout. */
function findCheckout(root: string): Checkout | undefined {
  const dotGit = join(root, '.git');
  // In a linked work tree or a submodule, .git is a file that names the folder.
  const [, linked] = /^gitdir: (.+)/.exec(readIfAny(dotGit).toString()) ?? [];
  const own = linked === undefined ? dotGit : resolve(root, linked);
  if (!existsSync(join(own, 'HEAD'))) return dirname(root) === root ? undefined : findCheckout(dirname(root));
  const common = resolve(own, readIfAny(join(own, 'commondir')).toString().trim());
  return { root, index: join(own, 'index'), exclude: join(common, 'info', 'exclude') };
}

/** Returns git's yes or no; undefined if git is not installed or does not trust the checkout. */
async function askGit({ root }: Checkout, args: readonly string[]): Promise<boolean | undefined> {
  // A hook or a script may have variables that name another repository or change the meaning of paths.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^GIT_(?!CONFIG)/.test(name)));
  const { status } = await runProgram('git', args, { cwd: root, env, timeoutMs: 60_000 });
  return status === 0 || status === 1 ? status === 0 : undefined;
}

/** In Git's usual index, a path follows its length and ends with a zero byte. */
function isInIndex({ index }: Checkout, name: string): boolean {
  return readIfAny(index).includes(Buffer.concat([Buffer.of(Buffer.byteLength(name)), Buffer.from(`${name}\0`)]));
}
