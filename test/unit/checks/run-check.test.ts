import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream, existsSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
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

test.each([
  { files: [{ passed: 2, failed: 0, skipped: 0 }], code: 0, expected: { passed: 2, failed: 0, note: '' } },
  { files: [{ passed: 2, failed: 1, skipped: 0 }], code: 1, expected: { passed: 2, failed: 1, note: 'exit code 1' } },
  { files: [{ passed: 2, failed: 0, skipped: 0 }], code: 1, expected: { passed: 2, failed: 1, note: 'exit code 1' } },
  { files: [], code: 0, expected: { passed: 0, failed: 1, note: 'no test was found' } },
])('tests run once, and the report $files with exit code $code counts as $expected', async ({ files, code, expected }) => {
  const folder = mkdtempSync(join(root, 'run-'));
  writeFileSync(join(folder, 'result'), JSON.stringify({ files: Object.fromEntries(files.entries()), failures: [] }));
  const program = shell(`cd ${folder}; echo ran >> runs; cp result "$SLIPWAY_TEST_REPORT"; exit ${code}`);
  expect(await runCheck({ ...program, report: join(folder, 'report.json') }, limits())).toMatchObject(expected);
  expect(readFileSync(join(folder, 'runs'), 'utf8')).toBe('ran\n');
});
