import { messageOf } from '../../client/errors.ts';
import { localHome } from '../../client/local/home.ts';
import { readRecord } from '../../client/local/process-record.ts';
import { readTail } from '../../client/local/read-files.ts';
import { findMoved } from '../../client/moved/move-record.ts';
import { slipwayVersion } from '../../client/version.ts';
import { observeStatus } from '../local/status.ts';
import { runThere } from '../move/on-host.ts';
import type { Bundle } from './bundle.ts';

const tailBytes = 400_000;

/** Adds this host's versions, status and logs to a support bundle. They are available even if neither Temporal nor a worker answers. */
export async function collectLocal(bundle: Bundle): Promise<void> {
  const home = localHome();
  const versions = { slipway: slipwayVersion(), node: process.version, platform: process.platform, arch: process.arch };
  bundle.add({ path: 'versions.json', content: `${JSON.stringify(versions, undefined, 2)}\n` });
  bundle.add({ path: 'status.json', content: `${JSON.stringify(await observeStatus(home), undefined, 2)}\n` });
  for (const name of ['temporal', 'worker'] as const) {
    const log = readRecord(home, name)?.log;
    const moved = findMoved(home);
    if (moved !== undefined) {
      await runThere(moved, 'reading a log', `tail -c ${tailBytes} .slipway/logs/${name}.log`).then(
        (content) =>
          bundle.add({ path: `logs/${name}.log`, content: Buffer.byteLength(content) < tailBytes ? content : content.replace(/.*\n/, '') }),
        (error: unknown) => bundle.miss(`logs/${name}.log`, messageOf(error)),
      );
    } else if (log === undefined) bundle.miss(`logs/${name}.log`, 'this process was not started by slipway up on this host');
    else addTail(bundle, `logs/${name}.log`, log);
  }
}

/** Adds the end of a log file to a support bundle, starting at a whole line. */
function addTail(bundle: Bundle, path: string, log: string): void {
  try {
    const tail = readTail(log, tailBytes);
    bundle.add({ path, content: tail.toString('utf8', tail.length < tailBytes ? 0 : tail.indexOf('\n') + 1) });
  } catch (error) {
    bundle.miss(path, messageOf(error));
  }
}
