import { MockActivityEnvironment } from '@temporalio/testing';
import { expect, test } from 'vitest';
import { ActivityGuard } from '../../../workers/activity-interceptor.ts';

type Told = { readonly workflow: string; readonly run: string | undefined; readonly signal: string; readonly attempt: number };

/** Runs one attempt of an activity, and returns its result and the signals that its workflow received. */
async function attemptAt(request: { readonly attempt: number; readonly workflowType?: string; readonly refuses?: boolean }) {
  const { attempt, workflowType = 'joinMachine', refuses = false } = request;
  const told: Told[] = [];
  const getHandle = (workflow: string, run?: string) => ({
    signal: async ({ name }: { readonly name: string }, fact: { readonly attempt: number }) => {
      if (refuses) throw new Error('the workflow has ended');
      told.push({ workflow, run, signal: name, attempt: fact.attempt });
    },
  });
  const info = { attempt, workflowType, workflowExecution: { workflowId: 'cluster/demo/machine/w-1/join', runId: 'run-1' } };
  const environment = new MockActivityEnvironment(info, {
    interceptors: [(context) => ({ inbound: new ActivityGuard(context) })],
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the only part of a client that the guard may use
    client: { workflow: { getHandle }, withAbortSignal: async (_: AbortSignal, run: () => Promise<unknown>) => run() } as never,
  });
  return { answer: await environment.run(async () => 'done'), told };
}

test("the activity interceptor signals the attempt number of a retried activity to its step's workflow", async () => {
  const { answer, told } = await attemptAt({ attempt: 3 });
  expect(told).toEqual([{ workflow: 'cluster/demo/machine/w-1/join', run: 'run-1', signal: 'retried', attempt: 3 }]);
  expect(answer).toBe('done');
});

test.each([
  ["sends no signal for an activity's first attempt", { attempt: 1 }],
  ["sends no signal to a cluster's own workflow", { attempt: 2, workflowType: 'clusterWorkflow' }],
  ['sends no signal to a workflow of a CLI request', { attempt: 2, workflowType: 'readMachineLogs' }],
])('the activity interceptor %s', async (_, request) => {
  expect((await attemptAt(request)).told).toEqual([]);
});

test("a retried activity runs even if the signal to its step's workflow fails", async () => {
  expect(await attemptAt({ attempt: 2, refuses: true })).toEqual({ answer: 'done', told: [] });
});
