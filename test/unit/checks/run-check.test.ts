import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream, existsSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, test } from 'vitest';
import { runCheck } from '../../run-check.mjs';
import { scratchOfFile } from '../../scratch.ts';

/** Tests how the runner behind `npm test` decides whether a program that it started has passed. */

const checkout = fileURLToPath(new URL('../../..', import.meta.url));
const root = scratchOfFile();
beforeAll(() => {
  symlinkSync(join(checkout, 'node_modules'), join(root, 'node_modules'));
});

const hour = 3_600_000;
const limits = (more = {}) => ({ root, deadline: Date.now() + hour, silentMs: hour, write: () => undefined, ...more });
const shell = (script: string) => ({ name: 'it', command: ['sh', '-c', script, 'sh'] });

describe('a check that the test runner starts', () => {
  test.each([
    ['exit 0', { passed: 1, failed: 0, note: '' }],
    ['exit 3', { passed: 0, failed: 1, note: 'exit code 3' }],
    ['kill -9 $$', { passed: 0, failed: 1, note: 'ended by SIGKILL' }],
  ])('the test runner reports the outcome of the script "%s"', async (script, expected) => {
    expect(await runCheck(shell(script), limits())).toMatchObject(expected);
  });

  test("the test runner shows the beginning of a failed check's output", async () => {
    expect(await runCheck(shell('echo; echo one; echo two >&2; exit 1'), limits())).toMatchObject({
      failures: expect.arrayContaining(['one', 'two']),
    });
  });

  test("if a check's program does not exist, the test runner fails the check and names the program", async () => {
    const result = await runCheck({ name: 'it', command: ['no-such-program'] }, limits());
    expect(result).toMatchObject({ failed: 1, note: expect.stringContaining('no-such-program') });
  });

  test('the test runner kills a check and all its processes if it prints nothing for too long', async () => {
    // The named pipe ends only when every process that holds it open has exited, which shows that child processes were stopped too.
    const pipe = join(root, 'pipe');
    execFileSync('mkfifo', [pipe]);
    const held = createReadStream(pipe).resume();
    const released = once(held, 'end');
    const result = await runCheck(shell(`sleep 600 > ${pipe} & wait`), limits({ silentMs: 500 }));
    expect(result).toMatchObject({ passed: 0, failed: 1, note: 'stopped: it hung, and wrote nothing for 0.5 s' });
    await released;
  });

  test('the test runner fails a check without starting it if the time limit is used up', async () => {
    const result = await runCheck(shell(`touch ${join(root, 'ran')}`), limits({ deadline: Date.now() - 1 }));
    expect(result).toMatchObject({ passed: 0, failed: 1, note: 'not run: the time for all checks was used up' });
    expect(existsSync(join(root, 'ran'))).toBe(false);
  });
});

const count = (statuses: readonly string[], wanted: string) => statuses.filter((status) => status === wanted).length;

/** Simulates a Vitest run and its retry of failed files. Both arguments give the test results of each file. */
function testRun(first: Readonly<Record<string, readonly string[]>>, second: Readonly<Record<string, readonly string[]>> = {}) {
  const folder = mkdtempSync(join(root, 'run-'));
  const report = join(folder, 'report.json');
  const write = (name: string, files: Readonly<Record<string, readonly string[]>>) => {
    const tallies = Object.entries(files).map(([file, statuses]) => [
      file,
      { passed: count(statuses, 'passed'), failed: count(statuses, 'failed'), skipped: 0 },
    ]);
    writeFileSync(join(folder, name), JSON.stringify({ files: Object.fromEntries(tallies), failures: [] }));
  };
  write('first', first);
  write('second', second);
  const script = `cd ${folder}; echo "$*" >> ran; if [ $# = 0 ]; then mv first report.json; else mv second report.json; fi; ! grep -q '"failed":1' report.json`;
  return {
    check: { ...shell(script), report, repeats: true },
    ran: () => execFileSync('cat', [join(folder, 'ran')], { encoding: 'utf8' }),
  };
}

describe("the test runner's repetition of a test file that has failed", () => {
  test('the test runner repeats a failed file, counts the second result, and names the file in the totals', async () => {
    const { check, ran } = testRun({ 'a.ts': ['passed', 'passed'], 'b.ts': ['passed', 'failed'] }, { 'b.ts': ['passed', 'passed'] });
    expect(await runCheck(check, limits())).toMatchObject({ passed: 4, failed: 0, note: 'repeated: b.ts (passed then)' });
    expect(ran()).toBe('\nb.ts\n');
  });

  test('the test runner does not run a failed file a third time', async () => {
    const { check, ran } = testRun({ 'a.ts': ['passed'], 'b.ts': ['failed'] }, { 'b.ts': ['failed'] });
    expect(await runCheck(check, limits())).toMatchObject({ passed: 1, failed: 1, note: 'exit code 1, repeated: b.ts (failed again)' });
    expect(ran()).toBe('\nb.ts\n');
  });

  test.each([
    ['does not happen in a check that has repetitions turned off', { repeats: false }, ['b.ts']],
    ['does not happen if many files fail', {}, ['b.ts', 'c.ts', 'd.ts', 'e.ts']],
  ])('the repetition of a failed test file %s', async (_, more, failing) => {
    const { check, ran } = testRun({ 'a.ts': ['passed'], ...Object.fromEntries(failing.map((file) => [file, ['failed']])) });
    expect(await runCheck({ ...check, ...more }, limits())).toMatchObject({ passed: 1, failed: failing.length, note: 'exit code 1' });
    expect(ran()).toBe('\n');
  });

  test("the test runner keeps a file's first result if its second run reports nothing", async () => {
    const { check } = testRun({ 'a.ts': ['passed'], 'b.ts': ['failed'] }, {});
    expect(await runCheck(check, limits())).toMatchObject({ passed: 1, failed: 1 });
  });
});
