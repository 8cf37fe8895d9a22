import { expect, test } from 'vitest';
import { untilAllEnded } from '../../../activities/runtime/until-all-ended.ts';

test('untilAllEnded reports a failure only after all of its promises have settled', async () => {
  const slow = Promise.withResolvers<void>();
  let isOver = false;
  const ended = untilAllEnded([Promise.reject(new Error('no key')), slow.promise]).then(
    () => 'done',
    (error: unknown) => String(error),
  );
  void ended.then(() => (isOver = true));
  await new Promise((resolve) => setTimeout(resolve, 10));
  expect(isOver).toBe(false);
  slow.resolve();
  expect(await ended).toBe('Error: no key');
});
