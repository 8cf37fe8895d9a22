import { z } from 'zod';
import { note } from '../../e2e/harness/note.ts';
import type { OperationRuns } from './choose-faults.ts';
import { driveCluster, type Life } from './drive-cluster.ts';
import type { MatrixWorld } from './matrix-world.ts';
import { fetchHistories, replay } from '../replay-histories.ts';
import { unlessItHangs } from '../simulator-calls.ts';

const listed = z.array(z.object({ uid: z.string() }));

export type LivedLife = {
  /** The activities that ran in each operation of the scenario. */
  readonly operations: readonly OperationRuns[];
  /** Activities whose injected fault was never triggered, because after an earlier fault they did not run. */
  readonly missed: readonly string[];
};

/**
 * Runs a scenario once, from the cluster's create to its last operation, with the given faults.
 * @throws an error that lists the broken invariants and the faults that struck before
 */
export async function runLife(life: Life): Promise<LivedLife> {
  const { world, scenario, cluster } = life;
  await world.worker.forget();
  const { driven, operations, stop } = driveCluster(life);
  try {
    await Promise.race([scenario.drive(driven), world.worker.broken]);
    const missed = world.worker.pending().map(({ subject }) => subject);
    const left = await whatIsLeft(world, cluster);
    if (left.length > 0) throw new Error(`the cluster was deleted, and is still there:\n${left.join('\n')}`);
    const failures = await replay(
      await fetchHistories(world.env, (id) => id === `cluster/${cluster}` || id.startsWith(`cluster/${cluster}/`)),
    );
    if (failures.length > 0) throw new Error(`histories do not replay:\n${failures.join('\n')}`);
    return { operations, missed };
  } catch (error) {
    const struck = world.worker.struck.map(({ subject, kind, workflowId, detail }) => `  ${subject} ${kind}, ${detail} (${workflowId})`);
    const where = `operation ${operations.length + 1} of scenario "${scenario.name}", seed ${life.seed}`;
    const message = `${where}: ${error instanceof Error ? error.message : String(error)}\nstruck before:\n${struck.join('\n')}`;
    // Printed at once, because Vitest shows errors only at the end of the run.
    note(message);
    throw new Error(message, { cause: error });
  } finally {
    await stop();
  }
}

/** Runs a scenario with all given faults, and a second time with those that the first run did not trigger. */
export async function runStruckLives(life: Life): Promise<readonly LivedLife[]> {
  const first = await runLife(life);
  if (first.missed.length === 0) return [first];
  note(`another life for what the faults kept from running: ${first.missed.join(', ')}`);
  const faults = life.faults.map((waiting) => waiting.filter(({ subject }) => first.missed.includes(subject)));
  return [first, await runLife({ ...life, cluster: `${life.cluster}-again`, faults })];
}

/** Returns what a deleted cluster has left behind: secrets, claims, open workflows and simulated objects. */
async function whatIsLeft({ env, records, store, simulator }: MatrixWorld, cluster: string): Promise<readonly string[]> {
  const [incarnation] = await records.listByName(cluster);
  if (incarnation === undefined) return ['the store has forgotten that it was ever there'];
  const { uid } = incarnation;
  const secrets = await store.list(`clusters/${uid}/secrets/`);
  const claims = await store.list('claims/');
  const entity = `cluster/${cluster}`;
  const open: string[] = [];
  for await (const { workflowId } of env.client.workflow.list({ query: "ExecutionStatus = 'Running'" })) {
    if (workflowId === entity || workflowId.startsWith(`${entity}/`)) open.push(`open workflow ${workflowId}`);
  }
  const journal = await records.readJournal(uid);
  const isTold = journal.some(({ action, outcome, id }) => action === 'delete' && outcome === 'done' && id.endsWith('/ended'));
  const held = await simulator.call('control/list', {}, { signal: unlessItHangs(), answer: listed });
  return [
    ...secrets,
    ...claims,
    ...open,
    ...held.filter((one) => one.uid === uid).map(() => 'its simulated infrastructure'),
    ...(isTold ? [] : ['the journal does not tell of its end']),
    ...((await records.isDeleted(uid)) ? [] : ['the store takes it for alive']),
  ];
}
