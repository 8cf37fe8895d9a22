import { Writable } from 'node:stream';
import { expect, test } from 'vitest';
import { createLogger, droppingLines } from '../../../workers/logger.ts';

test.each([
  [
    "a step's workflow ID gets cluster and workflow fields",
    { workflowId: 'cluster/demo/machine/w-1/join' },
    { cluster: 'demo', workflow: 'cluster/demo/machine/w-1/join' },
  ],
  [
    'a workflow ID and an operation gets cluster, workflow and operation fields',
    { workflowId: 'cluster/demo', operation: 'demo-scale-2' },
    { cluster: 'demo', operation: 'demo-scale-2', workflow: 'cluster/demo' },
  ],
  [
    'an installation-wide workflow ID gets no cluster field',
    { workflowId: 'installation/take-over' },
    { workflow: 'installation/take-over' },
  ],
  ['only a cluster gets only the cluster field', { cluster: 'demo' }, { cluster: 'demo' }],
  ['no context gets no extra fields', {}, {}],
])('secrets are removed from a log line, and a line with %s', (_what, meta, fields) => {
  const lines: string[] = [];
  createLogger({ write: (line) => lines.push(line) }).warn('password: hunter2', meta);
  const line = { level: 40, time: expect.any(String), ...fields, meta, msg: 'password: [removed: credential]' };
  expect(lines.map((text) => JSON.parse(text))).toEqual([line]);
});

test('log lines that nothing reads are dropped after a megabyte, and their number is logged afterwards', () => {
  const written: string[] = [];
  const stream = new Writable({
    write(chunk, _encoding, done) {
      written.push(String(chunk));
      done();
    },
  });
  const destination = droppingLines(stream);
  stream.cork();
  for (let count = 0; count < 30; count += 1) destination.write('x'.repeat(100_000));
  expect(stream.writableLength).toBe(1_100_000);
  stream.uncork();
  destination.write('next\n');
  expect(written.at(-1)).toMatch(/"lines":19\},"msg":"log lines could not be written"\}\nnext\n$/);
});
