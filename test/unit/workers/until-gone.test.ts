import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { untilGone } from '../../../workers/until-gone.ts';
import { scratchOfTest } from '../../scratch.ts';

test('untilGone waits until a file is removed or the wait is aborted', async () => {
  const folder = scratchOfTest();
  const file = join(folder, 'key');
  writeFileSync(file, '');
  const uninterested = new AbortController();
  const [removed, left] = [new AbortController().signal, uninterested.signal].map((signal) => untilGone(file, { signal, lookMs: 10 }));
  uninterested.abort();
  expect(await left).toBe(false);
  rmSync(file);
  expect(await removed).toBe(true);
});
