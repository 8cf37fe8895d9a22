import { expect, test } from 'vitest';
import { renderTotals } from '../../totals.mjs';

const types = { name: 'types', passed: 1, failed: 0, ms: 8400, note: '', failures: [] };
const unit = {
  name: 'unit tests',
  passed: 3999,
  failed: 1,
  ms: 61_000,
  note: 'exit code 1',
  failures: ['test/unit/a.test.ts > it: expected 1 to be 2 (at test/unit/a.test.ts:3:1)'],
};
const e2e = { name: 'e2e tests', passed: 60, failed: 0, ms: 480_000, note: 'a note', failures: [] };

test('the test runner prints a line for each check, its failures, and the sum in the last line', () => {
  expect(renderTotals([types, unit, e2e], { isPart: false })).toEqual({
    ok: false,
    text: `
ok     types                    1 passed    0 failed     8 s
FAILED unit tests            3999 passed    1 failed    61 s  exit code 1
ok     e2e tests               60 passed    0 failed   480 s  a note

test/unit/a.test.ts > it: expected 1 to be 2 (at test/unit/a.test.ts:3:1)

4060 passed, 1 failed
`,
  });
});

test("the test runner's summary names the checks if only some were run", () => {
  expect(renderTotals([types], { isPart: true })).toMatchObject({
    ok: true,
    text: expect.stringMatching(/\nonly: types\n\n1 passed, 0 failed\n$/),
  });
});

test('the test runner fails if no check has the given name', () => {
  expect(renderTotals([], { isPart: true })).toMatchObject({ ok: false, text: expect.stringContaining('only: nothing has such a name') });
});

test('the test runner prints only the first of many failures, each cut to a few lines', () => {
  const failures = Array.from({ length: 40 }, (_, index) => `${index} ${'long '.repeat(400)}`);
  const { text } = renderTotals([{ ...unit, failed: 40, failures }], { isPart: false });
  expect(text).toContain('\n0 long long');
  expect(text).toContain('\nand 35 more, above\n\n3999 passed, 40 failed\n');
  expect(text.length).toBeLessThan(2000);
});
