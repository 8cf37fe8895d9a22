import { readFile } from 'node:fs/promises';
import { docker } from '../test/e2e/harness/docker.ts';

/** Clock ticks per second in /proc/PID/stat: USER_HZ, which is 100 on every Linux that Node.js supports. */
const ticksPerSecond = 100;

export type ProcessCost = {
  /** CPU seconds of the process and of its child processes that have ended. */
  readonly cpuSeconds: number;
  readonly residentMiB: number;
  readonly peakMiB: number;
};

/** Returns the cost of a process since its start. Works only on Linux. */
export async function readProcessCost(pid: number): Promise<ProcessCost> {
  const [stat, status] = await Promise.all([readFile(`/proc/${pid}/stat`, 'utf8'), readFile(`/proc/${pid}/status`, 'utf8')]);
  // In /proc/PID/stat, the process name in parentheses may contain any character. The fields after it are numbered from 3.
  const fields = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .map(Number);
  const ticks = [14, 15, 16, 17].reduce((sum, field) => sum + (fields[field - 3] ?? 0), 0);
  const mebibytes = (field: string): number => Number(new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1]) / 1024;
  return { cpuSeconds: ticks / ticksPerSecond, residentMiB: mebibytes('VmRSS'), peakMiB: mebibytes('VmHWM') };
}

/** Returns the CPU seconds of everything in these containers since their start. */
export async function readContainersCpu(names: readonly string[]): Promise<number> {
  const all = await Promise.all(names.map((name) => docker.getContainer(name).stats({ stream: false, 'one-shot': true })));
  return all.reduce((sum, stats) => sum + stats.cpu_stats.cpu_usage.total_usage / 1e9, 0);
}
