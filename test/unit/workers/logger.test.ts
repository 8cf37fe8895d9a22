import { expect, test } from 'vitest';
import { createLogger } from '../../../workers/logger.ts';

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
