import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const program = fileURLToPath(new URL('count-collections.ts', import.meta.url));

function countFullCollections(workaround: 'with' | 'without'): number {
  // With --predictable, V8 collects on the main thread, so the count does not depend on the host's load.
  return Number.parseInt(execFileSync(process.execPath, ['--predictable', '--expose-gc', program, workaround], { encoding: 'utf8' }));
}

test('Node still needs full garbage collections to free short-lived Buffers', () => {
  expect(
    countFullCollections('without'),
    `Node ${process.version} no longer needs the V8 flag: remove workers/free-buffers-early.ts, its call, this test and count-collections.ts`,
  ).toBeGreaterThan(0);
});

test("the worker's V8 flag avoids those collections", () => {
  expect(countFullCollections('with')).toBe(0);
});
