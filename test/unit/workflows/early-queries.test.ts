import { expect, test, vi } from 'vitest';
import { earlyQueryCode, repeatEarlyQueries } from '../../../workflows/contracts/early-queries.ts';
import { interceptors } from '../../../workflows/interceptors.ts';

const [start, cancel] = [{ startTimer: { seq: 1 } }, { cancelTimer: { seq: 1 } }];

/** Runs a workflow task that ends at event 7, and then two queries. */
function queryAfter({ isReplaying = true, commands = [cancel, start], historyLength = 7 }): void {
  const [guard] = interceptors().internals ?? [];
  const task = { activation: { jobs: [{ fireTimer: {} }], isReplaying, historyLength: 7 }, commands };
  const query = { activation: { jobs: [{ queryWorkflow: {} }], isReplaying: true, historyLength }, commands: [{ respondToQuery: {} }] };
  for (const each of [task, query, query]) {
    guard?.activate?.({ ...each, batchIndex: 0 }, () => undefined);
    guard?.concludeActivation?.(each, (output) => output);
  }
}

test('a query fails if its replay has made commands that the history lacks', () => {
  expect(() => queryAfter({})).toThrow(earlyQueryCode);
});

test.each([
  ['is completed in the history', { historyLength: 10 }],
  ['was no replay', { isReplaying: false }],
  ['has no commands', { commands: [] }],
  ['has withdrawn its command', { commands: [start, cancel] }],
])('queries are answered if the last workflow task %s', (_what, task) => {
  expect(() => queryAfter(task)).not.toThrow();
});

test.each([
  [earlyQueryCode, 3],
  ['no such query', 1],
])('a query that always fails with %j is sent %i times', async (message, times) => {
  const send = vi.fn<() => Promise<unknown>>().mockRejectedValue(new Error(message));
  await expect(repeatEarlyQueries.query({}, send)).rejects.toThrow(message);
  expect(send).toHaveBeenCalledTimes(times);
});
