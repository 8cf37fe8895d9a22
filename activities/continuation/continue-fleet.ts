import { currentWave } from '../../domain/fleet/fleet-state.ts';
import type { Store } from '../seams/store.ts';
import { upgradeUnchecked } from '../store/documents.ts';
import { readFleet, saveFleet } from '../store/fleet-records.ts';
import type { WorkflowRuns } from '../temporal/workflow-runs.ts';
import type { Continued } from './continue-cluster.ts';

export type FleetDeps = {
  readonly store: Store;
  readonly runs: WorkflowRuns;
  readonly workflow: { readonly type: string; readonly idOf: (fleet: string) => string };
};

/**
 * Gives a fleet with waves left a workflow of this generation that has its newest state, unless it has one.
 * @returns undefined if no workflow was started
 */
export async function continueFleet({ store, runs, workflow }: FleetDeps, name: string): Promise<Continued | undefined> {
  const [workflowId, stored] = [workflow.idOf(name), await readFleet(store, name)];
  const run = await runs.find(workflowId);
  if (run?.generation === 'newer') return undefined;
  const last = run && { value: (await runs.readLastInput(run, 'recordFleet')).input, version: run.dataVersion };
  // A run that has saved nothing has its own input there, which is no fleet.
  const saved = last && (await upgradeUnchecked(store, 'fleet', last)).value;
  // An older copy of the store gets the state from Temporal's history.
  if (saved !== undefined) await saveFleet(store, saved);
  const isBehind = (saved?.version ?? 0) < (stored?.version ?? 0);
  const [isOpen, wasOlder] = [run?.isOpen === true, run?.isOpen === true && run.generation === 'older'];
  const newest = isBehind ? stored : (saved ?? stored);
  if (isOpen ? !isBehind && !wasOlder : newest === undefined || currentWave(newest) === undefined) return undefined;
  const reason = wasOlder ? 'an older version ran it' : isOpen ? 'the store may have a later state' : 'it had no workflow';
  await runs.begin({ workflowId, type: workflow.type }, { args: [{ name }], reason, replaces: isOpen });
  // A run that has saved nothing yet is replaced as a precaution, which is no news.
  return isOpen && !wasOlder && saved === undefined ? undefined : { reasons: [reason], wasOlder };
}
