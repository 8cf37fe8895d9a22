import * as fc from 'fast-check';
import { expect, test } from 'vitest';

/** Returns the counterexample that fast-check found, with its seed; an empty text if there is none. */
export function findCounterexample<T>(check: fc.IProperty<T>, parameters: fc.Parameters<T>): string {
  return fc.defaultReportMessage(fc.check(check, parameters)) ?? '';
}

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
  const error = findCounterexample(collect, parameters);

  test('no sequence of events throws an error', () => expect(error).toBe(''));

  test.each(rules)('%s', (rule) => {
    const check = fc.property(stories, (story) => !findBroken(story).has(rule));
    expect(broken.has(rule) ? findCounterexample(check, parameters) : '').toBe('');
  });
}
