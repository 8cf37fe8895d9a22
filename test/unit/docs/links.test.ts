import { existsSync, globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const root = new URL('../../../', import.meta.url);
const pages = globSync('{*.md,docs/**/*.md}', { cwd: root });
const read = (path: string): string => readFileSync(new URL(path, root), 'utf8').replaceAll(/^```.*?^```/gms, '');

/** Returns the anchors that GitHub makes from a page's headings. The second of two equal headings ends with -1. */
const anchorsOf = (path: string): readonly string[] => {
  const found: string[] = [];
  for (const [, title = ''] of read(path).matchAll(/^#+ (.+)$/gm)) {
    const anchor = title
      .toLowerCase()
      .replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1')
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-');
    const before = found.filter(
      (each) => each === anchor || (each.startsWith(`${anchor}-`) && /^\d+$/.test(each.slice(anchor.length + 1))),
    ).length;
    found.push(before === 0 ? anchor : `${anchor}-${before}`);
  }
  return found;
};

const isThere = (page: string, link: string): boolean => {
  const [path = '', anchor] = link.split('#');
  const target = path === '' ? page : new URL(path, new URL(page, 'file:///')).pathname.slice(1);
  return existsSync(new URL(target, root)) && (anchor === undefined || anchorsOf(target).includes(anchor));
};

test.for(pages)('every link in %s has a target', (page) => {
  const links = [...read(page).matchAll(/\]\(([^)\s]+)\)/g)].map(([, link = '']) => link).filter((link) => !/^[a-z]+:/.test(link));
  expect(links.filter((link) => !isThere(page, link))).toEqual([]);
});

test('every documentation page that the source code refers to exists', () => {
  const files = globSync(
    '{api,domain,stored,workflows,activities,simulator,workers,cli,client,config,setup,examples,test}/**/*.{ts,mjs,yaml}',
    {
      cwd: root,
    },
  );
  const named = files.flatMap((file) =>
    [...readFileSync(new URL(file, root), 'utf8').matchAll(/\bdocs\/[\w/-]+\.md\b(#[\w-]+)?/g)].map(([link]) => link),
  );
  expect([...new Set(named)].filter((link) => !isThere('README.md', link))).toEqual([]);
});
