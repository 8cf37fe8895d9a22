import type { Command } from 'commander';
import { localHome, prepareHome } from '../local/home.ts';
import { withHomeLock } from '../local/lock.ts';
import { SERVER_GRACE_MS, stopRecorded, WORKER_GRACE_MS, type StopOutcome } from '../local/stop-process.ts';
import { writeStory, writeSuccess, writeWarning } from '../terminal.ts';

/** Milliseconds that the simulator gets to save its clusters. */
const SIMULATOR_GRACE_MS = 10_000;

export function register(command: Command): void {
  command
    .description(
      'Stops the worker and the Temporal server that `slipway up` started, and nothing else.\n' +
        'Clusters keep running; unfinished operations continue at the next `slipway up`.',
    )
    .action(takeDown);
}

async function takeDown(): Promise<void> {
  const home = localHome();
  prepareHome(home);
  await withHomeLock(home, async () => {
    tell('worker', await stopRecorded({ home, name: 'worker', graceMs: WORKER_GRACE_MS }));
    const simulator = await stopRecorded({ home, name: 'simulator', graceMs: SIMULATOR_GRACE_MS });
    if (simulator !== 'not running') tell('simulator', simulator);
    tell("Temporal's server", await stopRecorded({ home, name: 'temporal', graceMs: SERVER_GRACE_MS }));
  });
  writeStory('Clusters keep running. To continue unfinished operations: slipway up');
}

function tell(what: string, outcome: StopOutcome): void {
  if (outcome === 'killed') writeWarning(`${what} killed, because it did not stop in time`);
  else writeSuccess(`${what} ${outcome}`);
}
