import type { WorkflowInterceptors, WorkflowInternalsInterceptor } from '@temporalio/workflow';
import { earlyQueryCode } from './contracts/early-queries.ts';

/** Temporal calls this function for each workflow that it starts or replays. */
export function interceptors(): WorkflowInterceptors {
  return { internals: [refuseEarlyQueries()] };
}

/**
 * Works around a defect of Temporal's SDK (ADR 14). A worker that replays a workflow for a query also runs the pending workflow task, and
 * later sends its commands, which can differ from those of a replay. Failing the query makes the worker discard them.
 */
function refuseEarlyQueries(): WorkflowInternalsInterceptor {
  /** `historyLength` when the workflow's code last ran. Undefined if it ran for a query or for new events, and not in a replay. */
  let replayedLength: number | undefined;
  let hasCommand = false;
  return {
    activate(input, next) {
      const { jobs, isReplaying, historyLength } = input.activation;
      const isQuery = jobs?.some(({ queryWorkflow }) => Boolean(queryWorkflow)) === true;
      // If the last workflow task had been completed, its command would have made the history longer.
      if (isQuery && hasCommand && historyLength === replayedLength) {
        throw new Error(`${earlyQueryCode}: the workflow has events that no worker has handled yet; send the query again`);
      }
      replayedLength = isReplaying === true && !isQuery ? Number(historyLength) : undefined;
      next(input);
    },
    concludeActivation(input, next) {
      hasCommand = leavesEvent(input.commands.at(-1));
      return next(input);
    },
  };
}

/** True if a task's last command is sure to be in the history. A cancel is not, because it may withdraw a command of the same task. */
function leavesEvent(command: object | undefined): boolean {
  return command !== undefined && !Object.keys(command).some((kind) => /cancel/i.test(kind));
}
