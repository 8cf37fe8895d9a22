// @ts-check
/** Measures how fast this host's processors are with all cores busy, compared to the reference host of set-up's time estimates. */
import { Worker, isMainThread, parentPort } from 'node:worker_threads';
import { fileURLToPath } from 'node:url';

/** Milliseconds that one run of the test workload took on the reference host with all cores busy. */
const turnMs = 20;
const turns = 20;
/** Number of initial runs of the speed test that are ignored, because V8 is still compiling its code. */
const warmUp = 4;

/**
 * Runs a CPU benchmark and returns its duration in milliseconds. Like a compiler, it uses more small objects than fit in a core's cache.
 */
function takeTurn() {
  const started = performance.now();
  /** @type {Map<string, {at: number, name: string}>} */
  const seen = new Map();
  for (let at = 0; at < 20_000; at += 1) {
    const name = `package/${(at * 7919) % 20_000}`;
    seen.set(name, { at, name });
  }
  const sorted = [...seen.values()].sort((one, other) => (one.name < other.name ? -1 : 1));
  if (sorted.length !== 20_000) throw new RangeError('a turn has to do all of its work');
  return performance.now() - started;
}

/**
 * Measures how much slower this host is than the host on which set-up was timed; 1 means equally fast. Takes about half a second.
 * @param {number} cores
 * @returns {Promise<number>}
 */
export async function measureSlowness(cores) {
  const took = await Promise.all(Array.from({ length: cores }, () => measureCore()));
  return took.reduce((sum, one) => sum + one, 0) / took.length / turnMs;
}

/** @returns {Promise<number>} */
function measureCore() {
  return new Promise((resolve, reject) => {
    const worker = new Worker(fileURLToPath(import.meta.url));
    worker.once('message', resolve);
    worker.once('error', reject);
  });
}

if (!isMainThread && parentPort !== null) {
  const took = Array.from({ length: turns }, takeTurn).slice(warmUp);
  // Reports the average time rather than the best, because other load on the host will probably continue during set-up.
  parentPort.postMessage(took.reduce((sum, one) => sum + one, 0) / took.length);
}
