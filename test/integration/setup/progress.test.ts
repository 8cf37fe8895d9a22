import { describe, expect, test, vi } from 'vitest';
import { Progress, seconds } from '../../../setup/progress.mjs';

describe('progress of set-up', () => {
  test.each([
    [0, '0.0s'],
    [1234, '1.2s'],
    [12_345, '12s'],
    [59_999, '1m00s'],
    [125_000, '2m05s'],
  ])('set-up formats %d ms as %s', (ms, text) => {
    expect(seconds(ms)).toBe(text);
  });

  test('set-up prints two plain lines for each step without a terminal', async () => {
    let clock = 0;
    let written = '';
    const output = { write: (text: string) => (written += text) };
    const progress = new Progress({ total: 2, output, now: () => clock });
    await progress.step('etcd v3.6.5', async (detail) => {
      detail('compiled 3 packages');
      clock += 61_000;
    });
    await expect(progress.step('images', () => Promise.reject(new Error('no')))).rejects.toThrow('no');
    expect(written.split('\n')).toEqual([
      '[1/2] etcd v3.6.5',
      '[1/2] etcd v3.6.5: done in 1m01s',
      '[2/2] images',
      '[2/2] images: failed after 0.0s',
      '',
    ]);
  });

  test('without a terminal, set-up does not repeat the status of a waiting step while other steps report progress', async () => {
    vi.useFakeTimers();
    let written = '';
    const output = { write: (text: string) => (written += text) };
    const progress = new Progress({ total: 2, output, now: () => Date.now() });
    const ends = Promise.withResolvers<void>();
    let compiled: ((text: string) => void) | undefined;
    const steps = [
      progress.step('etcd', (detail) => {
        detail('waiting for the compiler');
        return ends.promise;
      }),
      progress.step('kubernetes', (detail) => {
        compiled = detail;
        return ends.promise;
      }),
    ];
    for (const count of [1, 2]) {
      compiled?.(`compiled ${count}`);
      await vi.advanceTimersByTimeAsync(30_000);
    }
    ends.resolve();
    await Promise.all(steps);
    vi.useRealTimers();
    expect(written.split('\n').filter((line) => line.includes(': '))).toEqual([
      '[1/2] etcd: waiting for the compiler (30s)',
      '[2/2] kubernetes: compiled 1 (30s)',
      '[2/2] kubernetes: compiled 2 (1m00s)',
      '[1/2] etcd: done in 1m00s',
      '[2/2] kubernetes: done in 1m00s',
    ]);
  });

  test('set-up shows running steps below finished ones on a terminal', async () => {
    let written = '';
    const output = { write: (text: string) => (written += text), isTTY: true, columns: 30 };
    const progress = new Progress({ total: 2, output, now: () => 0 });
    const compiler = Promise.withResolvers<void>();
    const long = progress.step('kubernetes, which takes long', () => compiler.promise);
    await progress.step('etcd', () => Promise.resolve());
    expect(written).toBe('[2/2] etcd: done in 0.0s\n[1/2] kubernetes, which takes\n');
    compiler.resolve();
    await long;
    expect(written.endsWith('\u001b[1A\u001b[J[1/2] kubernetes, which takes long: done in 0.0s\n')).toBe(true);
  });

  test('set-up shows a step as stopped instead of failed if another step has failed first', async () => {
    let written = '';
    const progress = new Progress({ total: 2, output: { write: (text: string) => (written += text) }, now: () => 0 });
    await expect(progress.step('a', () => Promise.reject(new Error('no')))).rejects.toThrow('no');
    await expect(progress.step('b', () => Promise.reject(new Error('ended')))).rejects.toThrow('ended');
    expect(written).toContain('[1/2] a: failed after 0.0s\n[2/2] b\n[2/2] b: stopped after 0.0s\n');
  });
});
