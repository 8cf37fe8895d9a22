import { expect, test } from 'vitest';
import { refuseDowngrade } from '../../../cli/local/worker.ts';
import { workflowGeneration } from '../../../workflows/contracts/contracts.ts';

const worker = { name: 'worker', pid: 7, identity: '', startedAt: 0, log: '', address: '', version: '9.0.0' } as const;

test('up does not replace a worker of a newer generation', () => {
  expect(() => refuseDowngrade({ ...worker, generation: workflowGeneration + 1 })).toThrow('is newer than this command');
  expect(() => refuseDowngrade({ ...worker, generation: workflowGeneration })).not.toThrow();
});
