import { describe, expect, test } from 'vitest';
import type { ManifestProblem } from '../../../../api/read/manifest-problem.ts';
import { parseManifest } from '../../../../api/read/parse-manifest.ts';
import { edit, FULL } from './edit-manifest.ts';

export type BadValue = Pick<ManifestProblem, 'document' | 'path' | 'message' | 'expected'> & {
  /** Text that occurs once in the full manifest. */
  readonly find: string;
  /** Replacement; "«" marks the place where the problem is expected. */
  readonly replace: string;
  /** Expected reason; undefined: "Invalid value". */
  readonly reason?: ManifestProblem['reason'];
  /** Expected value as it is shown; undefined: none is shown. */
  readonly value?: string;
};

/** Tests that each change causes exactly one problem, which gives its place, the fault and the correct form. */
export const testBadValues = (title: string, cases: Readonly<Record<string, BadValue>>, manifest = FULL): void => {
  describe(`bad ${title}`, () => {
    test.for(Object.entries(cases))('%s', ([, { find, replace, reason = 'Invalid value', ...rest }]) => {
      const { text, line, column } = edit(manifest, find, replace);
      const result = parseManifest(text);
      const problems = result.ok ? [] : result.problems.map(({ kind: _kind, name: _name, ...shown }) => shown);
      expect(problems).toEqual([{ ...rest, reason, line, column }]);
    });
  });
};
