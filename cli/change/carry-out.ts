import { type SentCommand, sendCommand } from '../../client/change/send-command.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { CommandAccepted } from '../../domain/commands/command.ts';
import type { CommandName } from '../../domain/commands/commands.ts';
import type { FollowFlags } from '../flags.ts';
import { writeStory } from '../terminal.ts';
import { unfinishedOperations } from '../../domain/state/operations-of.ts';
import { isAwaited } from '../../domain/state/operation.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';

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

/** Follows the operations that a cluster still needs to match its specification, so that an apply does not succeed before they do. */
export async function followOthers(
  session: TemporalSession,
  cluster: string,
  { detach, timeout, startedAt }: FollowFlags & { readonly startedAt: number },
): Promise<void> {
  if (detach === true) return;
  const { runFollowed } = await import('../follow/run-followed.ts');
  for (;;) {
    const other = unfinishedOperations(await fetchCluster(session, cluster)).findLast(isAwaited);
    if (other === undefined) return;
    writeStory(`cluster ${cluster} matches its manifest only after operation ${other.id}; following it`);
    await runFollowed(session, { cluster, operationId: other.id, timeoutMs: timeout && Math.max(1000, startedAt + timeout - Date.now()) });
  }
}
