/** Allocates 1 GiB in short-lived Buffers of an SSH packet's size, and prints the number of full garbage collections. */
import { GCProfiler } from 'node:v8';
import { freeBuffersEarly } from '../../../workers/free-buffers-early.ts';

if (process.argv[2] === 'with') freeBuffersEarly();
// Collects the garbage of the start first, which would otherwise cause full collections of its own.
globalThis.gc?.();
const profiler = new GCProfiler();
profiler.start();
for (let packet = 0; packet < 32_768; packet += 1) Buffer.alloc(32_768);
process.stdout.write(String(profiler.stop().statistics.filter(({ gcType }) => gcType === 'MarkSweepCompact').length));
