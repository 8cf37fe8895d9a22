import { CommanderError } from 'commander';
import { CliError } from '../client/errors.ts';
import { explainRefusal } from '../client/temporal/refusal.ts';
import { asOwnCommand, joinNames } from './arguments/other-names.ts';
import { describeExitCodes, exitCodeOf } from './exit-codes.ts';
import { explainError } from './explain-error.ts';
import { buildProgram } from './program.ts';
import { renderError } from './render/error.ts';
import { colorsFor, currentVerbosity } from './terminal.ts';

/** Runs the command in `words` and sets `process.exitCode`. */
export async function runCommand(words: readonly string[]): Promise<void> {
  if (words[0] === 'help' && words[1] === 'exit-codes') {
    process.stdout.write(describeExitCodes());
    return;
  }
  // Shells call `slipway __complete` at TAB. It is handled before parsing, because its words are incomplete commands, and it must never
  // fail.
  if (words[0] === '__complete') return (await import('./completion/answer.ts')).answerCompletion(words.slice(1));
  if (words[0] === '__standby') return (await import('./local/standby.ts')).serveStandby(words[1] ?? '', runCommand);
  try {
    const own = joinNames(asOwnCommand(words));
    await (await buildProgram(own)).parseAsync([...own], { from: 'user' });
  } catch (error) {
    process.exitCode = report((await explainRefusal(error)) ?? explainError(error));
  }
}

/** Prints an error and returns its exit code. All errors of commands end here. */
function report(error: unknown): number {
  // commander has already printed its own message. Its code 0 means that help or the version was requested.
  if (error instanceof CommanderError) return error.exitCode === 0 ? exitCodeOf('ok') : exitCodeOf('usage');
  process.stderr.write(renderError(error, colorsFor(process.stderr), { verbose: currentVerbosity() === 'verbose' }));
  return exitCodeOf(error instanceof CliError ? error.kind : 'general');
}
