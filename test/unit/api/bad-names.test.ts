import { describe, expect, test } from 'vitest';
import { edit, FULL } from './support/edit-manifest.ts';
import { parseGood, problemsIn } from './support/parse-good.ts';

const withTemplate = (name: string): string => FULL.replaceAll('full-cp-machine', name);

describe('names of objects', () => {
  const WRONG = {
    document: 1,
    message: 'must be a DNS-1123 label',
    expected: 'use lower case letters, digits and "-", beginning and ending with a letter or digit, such as "demo-1"',
  };

  const NAMES = ['Full', 'full_a', '-full', 'full-', 'fu..ll', 'fu.ll', 'füll', 'ful l', '""', 'full/a', '"full\\n"'];
  test.for(NAMES)("a manifest's object may not have the name %s", (name) => {
    const { text, line, column } = edit(FULL, 'metadata:\n  name: full\n', `metadata:\n  name: «${name}\n`);
    const about = problemsIn(text).filter(({ path }) => path === 'metadata.name');
    expect(about).toMatchObject([{ ...WRONG, line, column }]);
  });

  test('names of templates may have up to 253 characters, as in Kubernetes', () => {
    const name = `payments.${'n'.repeat(66)}`;
    expect(parseGood(withTemplate(name)).cluster).toEqual(parseGood(FULL).cluster);
    expect(parseGood(withTemplate(name.padEnd(253, 'n'))).cluster).toEqual(parseGood(FULL).cluster);
    expect(problemsIn(withTemplate(name.padEnd(254, 'n')))).toContainEqual(
      expect.objectContaining({ path: 'metadata.name', message: 'must be a DNS-1123 subdomain of at most 253 characters' }),
    );
  });

  test.for([
    ['Cluster', 'metadata:\n  name: full\n', 50],
    ['KubeadmControlPlane', 'metadata:\n  name: full-cp\n', 57],
    ['MachineDeployment', 'metadata:\n  name: full-md\n', 51],
  ] as const)("the name of a %s is limited in length, to leave room for the suffix of its Machines' names", ([, find, max]) => {
    const reasonsFor = (length: number): readonly string[] => {
      const problems = problemsIn(edit(FULL, find, `metadata:\n  name: «${'n'.repeat(length)}\n`).text);
      return problems.filter(({ path }) => path === 'metadata.name').map(({ reason }) => reason);
    };
    expect(reasonsFor(max)).not.toContain('Too long');
    expect(reasonsFor(max + 1)).toContain('Too long');
  });
});
