import { ApplicationFailure, currentUpdateInfo, setHandler } from '@temporalio/workflow';
import { commandNames } from '../../domain/commands/commands.ts';
import type { Evidence } from '../../domain/state/evidence.ts';
import { commandUpdate, type AnsweredUpdate } from '../contracts/messages.ts';
import type { ClusterInbox } from './cluster-inbox.ts';

/** Number of answers to commands that the workflow remembers. The CLI retries an unanswered command within minutes, so 30 are enough. */
const remembered = 30;

/**
 * Registers an update handler for each command. Recent answers are remembered, so that a repeated update is executed only once. Temporal
 * itself does not deduplicate updates across a continue-as-new.
 * A command is answered only once the store has its result, so that it outlasts this workflow and Temporal's database.
 * @param save called after each command; resolves to the store's refusal, if there is one
 * @param earlier the answers from before the continue-as-new
 * @returns a function that returns the remembered answers, for the next run
 */
export function handleCommands(inbox: ClusterInbox, save: () => Promise<Evidence | undefined>, earlier: readonly AnsweredUpdate[] = []) {
  let answered = earlier;
  const knownAnswer = () => answered.find(({ update }) => update === currentUpdateInfo()?.id)?.answer;
  for (const name of commandNames) {
    setHandler(
      commandUpdate(name),
      async (request) => {
        const [known, update] = [knownAnswer(), currentUpdateInfo()?.id];
        const answer = known ?? inbox.carryOut(name, request);
        if (known === undefined && update !== undefined) answered = [...answered, { update, answer }].slice(-remembered);
        const refused = await save();
        if (refused === undefined) return answer;
        throw ApplicationFailure.nonRetryable(
          `the store has refused the result of this command, so it may be lost: ${refused.message}`,
          refused.error,
        );
      },
      {
        // The validator refuses a command before it is written to the workflow's history.
        validator: (request) => {
          if (knownAnswer() === undefined) inbox.decide(name, request);
        },
      },
    );
  }
  return () => answered;
}
