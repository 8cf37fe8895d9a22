import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { NoWorkerError, TemporalUnreachableError } from '../../../client/errors.ts';
import { describeSilence, SilenceLines } from '../../../cli/follow/silence.ts';
import { Patience } from '../../../client/follow/patience.ts';

const away = new NoWorkerError({ what: 'no Slipway worker answers' });
const unreachable = new TemporalUnreachableError({ what: 'Temporal does not answer' });
const refuse = (): Promise<never> => Promise.reject(unreachable);

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe('the CLI waiting for a silent Temporal server or worker', () => {
  it('the CLI waits for a silent worker without limit as long as the Temporal server answers', async () => {
    const patience = new Patience(async () => false);
    for (let minute = 1; minute <= 600; minute += 1) {
      vi.advanceTimersByTime(60_000);
      expect(await patience.endure(away)).toEqual({ who: 'noWorker', forMs: minute * 60_000 });
    }
  });

  it('the CLI reports workers that still poll as slow, with the time since their last answer', async () => {
    const patience = new Patience(async () => true);
    vi.advanceTimersByTime(40_000);
    patience.answered();
    vi.advanceTimersByTime(7_000);
    expect(await patience.endure(away)).toEqual({ who: 'slowWorkers', forMs: 7_000 });
  });

  it('the CLI stops waiting when the Temporal server has not answered for longer than a restart takes', async () => {
    let isUp = true;
    const patience = new Patience(() => (isUp ? Promise.resolve(false) : refuse()));
    vi.advanceTimersByTime(600_000);
    await patience.endure(away);
    isUp = false;
    vi.advanceTimersByTime(89_000);
    expect(await patience.endure(away)).toEqual({ who: 'Temporal', forMs: 89_000 });
    vi.advanceTimersByTime(2_000);
    await expect(patience.endure(away)).rejects.toBe(unreachable);
    await expect(patience.endure(unreachable)).rejects.toBe(unreachable);
  });

  it('the CLI names a full disk if that is why Temporal does not answer', async () => {
    const patience = new Patience(
      async () => false,
      () => ({ disk: '/var' }),
    );
    expect(await patience.endure(away)).toEqual({ who: 'noWorker', forMs: 0, fullDisk: '/var' });
    await expect(new Patience(refuse, () => ({ disk: '/var' })).endure(away)).resolves.toEqual({
      who: 'Temporal',
      forMs: 0,
      fullDisk: '/var',
    });
  });

  it("the CLI's wait for Temporal rethrows every error that does not mean a missing answer", async () => {
    const boom = new Error('boom');
    await expect(new Patience(async () => true).endure(boom)).rejects.toBe(boom);
  });
});

describe("the CLI's messages while Temporal or the worker does not answer", () => {
  it('in an outage, the CLI repeats an unchanged message every 30 s, prints a changed one at once, and reports the end once', () => {
    const lines = new SilenceLines();
    const told = [0, 10_000, 29_000, 30_000, 59_000, 61_000].filter((forMs) => lines.next({ who: 'noWorker', forMs }) !== undefined);
    expect(told).toEqual([0, 30_000, 61_000]);
    expect(lines.next({ who: 'slowWorkers', forMs: 62_000 })).toBe(describeSilence({ who: 'slowWorkers', forMs: 62_000 }));
    expect([lines.over(), lines.over()]).toEqual([true, false]);
  });

  it('a full disk is reported at once, without suggesting "slipway up"', () => {
    const lines = new SilenceLines();
    lines.next({ who: 'noWorker', forMs: 0 });
    const line = lines.next({ who: 'noWorker', forMs: 1000, fullDisk: '/var' });
    expect(line).toContain('no worker has answered for 1s: no room is left on the disk at /var; free space there');
    expect(line).not.toContain('slipway up');
    expect(describeSilence({ who: 'Temporal', forMs: 5_000, fullDisk: '/var' })).toContain(
      'Temporal has not answered for 5s: no room is left',
    );
  });

  it('in an outage, the CLI says which component does not answer, for how long, and what to do', () => {
    expect(describeSilence({ who: 'noWorker', forMs: 40_000 })).toContain(
      'no worker has answered for 40s, and none is running; start one with "slipway up"',
    );
    expect(describeSilence({ who: 'slowWorkers', forMs: 150_000 })).toContain('no worker has answered for 2m30s: the workers are busy');
    expect(describeSilence({ who: 'Temporal', forMs: 5_000 })).toContain('Temporal has not answered for 5s');
  });
});
