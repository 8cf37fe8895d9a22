// Loaded into a child process before its program, so that no download site answers in any environment.
import { parentPort } from 'node:worker_threads';

globalThis.fetch = () => Promise.reject(new TypeError('fetch failed'));

// Set-up uses threads only to measure the host's speed (see estimate.test.ts). To save CPU time, they report a fixed result at once.
if (parentPort !== null) {
  parentPort.postMessage(20);
  process.exit();
}
