import { expect, test } from 'vitest';
import { decideAfterFailure, passingErrors, outlastMs } from '../../../../domain/progress/outlast-failure.ts';

const minute = 60_000;
const failure = { error: 'ApiUnreachableError', patience: 'full', times: 1, failingForMs: 0 } as const;
const ssh = { ...failure, error: 'SshUnreachableError' } as const;

test.each([
  ['an API server that does not answer is waited for', failure, { action: 'retry', afterMs: 1000 }],
  ['the pauses between retries grow to five seconds', { ...failure, times: 9, failingForMs: minute }, { action: 'retry', afterMs: 5000 }],
  ['a permanent error stops the step at once', { ...failure, error: 'KubeadmFailedError' }, { action: 'stop' }],
  ['a step that has a fallback does not retry an API server that does not answer', { ...failure, patience: 'none' }, { action: 'stop' }],
  ['a running Machine is waited for if SSH does not answer', { ...ssh, machine: 'running' }, { action: 'retry' }],
  [
    'a Machine is waited for if its provider cannot say whether it exists',
    { ...failure, error: 'SshTimeoutError', machine: undefined },
    { action: 'retry' },
  ],
  ['the step stops retrying SSH if its Machine is gone', { ...ssh, machine: 'absent' }, { action: 'stop', machine: 'absent' }],
  ['a Machine that is switched off gets time to boot', { ...ssh, machine: 'stopped' }, { action: 'retry' }],
  [
    'a step that is creating a Machine stops waiting for SSH if that Machine is switched off',
    { ...ssh, machine: 'stopped', patience: 'whileItRuns' },
    { action: 'stop', machine: 'stopped' },
  ],
] as const)('after a failure within a step, %s', (_what, given, expected) => {
  expect(decideAfterFailure(given)).toMatchObject(expected);
});

test.each(passingErrors)('a step retries after %s for more than five minutes before it gives up', (error) => {
  let at = 0;
  for (let times = 1; ; times += 1) {
    const next = decideAfterFailure({ error, patience: 'full', times, failingForMs: at });
    if (next.action === 'stop') break;
    at += next.afterMs;
  }
  expect(at).toBeGreaterThan(5 * minute);
  expect(at).toBeLessThan(outlastMs + minute);
});
