import { controlTaskQueue } from '../../workflows/contracts/contracts.ts';
import { NoWorkerError } from '../errors.ts';
import { tooSlow } from './no-answer.ts';
import { withDeadline, type TemporalSession } from './session.ts';

export const queryAttempts = 4;

type Query<Answer> = {
  readonly workflowId: string;
  readonly send: () => Promise<Answer>;
  /** Converts an error of Temporal's client. Only a NoWorkerError leads to another attempt. */
  readonly explain: (error: unknown) => unknown;
  readonly attempts?: number;
};

/**
 * Sends a query, and repeats it if it times out although a worker polls. That is usual after a worker's restart: Temporal first offers the
 * query to the former worker for 10 s, and the new one has to replay histories.
 * @throws WorkerTooSlowError after the last attempt; otherwise the result of `explain`
 */
export async function repeatQuery<Answer>(session: TemporalSession, query: Query<Answer>): Promise<Answer> {
  const { workflowId, send, explain, attempts = queryAttempts } = query;
  for (let attempt = 1; ; attempt += 1) {
    const askedAt = Date.now();
    try {
      return await withDeadline(session, send);
    } catch (error) {
      const explained = await explain(error);
      if (!(explained instanceof NoWorkerError) || !(await hasPolledSince(session, askedAt))) throw explained;
      if (attempt === attempts) throw tooSlow({ session, where: `workflow ${workflowId}` }, error);
    }
  }
}

async function hasPolledSince(session: TemporalSession, time: number): Promise<boolean> {
  const request = { namespace: session.target.namespace, taskQueue: { name: controlTaskQueue } };
  const answer = await withDeadline(session, () => session.connection.workflowService.describeTaskQueue(request)).catch(() => undefined);
  return answer?.pollers.some(({ lastAccessTime }) => Number(lastAccessTime?.seconds) * 1000 > time) === true;
}
