import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { processIdentity } from '../../../config/process-identity.mjs';
import { writeRecord } from '../../../client/local/process-record.ts';
import type { Installation } from './installation.ts';
import { formatInterruption, places, type Interruption } from './interruptions.ts';
import { requireProcess } from './local-processes.ts';
import { until } from './until.ts';

const program = fileURLToPath(new URL('worker-under-test.ts', import.meta.url));

const announcementSchema = z.discriminatedUnion('event', [
  z.object({
    event: z.literal('reached'),
    interruption: z.string(),
    type: z.string(),
    place: z.enum(places),
    workflowId: z.string(),
    detail: z.string(),
  }),
  z.object({ event: z.literal('ended'), type: z.string(), outcome: z.string() }),
]);

/** A line that the worker under test writes to standard output. */
export type Announcement = z.output<typeof announcementSchema>;
export type Reached = Extract<Announcement, { event: 'reached' }>;

export type WorkerUnderTest = {
  readonly pid: number;
  readonly announcements: readonly Announcement[];
  /** Resolves with the signal that ended the process, such as "SIGKILL", after all lines of its standard output were read. */
  readonly ended: Promise<string>;
  readonly signal: (signal: 'SIGCONT' | 'SIGKILL') => void;
};

/**
 * Starts a Temporal worker that interrupts itself at the given points, and waits until it polls. It is registered in place of the worker of
 * `slipway up`, so that the test's clean-up stops it.
 */
export async function startWorkerUnderTest(installation: Installation, interruptions: readonly Interruption[]): Promise<WorkerUnderTest> {
  const { home, env } = installation;
  const { address, version } = requireProcess(home, 'temporal');
  const log = join(home.logs, 'worker.log');
  const errors = openSync(log, 'a', 0o600);
  const child = spawn(process.execPath, [program, ...interruptions.map(formatInterruption)], {
    env: { ...env, SLIPWAY_STORE: home.store, TEMPORAL_ADDRESS: address, TEMPORAL_NAMESPACE: 'default' },
    stdio: ['pipe', 'pipe', errors],
  });
  closeSync(errors);
  await once(child, 'spawn');
  const pid = child.pid ?? 0;
  writeRecord(home, {
    name: 'worker',
    pid,
    identity: processIdentity(pid) ?? '',
    startedAt: Date.now(),
    log,
    address,
    namespace: 'default',
    version,
  });

  const announcements: Announcement[] = [];
  let isReady = false;
  if (child.stdout === null) throw new Error('the worker under test has no standard output');
  createInterface({ input: child.stdout }).on('line', (line) => {
    appendFileSync(log, `${line}\n`);
    isReady ||= line.startsWith('worker ready');
    if (line.startsWith('{')) announcements.push(announcementSchema.parse(JSON.parse(line)));
  });
  const ended = once(child, 'close').then(() => child.signalCode ?? `exit code ${child.exitCode}`);
  await until(`worker ${pid} to be ready (log: ${log})`, () => isReady || child.exitCode !== null || undefined, { everyMs: 20 });
  if (!isReady && announcements.length === 0) throw new Error(`the worker under test ended as it started: ${await ended}; log: ${log}`);
  return { pid, announcements, ended, signal: (signal) => void child.kill(signal) };
}
