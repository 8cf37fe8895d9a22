import { Context } from '@temporalio/activity';
import type { CommandAccepted } from '../../domain/commands/command.ts';
import { currentWorkflow, cancellationSignal } from '../runtime/progress.ts';
import { cancelCallsOn } from '../temporal/cancel-calls.ts';
import { sendCommand, type SentCommand } from '../temporal/send-command.ts';

/** Lets workflows send commands to clusters. A workflow cannot send an update itself. */
export function createCommandActivities(temporal: Parameters<typeof sendCommand>[0]) {
  return {
    async sendCommand(sent: SentCommand): Promise<CommandAccepted> {
      // All attempts have the same ID, so the cluster carries out the command once.
      const updateId = `${currentWorkflow().runId}/${Context.current().info.activityId}`;
      return cancelCallsOn(temporal.client, cancellationSignal(), () => sendCommand(temporal, { ...sent, updateId }));
    },
  };
}
