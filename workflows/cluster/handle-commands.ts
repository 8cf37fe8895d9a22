import { currentUpdateInfo, setHandler } from '@temporalio/workflow';
import { commandNames } from '../../domain/commands/commands.ts';
import { commandUpdate, type AnsweredUpdate } from '../contracts/messages.ts';
import type { ClusterInbox } from './cluster-inbox.ts';

/** Number of answers to commands that the workflow remembers. The CLI retries an unanswered command within minutes, so 30 are enough. */
const remembered = 30;

/**
 * Registers an update handler for each command. Recent answers are remembered, so that a repeated update is executed only once. Temporal
 * itself does not deduplicate updates across a continue-as-new.
 * @param carriedOut called after each command, before its answer is sent
 * @param earlier the answers from before the continue-as-new
 * @returns a function that returns the remembered answers, for the next run
 */
export function handleCommands(inbox: ClusterInbox, carriedOut: () => void, earlier: readonly AnsweredUpdate[] = []) {
  let answered = earlier;
  const knownAnswer = () => answered.find(({ update }) => update === currentUpdateInfo()?.id)?.answer;
  for (const name of commandNames) {
    setHandler(
      commandUpdate(name),
      (request) => {
        const known = knownAnswer();
        if (known !== undefined) return known;
        const answer = inbox.carryOut(name, request);
        carriedOut();
        const update = currentUpdateInfo()?.id;
        if (update !== undefined) answered = [...answered, { update, answer }].slice(-remembered);
        return answer;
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
