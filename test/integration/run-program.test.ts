import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { runProgram } from '../../config/run-program.mjs';

test.for([
  ['sh', 'echo s3cret; echo s3cret >&2; exit 3', 'ended with status 3'],
  ['sh', 'kill -9 $$ # s3cret', 'was killed by SIGKILL'],
  ['sh', 's3cret\0', 'cannot be run with a zero byte'],
  ['no-such-program', 's3cret', 'cannot be run (ENOENT)'],
] as const)('the problem of %s -c %j quotes neither arguments nor output', async ([program, script, problem]) => {
  expect(await runProgram(program, ['-c', script])).toMatchObject({ problem });
});

test('a timeout also ends the children that hold the output open', async () => {
  const { problem } = await runProgram('sh', ['-c', 'sleep 600; true'], { timeoutMs: 100 });
  expect(problem).toBe('did not end within 0.1 s');
});

test('an abort throws its own reason, which knows nothing of the program', async () => {
  const abort = new AbortController();
  const running = runProgram('sh', ['-c', 'sleep 600 # s3cret'], {
    signal: abort.signal,
    onStart: () => setImmediate(() => abort.abort()),
  });
  const error = inspect(await running.catch((thrown: unknown) => thrown));
  expect(error).toContain('AbortError');
  expect(error).not.toContain('s3cret');
});

test('a program gets only the variables that it is given, and no input', async () => {
  const { stdout } = await runProgram('/bin/sh', ['-c', 'read -r line; echo "$line$A$HOME"'], { env: { A: 'a' } });
  expect(stdout.toString()).toBe('a\n');
});
