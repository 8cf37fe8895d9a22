import type { Argument, Command, Option } from 'commander';
import { exitCodes } from '../../cli/exit-codes.ts';
import { buildProgram } from '../../cli/program.ts';
import { verbs } from '../../cli/verbs.ts';
import { cell, code, page, table } from './markdown.ts';

const HEAD = ['argument or flag', ''];

/** Returns the reference page of the CLI: each command's help text, and the exit codes. */
export async function printCommands(): Promise<string> {
  const commands: Command[] = [];
  for (const { verb } of verbs) {
    // Builds the program once for each command, because the CLI loads only the command that its arguments name.
    const program = await buildProgram([verb]);
    commands.push(...program.commands.filter((command) => command.name() === verb));
  }
  const program = await buildProgram([]);
  return page('Commands', {
    from: 'cli/commands/ and cli/exit-codes.ts',
    parts: [
      'The same as `slipway help COMMAND`. How commands work: [cli.md](../cli.md).\n',
      'With every command:\n',
      table(HEAD, optionRows(program)),
      ...commands.flatMap((command) => describeCommand(command, 'slipway')),
      '## Exit codes\n',
      table(
        ['code', 'meaning'],
        Object.values(exitCodes).map(({ code: number, meaning }) => [String(number), cell(meaning)]),
      ),
    ],
  });
}

/** Returns the sections of a command and its subcommands. A command that only groups others gets no section. */
function describeCommand(command: Command, parent: string): readonly string[] {
  const name = `${parent} ${command.name()}`;
  const inner = command.commands.flatMap((each) => describeCommand(each, name));
  if (inner.length > 0 && command.registeredArguments.length === 0) return inner;
  const usage = [
    name,
    ...command.registeredArguments.map(showArgument),
    ...command.options.filter(({ mandatory }) => mandatory).map(({ flags }) => flags.replace(/^-\w, /, '')),
  ];
  const explained = command.registeredArguments
    .filter(({ description }) => description !== '')
    .map((argument) => [code(showArgument(argument)), cell(argument.description)]);
  const rows = [...explained, ...optionRows(command)];
  return [
    `## ${name}\n`,
    `\`\`\`\n${usage.join(' ')}\n\`\`\`\n`,
    describeText(command.description()),
    ...(rows.length === 0 ? [] : [table(HEAD, rows)]),
    ...inner,
  ];
}

/** Formats a command's description as Markdown. Its indented lines are examples. */
function describeText(text: string): string {
  const lines = text.split('\n').filter((line) => line !== '');
  const examples = lines.filter((line) => line.startsWith('  ')).map((line) => line.trim());
  const told = lines.filter((line) => !line.startsWith('  ')).join('\n');
  return examples.length === 0 ? `${told}\n` : `${told}\n\n\`\`\`\n${examples.join('\n')}\n\`\`\`\n`;
}

/** Returns a table row for each flag that the command's help shows. */
function optionRows({ options }: Command): readonly (readonly string[])[] {
  return options.filter(({ hidden }) => !hidden).map(optionRow);
}

function optionRow(option: Option): readonly string[] {
  const { flags, description, argChoices: choices, defaultValue, negate } = option;
  const value: unknown = defaultValue;
  const more = [
    ...(choices === undefined ? [] : [choices.map((choice) => code(choice)).join(', ')]),
    ...(value === undefined || typeof value === 'boolean' || negate
      ? []
      : [`default ${code(typeof value === 'string' ? value : JSON.stringify(value))}`]),
  ];
  return [code(flags), `${cell(description)}${more.length === 0 ? '' : ` (${more.join('; ')})`}`];
}

function showArgument(argument: Argument): string {
  const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
  return argument.required ? `<${name}>` : `[${name}]`;
}
