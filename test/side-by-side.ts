import { createHash } from 'node:crypto';

/** The machine counts as slow if hashing 64 MiB takes more CPU milliseconds than this. An ordinary machine needs less than half. */
const slowMs = 300;

/**
 * Returns how many installations may run clusters at the same time. With two on a busy or slow machine, etcd misses
 * its deadlines and both repeat their work.
 */
export function installationsAtOnce(): number {
  const before = process.cpuUsage();
  createHash('sha256')
    .update(Buffer.alloc(64 * 1024 * 1024))
    .digest();
  return process.cpuUsage(before).user / 1000 > slowMs ? 1 : 2;
}
