import type { AskPassphrase } from '../../client/hosts/unlock-key.ts';
import { canAsk } from '../terminal.ts';

/** Returns a function that asks for a passphrase on the terminal; undefined if there is no terminal. */
export function passphrasePrompt(): AskPassphrase | undefined {
  if (!canAsk()) return undefined;
  return async (message) => {
    const { password, isCancel } = await import('@clack/prompts');
    const answer = await password({ message, output: process.stderr });
    return isCancel(answer) ? undefined : answer;
  };
}
