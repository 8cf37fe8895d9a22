import { fetchFleet, sendToFleet } from '../../client/fleet/ask-fleet.ts';
import type { FleetCommand, FleetRequests } from '../../domain/fleet/fleet-commands.ts';
import type { FleetView } from '../../domain/fleet/view-fleet.ts';
import { exitCodeOf } from '../exit-codes.ts';
import type { FollowFlags } from '../flags.ts';
import { writeValue, type OutputFormat } from '../output.ts';
import { renderFleet, renderFleetEvent } from '../render/fleet.ts';
import { renderNext } from '../render/next.ts';
import { colorsFor, writeData, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { followFleet } from './follow-fleet.ts';

/** Sends a person's command to a fleet, and shows the progress unless `detach` is set. */
export async function steerFleet<Name extends Exclude<FleetCommand, 'apply'>>(
  { name, command, request }: { readonly name: string; readonly command: Name; readonly request: FleetRequests[Name] },
  { detach, timeout }: FollowFlags,
): Promise<void> {
  await withTemporal(async (session) => {
    // Reads the fleet first, so that a mistyped name starts no workflow.
    await fetchFleet(session, name);
    const { message, event } = await sendToFleet(session, name, command, request);
    writeStory(message);
    if (detach !== true) await followFleet(session, { name, after: event, timeoutMs: timeout });
  });
}

export async function watchFleet(name: string, timeoutMs: number | undefined): Promise<void> {
  await withTemporal(async (session) => {
    const fleet = await fetchFleet(session, name);
    writeStory(renderFleet(fleet, colorsFor(process.stderr), Date.now()));
    await followFleet(session, { name, after: fleet.history.at(-1)?.number ?? 0, timeoutMs });
  });
}

/** Prints a fleet's clusters. Exits with 1 while it has waves left. */
export async function showFleet(name: string, output: OutputFormat): Promise<void> {
  const fleet = await readFleet(name);
  const { history: _history, ...status } = fleet;
  if (output === 'json' || output === 'yaml') await writeValue(status, output);
  else {
    writeData(renderFleet(fleet, colorsFor(process.stdout), Date.now()));
    if (fleet.next.length > 0) writeStory(renderNext(fleet.next));
  }
  if (!fleet.isComplete) process.exitCode = exitCodeOf('differs');
}

export async function showFleetHistory(
  name: string,
  { output, limit }: { readonly output: OutputFormat; readonly limit: number },
): Promise<void> {
  const items = (await readFleet(name)).history.slice(-limit);
  if (output === 'json' || output === 'yaml') return writeValue({ kind: 'FleetHistory', name, items }, output);
  return writeData(items.map(renderFleetEvent).join('\n'));
}

function readFleet(name: string): Promise<FleetView> {
  return withTemporal((session) => fetchFleet(session, name));
}
