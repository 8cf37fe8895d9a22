import { expect, test } from 'vitest';
import { shareReads } from '../../../activities/runtime/share-reads.ts';

test('callers share a read, but never one that began before their call', async () => {
  let reads = 0;
  const first = Promise.withResolvers<void>();
  const read = shareReads(async () => {
    const number = (reads += 1);
    await first.promise;
    return number;
  });
  const early = read();
  await expect.poll(() => reads).toBe(1);
  const late = [read(), read()];
  first.resolve();
  expect(await Promise.all([early, ...late])).toEqual([1, 2, 2]);
});
