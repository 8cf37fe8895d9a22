import { describe, expect, it, test } from 'vitest';
import { parseDurableStatus, toCommandResult } from '../../../activities/ssh/durable-status.ts';

const ended = (verdict: string, result: string, code: string, status: string) => {
  const parsed = parseDurableStatus(`${verdict}\nresult=${result}\ncode=${code}\nstatus=${status}\n`);
  return parsed && toCommandResult({ status: parsed, stdout: 'out', stderr: 'err', timeoutSeconds: 9.5 });
};

describe('parsing the systemd status of a remote command', () => {
  test.each([
    ['success', ['succeeded', 'success', 'exited', '0'], 0, 'err'],
    ['an exit code', ['failed', 'exit-code', 'exited', '7'], 7, 'err'],
    ['a missing program', ['failed', 'exit-code', 'exited', '203'], 203, 'err'],
    ['a signal', ['failed', 'signal', 'killed', 'KILL'], 137, 'err\nslipway: killed by SIGKILL\n'],
    ['a core dump', ['failed', 'core-dump', 'dumped', 'SEGV'], 139, 'err\nslipway: killed by SIGSEGV\n'],
    ['a stop that systemd counts as a success', ['failed', 'success', 'killed', 'TERM'], 143, 'err\nslipway: killed by SIGTERM\n'],
    ['out of memory', ['failed', 'oom-kill', 'killed', 'KILL'], 137, 'err\nslipway: killed for lack of memory\n'],
    ['a timeout', ['failed', 'timeout', 'killed', 'TERM'], 124, 'err\nslipway: timed out: stopped with all its processes after 10 s\n'],
    [
      'a timeout after which the process exited by itself',
      ['failed', 'timeout', 'exited', '0'],
      124,
      'err\nslipway: timed out: stopped with all its processes after 10 s\n',
    ],
    ['a failed unit whose process succeeded', ['failed', 'protocol', 'exited', '0'], 1, 'err\nslipway: ended by systemd: protocol\n'],
    ['a unit that never started a process', ['failed', 'resources', '', ''], 255, 'err\nslipway: could not be run: resources\n'],
  ] as const)(
    "a remote command's exit code and error output are derived from this outcome of its systemd unit: %s",
    (_, [verdict, result, code, status], exitCode, stderr) => {
      expect(ended(verdict, result, code, status)).toEqual({ exitCode, stdout: 'out', stderr });
    },
  );

  it('parsing the systemd status of a remote command returns undefined for an incomplete record', () => {
    expect(parseDurableStatus('')).toBeUndefined();
    expect(parseDurableStatus('result=success')).toBeUndefined();
    expect(parseDurableStatus('vanished')?.verdict).toBe('vanished');
  });
});
