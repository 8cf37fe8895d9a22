import { type SentCommand, sendCommand } from '../../client/change/send-command.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { CommandAccepted } from '../../domain/commands/command.ts';
import type { CommandName } from '../../domain/commands/commands.ts';
import type { FollowFlags } from '../flags.ts';
import { writeStory } from '../terminal.ts';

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
