import type { FleetState } from '../../domain/fleet/fleet-state.ts';
import type { Store } from '../seams/store.ts';
import { encodeDocument, readDocument } from './documents.ts';

const PREFIX = 'fleets/';
const keyOf = (fleet: string): string => `${PREFIX}${fleet}.json`;

export async function listFleets(store: Store): Promise<readonly string[]> {
  return (await store.list(PREFIX)).map((key) => key.slice(PREFIX.length, -'.json'.length));
}

export function readFleet(store: Store, name: string): Promise<FleetState | undefined> {
  return readDocument(store, 'fleet', keyOf(name));
}

/** Saves the state of a fleet, unless the store has a later one. */
export async function saveFleet(store: Store, state: FleetState): Promise<void> {
  const { version = 0 } = (await readFleet(store, state.name)) ?? {};
  if (version < state.version) await store.put(keyOf(state.name), encodeDocument('fleet', state));
}
