import { currentUpdateInfo, setHandler } from '@temporalio/workflow';
import type { CommandAccepted } from '../../domain/commands/command.ts';
import { commandNames, type CommandName } from '../../domain/commands/commands.ts';
import { commandUpdate, type AnsweredUpdate } from '../contracts/messages.ts';
import type { ClusterInbox } from './cluster-inbox.ts';

/** Number of answers to commands that the workflow remembers. The CLI retries an unanswered command within minutes, so 30 are enough. */
const remembered = 30;

/**
 * Registers an update handler for each command. It remembers the newest answers, so that a repeated update is executed
 * only once. Temporal ensures this only within one run, and not after a continue-as-new.
 */
export class CommandHandlers {
  #answered: readonly AnsweredUpdate[];
  readonly #inbox: ClusterInbox;
  readonly #carriedOut: () => void;

  /** `carriedOut` is called after each command, before its answer is sent. `answered`: the answers from before the continue-as-new. */
  constructor(
    inbox: ClusterInbox,
    { carriedOut, answered = [] }: { carriedOut: () => void; answered: readonly AnsweredUpdate[] | undefined },
  ) {
    this.#inbox = inbox;
    this.#carriedOut = carriedOut;
    this.#answered = answered;
    for (const name of commandNames) this.#register(name);
  }

  /** Returns the answers to earlier updates. The cluster workflow passes them to its next run at a continue-as-new. */
  answered(): readonly AnsweredUpdate[] {
    return this.#answered;
  }

  #register(name: CommandName): void {
    setHandler(
      commandUpdate(name),
      (request) => {
        const known = this.#knownAnswer();
        if (known !== undefined) return known;
        const answer = this.#inbox.carryOut(name, request);
        this.#carriedOut();
        const update = currentUpdateInfo()?.id;
        if (update !== undefined) this.#answered = [...this.#answered, { update, answer }].slice(-remembered);
        return answer;
      },
      {
        // The validator refuses a command before it is written to the workflow's history.
        validator: (request) => {
          if (this.#knownAnswer() === undefined) this.#inbox.decide(name, request);
        },
      },
    );
  }

  #knownAnswer(): CommandAccepted | undefined {
    const id = currentUpdateInfo()?.id;
    return this.#answered.find(({ update }) => update === id)?.answer;
  }
}
