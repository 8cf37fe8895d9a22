import * as fc from 'fast-check';
import { expect, test } from 'vitest';

/**
 * Defines one property test for each rule, all on the same random scenarios. For a broken rule, fast-check finds a short counterexample.
 * @param findBroken returns the rules that a scenario breaks
 */
export function testRules<Story>(
  rules: readonly string[],
  stories: fc.Arbitrary<Story>,
  findBroken: (story: Story) => ReadonlySet<string>,
  runs: { readonly numRuns: number; readonly seed?: number },
): void {
  const parameters = { seed: Date.now() % 2 ** 31, ...runs };
  const broken = new Set<string>();
  const collect = fc.property(stories, (story) => findBroken(story).forEach((rule) => broken.add(rule)));
  let collected: Promise<void> | undefined;
  const collectOnce = () => (collected ??= fc.assert(collect, parameters));

  test('no sequence of events throws an error', () => expect(collectOnce()).resolves.toBeUndefined());

  test.each(rules)('%s', async (rule) => {
    await collectOnce();
    const check = fc.property(stories, (story) => !findBroken(story).has(rule));
    if (broken.has(rule)) await fc.assert(check, parameters);
    expect(broken).not.toContain(rule);
  });
}
