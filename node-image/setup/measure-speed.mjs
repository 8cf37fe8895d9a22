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
 * Runs a workload like a compiler's and returns its milliseconds. It handles many small objects, texts and look-ups,
 * which exceed a core's own caches.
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
 * Returns how many times longer work takes here than on the reference host; 1 means equally fast. The measurement
 * takes about half a second.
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
  // Uses the average of the measurements and not the fastest, because other programs that are busy now will probably
  // stay busy.
  parentPort.postMessage(took.reduce((sum, one) => sum + one, 0) / took.length);
}
