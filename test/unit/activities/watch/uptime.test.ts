import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { createMemberWatch } from '../../../../activities/fleet/watch-members.ts';
import { trackUptime } from '../../../../activities/watch/uptime.ts';
import type { Verdict } from '../../../../domain/fleet/judge-member.ts';

beforeEach(() => {
  vi.useFakeTimers({ now: 0 });
  return () => void vi.useRealTimers();
});

function track(ping: () => Promise<unknown> = async () => undefined) {
  const uptime = trackUptime({ ping, now: Date.now });
  onTestFinished(uptime.close);
  return uptime;
}

test('a worker notices a suspend before any of its timers has fired', async () => {
  const uptime = track();
  await vi.advanceTimersByTimeAsync(100_000);
  expect(uptime.since()).toBe(0);
  vi.setSystemTime(500_000);
  expect(uptime.since()).toBe(500_000);
  await vi.advanceTimersByTimeAsync(100_000);
  expect(uptime.since()).toBe(505_000);
});

test('a worker does not count the time in which Temporal is down', async () => {
  const uptime = track(async () => (Date.now() < 60_000 ? Promise.reject(new Error('down')) : undefined));
  await vi.advanceTimersByTimeAsync(100_000);
  expect(uptime.since()).toBe(60_000);
});

const healthy: Verdict = { action: 'healthy', reasons: [] };

function sleeping(): Verdict {
  vi.setSystemTime(90_000);
  return healthy;
}

/** Looks at a cluster at the end of its soak, 30 s after it became healthy. */
async function endSoak(savedAt: number, judge: () => Verdict) {
  const uptime = track();
  await vi.advanceTimersByTimeAsync(30_000);
  const lastWatched = { load: async () => savedAt, save: async () => undefined };
  const watch = createMemberWatch({ judge: async () => judge(), seemsHealthy: async () => true, lastWatched, uptime, now: Date.now });
  return watch({ since: 0, healthy: ['a'], others: [], soakEnd: 30_000, timed: { fleet: 'shop', seenAt: 0 } }, AbortSignal.timeout(50));
}

test('a soak ends if its clusters were watched', async () => {
  expect(await endSoak(29_000, () => healthy)).toEqual({ reports: [] });
});

test('a soak does not end after a gap before the call', async () => {
  expect(await endSoak(4000, () => healthy)).toEqual({ reports: [], unwatchedSince: 4000 });
});

test('a soak does not end after a gap during the call', async () => {
  expect(await endSoak(29_000, sleeping)).toEqual({ reports: [], unwatchedSince: 29_000 });
});

test('a soak does not end while a remediation waits for its delay', async () => {
  await expect(endSoak(29_000, () => ({ ...healthy, isInDoubt: true }))).rejects.toThrow('aborted');
});
