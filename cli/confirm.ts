import { UsageError } from '../client/errors.ts';
import { canAsk } from './terminal.ts';

/**
 * Asks the user for confirmation.
 * @returns false if the user declines
 * @throws UsageError if there is no terminal and --yes is not set
 */
export async function confirmOrRefuse(request: {
  readonly yes: boolean | undefined;
  readonly question: string;
  readonly what: string;
}): Promise<boolean> {
  if (request.yes === true) return true;
  if (!canAsk()) {
    throw new UsageError({
      what: `${request.what}, and there is no terminal to confirm it`,
      unchanged: 'nothing was changed',
      next: ['run the same command with --yes'],
    });
  }
  return askToConfirm(request.question);
}

/** Asks a question on the terminal. Enter and Ctrl-C mean no. */
export async function askToConfirm(question: string): Promise<boolean> {
  const { confirm, isCancel } = await import('@clack/prompts');
  const answer = await confirm({ message: question, initialValue: false, output: process.stderr });
  return !isCancel(answer) && answer;
}
