import { expect, test } from 'vitest';
import { createLogger } from '../../../workers/logger.ts';

test.each([
  [{ workflowId: 'cluster/demo/machine/w-1/join' }, { cluster: 'demo', workflow: 'cluster/demo/machine/w-1/join' }],
  [
    { workflowId: 'cluster/demo', operation: 'demo-scale-2' },
    { cluster: 'demo', operation: 'demo-scale-2', workflow: 'cluster/demo' },
  ],
  [{ workflowId: 'installation/take-over' }, { workflow: 'installation/take-over' }],
  [{ cluster: 'demo' }, { cluster: 'demo' }],
  [{}, {}],
])('a log line with the context %j has the fields %j, and no secret', (meta, fields) => {
  const lines: string[] = [];
  createLogger({ write: (line) => lines.push(line) }).warn('password: hunter2', meta);
  const line = { level: 40, time: expect.any(String), ...fields, meta, msg: 'password: [removed: credential]' };
  expect(lines.map((text) => JSON.parse(text))).toEqual([line]);
});
