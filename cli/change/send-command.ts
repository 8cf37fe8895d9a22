import type { CommandAccepted } from '../../domain/commands/command.ts';
import type { CommandName, Requests } from '../../domain/commands/commands.ts';
import { clusterWorkflowId, commandUpdate } from '../../workflows/contracts/messages.ts';
import type { FollowFlags } from '../flags.ts';
import { deliverToCluster } from '../temporal/deliver-update.ts';
import type { TemporalSession } from '../temporal/session.ts';
import { writeStory } from '../terminal.ts';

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

/**
 * Sends a command to a cluster, prints the answer, and shows the progress of the operation that it starts or resumes.
 * @throws CliError if the command is refused or the operation does not succeed
 */
export async function carryOut<Name extends CommandName>(
  session: TemporalSession,
  sent: SentCommand<Name>,
  flags: FollowFlags,
): Promise<CommandAccepted> {
  const answer = await sendCommand(session, sent);
  writeStory(answer.message);
  await followAnswer(session, { cluster: sent.cluster, answer }, flags);
  return answer;
}

export async function followAnswer(
  session: TemporalSession,
  { cluster, answer }: { readonly cluster: string; readonly answer: CommandAccepted },
  { detach, timeout }: FollowFlags,
): Promise<void> {
  const { result, operationId } = answer;
  if (detach === true || result === 'unchanged' || result === 'changed') return;
  // Imports the progress display lazily, so that commands that start no operation stay fast.
  const { runFollowed } = await import('../follow/run-followed.ts');
  await runFollowed(session, { cluster, operationId, timeoutMs: timeout });
}
