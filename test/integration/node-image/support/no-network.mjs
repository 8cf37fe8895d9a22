// Loaded into a child process before its program, so that no download site answers in any environment.
import { parentPort } from 'node:worker_threads';

globalThis.fetch = () => Promise.reject(new TypeError('fetch failed'));

// Set-up's only threads measure the host's speed by keeping all cores busy, which estimate.test.ts tests. Here they answer at once.
if (parentPort !== null) {
  parentPort.postMessage(20);
  process.exit();
}
