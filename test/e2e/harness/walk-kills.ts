import { stopRecorded } from '../../../cli/local/stop-process.ts';
import type { Installation } from './installation.ts';
import { formatInterruption, type Interruption } from './interruptions.ts';
import { note } from './note.ts';
import { startWorkerUnderTest, type Reached } from './start-worker-under-test.ts';

/**
 * Runs `work` while the Temporal worker is killed once at each point in `kills`, and restarted after each kill.
 * @returns the points at which the worker was killed, in order
 */
export async function walkKills(
  installation: Installation,
  kills: readonly Interruption[],
  work: () => Promise<unknown>,
): Promise<readonly Reached[]> {
  // Stops the Temporal worker gracefully, because Temporal would keep sending tasks to a killed worker for some seconds.
  await stopRecorded({ home: installation.home, name: 'worker', graceMs: 30_000 });
  const reached: Reached[] = [];
  let worker = await startWorkerUnderTest(installation, kills);
  const done = work().then(() => 'done' as const);
  // Prevents an unhandled rejection. The loop below awaits the result of `work`.
  done.catch(() => undefined);
  for (;;) {
    const how = await Promise.race([done, worker.ended]);
    if (how === 'done') return reached;
    const hit = worker.announcements.findLast((announcement) => announcement.event === 'reached');
    if (how !== 'SIGKILL' || hit === undefined) {
      throw new Error(`a worker ended by itself: ${how}; log: ${installation.home.logs}/worker.log`);
    }
    note(`worker ${worker.pid} killed in ${hit.type}, ${hit.place}: ${hit.detail} (${hit.workflowId})`);
    reached.push(hit);
    worker = await startWorkerUnderTest(
      installation,
      kills.filter((kill) => !reached.some(({ interruption }) => interruption === formatInterruption(kill))),
    );
  }
}
