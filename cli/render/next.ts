import { slipwayCommand } from '../../config/checkout.mjs';

/** Returns the commands to run next, one per line; "" if there are none. */
export function renderNext(commands: readonly string[]): string {
  return commands.map((command, index) => `${index === 0 ? 'Next:' : '     '}  ${asTyped(command)}`).join('\n');
}

/** Replaces `slipway` in a suggested command with the way this user runs the CLI, because a checkout does not put it on the PATH. */
export function asTyped(proposal: string): string {
  return proposal.replaceAll(/(?<![\w./-])slipway (?=[a-z])/g, () => `${slipwayCommand()} `);
}
