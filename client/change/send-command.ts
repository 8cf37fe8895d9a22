import type { CommandAccepted } from '../../domain/commands/command.ts';
import type { CommandName, Requests } from '../../domain/commands/commands.ts';
import { clusterWorkflowId, commandUpdate } from '../../workflows/contracts/messages.ts';
import { deliverToCluster } from '../temporal/deliver-update.ts';
import type { TemporalSession } from '../temporal/session.ts';

export type SentCommand<Name extends CommandName> = { readonly cluster: string; readonly command: Name; readonly request: Requests[Name] };

/**
 * Sends a command to an existing cluster.
 * @throws CliError if the command is refused
 */
export async function sendCommand<Name extends CommandName>(
  session: TemporalSession,
  { cluster, command, request }: SentCommand<Name>,
): Promise<CommandAccepted> {
  const handle = session.client.getHandle(clusterWorkflowId(cluster));
  return deliverToCluster(session, cluster, (updateId) => handle.executeUpdate(commandUpdate(command), { args: [request], updateId }));
}
