// Loaded into set-up's process before its program.
import { parentPort } from 'node:worker_threads';
import { upstreamDigests } from '../../../../api/upstream-digests.mjs';

const [platform, arch] = process.env['PRETEND_SYSTEM']?.split('-') ?? [process.platform, process.arch];
Object.defineProperties(process, { platform: { value: platform }, arch: { value: arch } });
// Set-up would install packages for root.
process.getuid = () => 1000;

// Set-up starts threads only to benchmark the host. In tests each thread reports a fixed result at once, to save CPU time.
if (parentPort !== null) {
  parentPort.postMessage(20);
  process.exit();
}

// The mirror's files are not upstream's.
const pins = /** @type {Record<string, string>} */ (upstreamDigests);
for (const name of Object.keys(pins)) delete pins[name];
