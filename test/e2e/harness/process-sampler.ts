/**
 * Program that writes the command lines of all processes on this host, containers included, to the
 * file in its first argument until it gets SIGTERM. With the second argument "environ", it adds their environments.
 */
import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';

const [output, more] = process.argv.slice(2);
if (output === undefined) throw new Error('usage: process-sampler.ts FILE [environ]');
process.once('SIGTERM', () => process.exit(0));

/** Milliseconds after which a process no longer changes its command line, so that it is read less often. */
const settledMs = 1000;
const known = new Map<string, { readonly since: number; readAt: number }>();
const seen = new Set<string>();
for (;;) {
  const now = Date.now();
  const pids = new Set(readdirSync('/proc').filter((entry) => /^\d+$/.test(entry)));
  for (const pid of known.keys()) if (!pids.has(pid)) known.delete(pid);
  for (const pid of pids) {
    const times = known.get(pid) ?? { since: now, readAt: 0 };
    known.set(pid, times);
    if (now - times.since > settledMs && now - times.readAt < settledMs) continue;
    times.readAt = now;
    const command = read(`/proc/${pid}/cmdline`);
    if (command === '' || seen.has(`${pid} ${command}`)) continue;
    seen.add(`${pid} ${command}`);
    const variables = more === 'environ' ? read(`/proc/${pid}/environ`) : '';
    appendFileSync(output, `${command.replaceAll('\0', ' ')}\n${variables.replaceAll('\0', '\n')}\n`);
  }
  await delay(5);
}

/** Reads a process's file in /proc. Returns an empty text if the process has ended or the file may not be read. */
function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
