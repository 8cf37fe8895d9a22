import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import { decide, isCommand, type CommandName, type Requests } from '../../domain/commands/commands.ts';
import type { LastRun } from '../../domain/recovery/decide-continuation.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { isJson, migrateRequest } from '../../stored/migrate.ts';
import type { Store } from '../seams/store.ts';
import { upgradeUnchecked } from '../store/documents.ts';
import type { LastInput, WorkflowRun, WorkflowRuns } from '../temporal/workflow-runs.ts';

/** The input of `recordCluster` or of the cluster workflow, in every released version. A cluster's first run begins without a state. */
const inputSchema = z.looseObject({
  state: z.unknown().optional(),
  after: z.number().optional(),
  stored: z.number().optional(),
});

const requestSchema = z.custom<Requests[CommandName]>((value) => z.looseObject({ actor: z.string() }).safeParse(value).success);

type Deps = { readonly store: Store; readonly runs: Pick<WorkflowRuns, 'readLastInput'> };

/** Reads from a cluster workflow's history what it has last sent to the store, in today's shape. */
export async function readLastRun({ store, runs }: Deps, run: WorkflowRun): Promise<LastRun> {
  if (run.generation === 'newer') return run;
  const { input, isDone, updates } = await runs.readLastInput(run, 'recordCluster');
  const { data } = inputSchema.safeParse(input);
  const read =
    data?.state === undefined ? undefined : await upgradeUnchecked(store, 'state', { value: data.state, version: run.dataVersion });
  if (data === undefined || read?.problem !== undefined) {
    throw new Error(
      `${run.workflowId}: its last state has an unknown format (${read?.problem ?? 'it is no input of a cluster'}). Nothing was changed. Start the Slipway version that created it.`,
    );
  }
  const { stored, after = stored } = data;
  const state = read?.value;
  const save = state && { state, isDone, ...defined({ after }) };
  if (run.generation === 'same') return { ...run, ...defined({ save }) };
  const commands = updates.map(({ name, request, at }) => ({
    name,
    request: isJson(request) ? migrateRequest(request, name, run.dataVersion) : request,
    at,
  }));
  return { ...run, ...defined({ save, answered: commands.reduce(withCommand, state) }) };
}

/** Carries a command out once more. One that is refused now has depended on progress that the new workflow has yet to find again. */
function withCommand(state: ClusterState | undefined, { name, request, at }: LastInput['updates'][number]): ClusterState | undefined {
  const { data } = requestSchema.safeParse(request);
  const decision = isCommand(name) && data !== undefined ? decide(name, state, data, at) : undefined;
  return decision?.action === 'accept' ? decision.state : state;
}
