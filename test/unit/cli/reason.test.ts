import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { buildProgram } from '../../../cli/program.ts';
import { verbs } from '../../../cli/verbs.ts';

/** Matches the CLI commands that need no --reason, because they only read or send nothing to Temporal. */
const withoutChange =
  /^(setup|up|ui|down|move|status|plan|validate|generate|describe|watch|history|logs|autoscaler|store|user|support-bundle|codec-server|demo|completion|version)\b| (list|describe|status|history|verify|drill|close|audit-log)$/;

function withoutReason(command: Command, path: string): readonly string[] {
  if (command.commands.length > 0) return command.commands.flatMap((below) => withoutReason(below, `${path} ${below.name()}`));
  return command.options.some(({ long }) => long === '--reason') || withoutChange.test(path) ? [] : [path];
}

test('every command that changes something or issues a credential takes --reason', async () => {
  const missing = await Promise.all(
    verbs.map(async ({ verb }) =>
      (await buildProgram([verb])).commands.filter((command) => command.name() === verb).flatMap((command) => withoutReason(command, verb)),
    ),
  );
  expect(missing.flat()).toEqual([]);
});
