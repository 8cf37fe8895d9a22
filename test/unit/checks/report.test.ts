import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { runCheck } from '../../run-check.mjs';
import { scratchOfFile } from '../../scratch.ts';
import { readReport } from '../../vitest-report.mjs';

/** Runs Vitest as `npm test` does, on tests that must not count as passed. */

const reporter = fileURLToPath(new URL('../../vitest-report.mjs', import.meta.url));
const root = scratchOfFile();
symlinkSync(fileURLToPath(new URL('../../../node_modules', import.meta.url)), join(root, 'node_modules'));

async function runTests(name: string, files: Readonly<Record<string, string>>) {
  const folder = join(root, name);
  mkdirSync(folder);
  const report = join(folder, 'report.json');
  for (const [file, body] of Object.entries(files)) {
    writeFileSync(join(folder, `${file}.test.js`), `import { expect, test } from 'vitest';\n${body}\n`);
  }
  const command = ['vitest', 'run', '--root', folder, '--no-isolate', '--maxWorkers=1', `--reporter=${reporter}`];
  const result = await runCheck(
    { name, command, report },
    { root, deadline: Date.now() + 3_600_000, silentMs: 3_600_000, write: () => undefined },
  );
  return { result, files: readReport(report)?.files };
}

test('the test runner counts skipped tests, files without tests and files that cannot be loaded as failed', async () => {
  const { result, files } = await runTests('mixed', {
    passing: "test('a', () => {}); test('b', () => {});",
    failing: "test('a', () => {}); test('b', () => expect(1).toBe(2));",
    skipping: "test('a', () => {}); test.skip('b', () => {});",
    'to-do': "test('a', () => {}); test.todo('b');",
    empty: '',
    broken: "throw new Error('no');",
    alone: "test('a', () => {}); test.only('b', () => {});",
    'no-golden-file': "test('a', () => expect('x').toMatchFileSnapshot('./missing.txt'));",
  });
  expect(files).toEqual({
    'passing.test.js': { passed: 2, failed: 0, skipped: 0 },
    'failing.test.js': { passed: 1, failed: 1, skipped: 0 },
    'skipping.test.js': { passed: 1, failed: 1, skipped: 1 },
    'to-do.test.js': { passed: 1, failed: 1, skipped: 1 },
    'empty.test.js': { passed: 0, failed: 1, skipped: 0 },
    'broken.test.js': { passed: 0, failed: 1, skipped: 0 },
    'alone.test.js': { passed: 0, failed: expect.any(Number), skipped: expect.any(Number) },
    'no-golden-file.test.js': { passed: 0, failed: 1, skipped: 0 },
  });
  expect(result).toMatchObject({ passed: 5, note: expect.stringContaining('exit code 1') });
  expect(result.failures).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/^failing\.test\.js > b: expected 1 to be 2 .*\(at .*failing\.test\.js:2:\d+\)$/),
      expect.stringMatching(/^broken\.test\.js: no/),
      'skipping.test.js > b: it was skipped, which counts as a failure',
    ]),
  );
});

test('an error outside of tests fails a run whose tests have passed', async () => {
  const late = "test('a', () => { setTimeout(() => { throw new Error('late'); }); return new Promise((done) => setTimeout(done, 50)); });";
  expect((await runTests('late', { late })).result).toMatchObject({
    passed: 1,
    failed: 1,
    failures: [expect.stringMatching(/^outside of tests, while late\.test\.js ran: late \(at .*late\.test\.js:2:\d+\)+$/)],
  });
});

test('the test runner does not use the report of an earlier run for a run that has written none', async () => {
  const report = join(root, 'old.json');
  writeFileSync(report, JSON.stringify({ files: { 'a.ts': { passed: 1, failed: 0, skipped: 0 } }, failures: [] }));
  const limits = { root, deadline: Date.now() + 3_600_000, silentMs: 3_600_000, write: () => undefined };
  expect(await runCheck({ name: 'it', command: ['true'], report }, limits)).toMatchObject({
    passed: 0,
    failed: 1,
    note: 'no report was written',
  });
});
