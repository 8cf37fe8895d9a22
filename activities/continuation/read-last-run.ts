import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import { decide, isCommand, type CommandName, type Requests } from '../../domain/commands/commands.ts';
import type { LastRun } from '../../domain/recovery/decide-continuation.ts';
import { upgradeState } from '../../domain/recovery/upgrade-state.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { LastInput, WorkflowRun, WorkflowRuns } from '../temporal/workflow-runs.ts';

/** Checks the outer fields of a state. domain/recovery/upgrade-state.ts converts the others to the current format. */
const envelope = z.looseObject({
  schemaVersion: z.literal(1),
  identity: z.object({ installation: z.string(), name: z.string(), uid: z.string() }),
  desired: z.looseObject({ name: z.string() }),
  version: z.number(),
  machines: z.array(z.looseObject({ name: z.string() })),
  operations: z.array(z.looseObject({ id: z.string() })),
  steps: z.array(z.looseObject({ id: z.string() })),
});

/** The input of `recordCluster` or of the cluster workflow, in every released version. A cluster's first run begins without a state. */
const inputSchema = z.looseObject({
  state: z.custom<ClusterState>((value) => envelope.safeParse(value).success).optional(),
  after: z.number().optional(),
  stored: z.number().optional(),
});

const requestSchema = z.custom<Requests[CommandName]>((value) => z.looseObject({ actor: z.string() }).safeParse(value).success);

/** Reads from a cluster workflow's history what it has last sent to the store. */
export async function readLastRun(runs: Pick<WorkflowRuns, 'readLastInput'>, run: WorkflowRun): Promise<LastRun> {
  if (run.generation === 'newer') return run;
  const { input, isDone, updates } = await runs.readLastInput(run, 'recordCluster');
  const parsed = inputSchema.safeParse(input);
  if (!parsed.success) {
    throw new Error(
      `${run.workflowId}: its last state has an unknown format. Nothing was changed. Start the Slipway version that created it.`,
    );
  }
  const { state, stored, after = stored } = parsed.data;
  const save = state && { state, isDone, ...defined({ after }) };
  const answered = run.generation === 'older' ? updates.reduce(withCommand, state && upgradeState(state)) : undefined;
  return { ...run, ...defined({ save, answered }) };
}

/** Carries a command out once more. One that is refused now has depended on progress that the new workflow has yet to find again. */
function withCommand(state: ClusterState | undefined, { name, request, at }: LastInput['updates'][number]): ClusterState | undefined {
  const { data } = requestSchema.safeParse(request);
  const decision = isCommand(name) && data !== undefined ? decide(name, state, data, at) : undefined;
  return decision?.action === 'accept' ? decision.state : state;
}
