import { Command, Help, Option } from 'commander';
import { hideLogins } from '../api/validation/hidden.ts';
import { setReason } from '../client/actor.ts';
import { slipwayVersion } from '../client/version.ts';
import { helpAfter } from './arguments/other-names.ts';
import { setVerbosity } from './terminal.ts';
import { verbGroups } from './verbs.ts';

/**
 * Returns the CLI's commander program. Imports only the module of the command named in `words`, because loading Temporal's client would
 * make `slipway --help` slow.
 */
export async function buildProgram(words: readonly string[]): Promise<Command> {
  const [first, second] = words.filter((word) => !word.startsWith('-'));
  const program = new Command('slipway');
  program
    .description('Creates, scales, remediates, upgrades, backs up and recovers Kubernetes clusters with durable workflows.')
    .version(slipwayVersion(), '--version', 'print the version')
    .configureOutput({ outputError: (text, write) => write(hideLogins(text)) })
    .showSuggestionAfterError()
    .showHelpAfterError(helpAfter(first))
    .configureHelp({ showGlobalOptions: false, boxWrap: (text, width) => new Help().boxWrap(joinLines(text), width) })
    .addOption(
      new Option('-v, --verbose', 'also print each request with its workflow ID and duration, and the causes of an error').conflicts(
        'quiet',
      ),
    )
    .addOption(new Option('-q, --quiet', 'print only errors on standard error'))
    .on('option:verbose', () => setVerbosity('verbose'))
    .on('option:quiet', () => setVerbosity('quiet'))
    .hook('preAction', (_program, command) => setReason(command.opts<{ reason?: string }>().reason))
    .exitOverride();
  const named = first === 'help' ? second : first;
  for (const [heading, verbs] of Object.entries(verbGroups)) {
    program.commandsGroup(`${heading}:`);
    for (const { verb, summary, load } of verbs) {
      const command = program.command(verb).summary(summary);
      if (verb === named) (await load()).register(command);
    }
  }
  return program.helpCommand('help [command]', "show a command's arguments and flags; `help exit-codes` lists the exit codes");
}

/**
 * Joins lines of a description that are broken only in the source code. Keeps a line break after the end of a sentence
 * and before indented text.
 */
export function joinLines(text: string): string {
  return text.split('\n').reduce((joined, line) => {
    const before = joined.slice(joined.lastIndexOf('\n') + 1);
    const isOver = before === '' || /^\s|[.:]$/.test(before) || /^(\s|$)/.test(line);
    return `${joined}${isOver ? '\n' : ' '}${line}`;
  });
}
