import { OperationBlockedError, OperationCancelledError } from '../../client/errors.ts';
import { fetchFleet } from '../../client/fleet/ask-fleet.ts';
import { poll } from '../../client/follow/poll.ts';
import { hasWorker } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { FleetView } from '../../domain/fleet/view-fleet.ts';
import { SilenceLines } from '../follow/silence.ts';
import { describeFleetState, renderFleetEvent } from '../render/fleet.ts';
import { renderNext } from '../render/next.ts';
import { untilDetached } from '../signals.ts';
import { writeStory, writeSuccess } from '../terminal.ts';

/**
 * Prints a fleet's events after the given number, until its waves are done or it has stopped.
 * @throws DetachedError on Ctrl-C; OperationBlockedError if a cluster stops the fleet; OperationCancelledError; TimeoutError
 */
export async function followFleet(
  session: TemporalSession,
  { name, after, timeoutMs }: { readonly name: string; readonly after: number; readonly timeoutMs: number | undefined },
): Promise<void> {
  const goesOn = { unchanged: 'the fleet goes on', next: [`slipway watch fleet ${name}`, `slipway pause fleet ${name}`] };
  const silences = new SilenceLines();
  let [seen, said] = [after, ''];
  const look = async (): Promise<FleetView | undefined> => {
    const fleet = await fetchFleet(session, name, seen);
    silences.over();
    for (const event of fleet.history) writeStory(renderFleetEvent(event));
    seen = fleet.history.at(-1)?.number ?? seen;
    if (fleet.isComplete || fleet.phase === 'Stopped' || fleet.phase === 'Cancelled') return fleet;
    const waits =
      fleet.phase === 'Running' && fleet.soakEnd === null ? '' : `${describeFleetState(fleet)}\n${renderNext(fleet.next)}`.trim();
    if (waits !== said && waits !== '') writeStory(waits);
    said = waits;
    return undefined;
  };
  const fleet = await untilDetached({ what: `detached from fleet ${name}`, ...goesOn }, (signal) =>
    poll(
      { hasWorker: () => hasWorker(session), timeoutMs, signal },
      {
        once: look,
        pauseMs: () => 1000,
        silent: (silence) => {
          const line = silences.next(silence);
          if (line !== undefined) writeStory(line);
        },
        timedOut: { what: `fleet ${name} has not ended within --timeout`, ...goesOn },
      },
    ),
  );
  conclude(fleet);
}

function conclude({ name, isComplete, phase, reasons, clusters, next }: FleetView): void {
  if (isComplete) return writeSuccess(`fleet ${name}: all waves are done`);
  const unchanged = `${clusters.filter((cluster) => cluster.phase === 'Pending').length} of ${clusters.length} clusters have not begun`;
  if (phase === 'Cancelled') throw new OperationCancelledError({ what: `fleet ${name} is ${reasons.join('; ')}`, unchanged, next });
  const failed = clusters.filter((cluster) => cluster.phase === 'Failed');
  throw new OperationBlockedError({
    what: `fleet ${name} has stopped: ${reasons.join('; ')}`,
    where: failed[0] && `wave ${failed[0].wave}`,
    unchanged,
    evidence: failed.map((cluster) => `${cluster.name}: ${cluster.reasons.join('; ')}`).join('\n') || undefined,
    next,
  });
}
