import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { CommandError, runCommand, tryCommand } from '../../../setup/run-command.mjs';
import { scratchOfTest } from '../../scratch.ts';

describe('running programs', () => {
  test('running a program for set-up returns its standard output, and logs both outputs line by line', async () => {
    const folder = scratchOfTest();
    const log = join(folder, 'logs', 'step.log');
    const lines: string[] = [];
    const onLine = (line: string) => lines.push(line);
    const answer = await runCommand('sh', ['-c', 'echo out; echo err >&2'], { log, onLine });
    expect(answer).toBe('out\n');
    expect(lines.toSorted()).toEqual(['err', 'out']);
    expect(await readFile(log, 'utf8')).toContain('$ sh -c echo out; echo err >&2');
  });

  test('the error of a program that fails in set-up has its exit status and last lines of output', async () => {
    const run = runCommand('sh', ['-c', 'for i in $(seq 1 50); do echo line $i; done; exit 3']);
    const error = await run.then(
      () => undefined,
      (reason: unknown) => reason,
    );
    if (!(error instanceof CommandError)) throw new Error('the command did not fail');
    expect(error.status).toBe('exit status 3');
    expect(error.tail).toHaveLength(20);
    expect(error.tail.at(-1)).toBe('line 50');
  });

  test('a program that exceeds its timeout is ended with its child processes', async () => {
    await expect(runCommand('sh', ['-c', 'sleep 60 & wait'], { timeoutMs: 50 })).rejects.toThrow(/timed out after/);
  });

  test('a missing program gives undefined from tryCommand and an error from runCommand', async () => {
    expect(await tryCommand('slipway-no-such-program', [])).toBeUndefined();
    await expect(runCommand('slipway-no-such-program', [])).rejects.toThrow(/ENOENT/);
  });
});
