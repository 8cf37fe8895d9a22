// Loaded into a child process before its program, so that no download site answers in any environment.
import { parentPort } from 'node:worker_threads';

globalThis.fetch = () => Promise.reject(new TypeError('fetch failed'));

// Set-up starts threads only to benchmark the host. In tests each thread reports a fixed result at once, to save CPU time.
if (parentPort !== null) {
  parentPort.postMessage(20);
  process.exit();
}
